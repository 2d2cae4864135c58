package io.tidemark.sim.queue;

import io.tidemark.sim.check.Violation;

/** The rules of {@code docs/rules.md}, with the names of their checks. */
enum QueueRule {
    S1("FinishedStays"),
    S2("CountsRise"),
    S3("OneHolder"),
    S4("NothingSkipped"),
    S5("DeadLettersKept"),
    S6("DeliveredIsCommitted"),
    S7("DelaysAndLimits"),
    S8("QueuesSettle");

    private final String check;

    QueueRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }
}
