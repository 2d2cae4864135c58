package io.tidemark.sim.autopilot;

import io.tidemark.sim.check.Violation;
import java.util.function.Supplier;

/** The rules of {@code docs/rules.md} about the autopilot's moves, with the names of their checks. */
enum MoveRule {
    A1("ModeIsObeyed"),
    A2("HoldsAreKept"),
    A3("OnlyGoneIsRebuilt"),
    A4("MovesDoNoHarm"),
    A5("OperatorGoesFirst"),
    A6("TuningEnds"),
    A7("RepairsAreDone"),
    I21("RepairIsKept");

    private final String check;

    MoveRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }

    void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw violation(otherwise.get());
        }
    }
}
