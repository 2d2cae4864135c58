package io.tidemark.sim.tier;

import io.tidemark.sim.check.Violation;

/** The rules of {@code docs/rules.md}, with the names of their checks. */
enum TierRule {
    R1("TieredIsStable"),
    R2("HeadCoversEvicted"),
    R3("HeadIsWhole"),
    R4("LeaderContinuesTier"),
    R5("LogStartIsTrue"),
    R6("TierReadsAsLog"),
    R7("RestartKnowsProducers"),
    R8("ServesWithoutStore"),
    R9("RestoreKeepsAll"),
    R10("TiersSettle");

    private final String check;

    TierRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }
}
