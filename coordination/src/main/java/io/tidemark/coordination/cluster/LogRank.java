package io.tidemark.coordination.cluster;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Orders the logs of a partition whose in-sync set a restore has taken (I23). The longest is the best, unless it lacks what a later
 * leader has committed without a batch of its own.
 *
 * <p>Such an {@link InheritedCommit} counts for every log that has its batches, not for its broker's alone, and for nothing once a log
 * shows a committed batch of a later epoch than theirs. A broker that was down since the backup may lead for a moment and commit its old
 * log; that must not cost what the others have written since.
 */
final class LogRank {
    private LogRank() {}

    /** The better log is the greater one. */
    static Comparator<LogEnd> among(Collection<LogEnd> logs, SafetyRules rules) {
        if (!rules.keeps(SafetyRule.INHERITED_COMMIT_YIELDS)) {
            return Comparator.comparingInt(LogRank::highestEpoch).thenComparingLong(LogEnd::endOffset);
        }
        int committedEpoch =
                logs.stream().mapToInt(LogRank::committedEpoch).max().orElse(-1);
        Optional<InheritedCommit> binding = logs.stream()
                .flatMap(log -> commit(log).stream())
                .filter(commit -> commit.lastEpoch() >= committedEpoch)
                .max(Comparator.comparingInt(InheritedCommit::leaderEpoch));
        return Comparator.comparing((LogEnd log) -> binding.isPresent() && continues(log, binding.get()))
                .thenComparing(Comparator.naturalOrder());
    }

    /** Of a batch or a commit. */
    static int highestEpoch(LogEnd log) {
        return Math.max(
                log.lastEpoch(), commit(log).map(InheritedCommit::leaderEpoch).orElse(-1));
    }

    private static Optional<InheritedCommit> commit(LogEnd log) {
        return log.history().flatMap(LogHistory::commit);
    }

    private static int committedEpoch(LogEnd log) {
        return log.history().map(LogHistory::committedEpoch).orElse(log.lastEpoch());
    }

    private static boolean continues(LogEnd log, InheritedCommit commit) {
        long reached = log.history()
                .map(history ->
                        Math.max(history.highWatermark(), history.epochEnds().getOrDefault(commit.lastEpoch(), 0L)))
                .orElse(log.endOffset());
        return log.lastEpoch() >= commit.leaderEpoch()
                || (log.lastEpoch() >= commit.lastEpoch() && reached >= commit.endOffset());
    }
}
