package io.tidemark.sim.queue;

import io.tidemark.sim.check.Violation;

/** The rules of {@code docs/rules.md}, with the names of their checks. */
enum QueueRule {
    W1("FinishedStays"),
    W2("CountsRise"),
    W3("OneHolder"),
    W4("NothingSkipped"),
    W5("DeadLettersKept"),
    W6("DeliveredIsCommitted"),
    W7("DelaysAndLimits"),
    W8("QueuesSettle");

    private final String check;

    QueueRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }
}
