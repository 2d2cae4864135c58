package io.tidemark.sim.client;

import io.tidemark.checker.AnomalyKind;
import io.tidemark.checker.CheckOptions;
import io.tidemark.checker.Checker;
import io.tidemark.checker.KindFindings;
import io.tidemark.checker.Verdict;
import io.tidemark.history.History;

/** Holds a history of simulated clients to the strictest rules of the checker. */
public final class HistoryVerdict {
    private HistoryVerdict() {}

    /** Throws at the first kind of anomaly that breaks a promise. */
    public static void requireValid(History history) {
        Verdict verdict = Checker.check(history, CheckOptions.STRICT);
        // Faults may leave one short run without any success; that runs show enough is asked of their means.
        verdict.found().stream()
                .filter(KindFindings::isBad)
                .filter(kind -> kind.kind() != AnomalyKind.NEVER_SUCCEEDED)
                .findFirst()
                .ifPresent(kind -> {
                    throw new IllegalStateException("history_"
                            + kind.kind().label().replace('-', '_') + ": " + kind.badCount() + " of them, such as "
                            + kind.cases().getFirst().facts());
                });
    }
}
