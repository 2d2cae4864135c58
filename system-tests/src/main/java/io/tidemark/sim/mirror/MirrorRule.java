package io.tidemark.sim.mirror;

import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.Violation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The rules of {@code docs/rules.md}, with the names of their checks. */
enum MirrorRule {
    M1("CopiesTheSource"),
    M2("OneWriter"),
    M3("PromotionKeepsAll"),
    M4("CopiedTransactions"),
    M5("CopiedOffsets"),
    M6("MirrorKeepsRecords"),
    M7("NumbersStayApart"),
    M8("MirrorsSettle");

    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    private final String check;

    MirrorRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }

    /** Lets time pass until there is no problem. */
    void await(SimCluster cluster, Supplier<Optional<String>> problem) {
        for (long left = SETTLED_WITHIN.dividedBy(POLL_INTERVAL); problem.get().isPresent(); left--) {
            if (left == 0) {
                throw violation(problem.get().orElseThrow());
            }
            cluster.run(POLL_INTERVAL);
        }
    }
}
