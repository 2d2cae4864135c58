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
 *
 * <p>A log that has restarted at the partition's log start has no last epoch until it gets a batch. The logs that end below it have only
 * deleted records, and rank last, unless one of them was written or reset in a later epoch: the partition has then gone back.
 *
 * <p>Damage only breaks ties. A longer log has records that a sound one lacks, and hands over once a follower has copied them.
 */
final class LogRank {
    private static final Comparator<LogEnd> BY_LENGTH = Comparator.<LogEnd>naturalOrder()
            .thenComparing(log -> log.history().filter(LogHistory::isDamaged).isEmpty());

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
        return byLogStart(logs)
                .thenComparing(log -> binding.isPresent() && continues(log, binding.get()))
                .thenComparing(BY_LENGTH);
    }

    /** For the members of a known in-sync set, or an unclean election: the same, without the records of commits. */
    static Comparator<LogEnd> byLength(Collection<LogEnd> logs) {
        return byLogStart(logs).thenComparing(BY_LENGTH);
    }

    /** Whether the log is as on a new disk. One that was emptied by a trim or a reset is not. */
    static boolean isBlank(LogEnd log) {
        return log.endOffset() == 0 && lastChange(log) < 0;
    }

    /** Of a batch, a restart or a commit. */
    static int highestEpoch(LogEnd log) {
        return Math.max(
                lastChange(log), commit(log).map(InheritedCommit::leaderEpoch).orElse(-1));
    }

    private static Comparator<LogEnd> byLogStart(Collection<LogEnd> logs) {
        long logStart = logs.stream()
                .filter(log -> log.lastEpoch() < 0)
                .filter(empty -> logs.stream().noneMatch(log -> hasGoneBack(log, empty)))
                .mapToLong(LogEnd::endOffset)
                .max()
                .orElse(0);
        return Comparator.comparing(log -> log.endOffset() >= logStart);
    }

    /** True of every shorter log with a batch if the empty one has recorded no restart. */
    private static boolean hasGoneBack(LogEnd log, LogEnd empty) {
        return log.lastEpoch() >= 0 && log.endOffset() < empty.endOffset() && lastChange(log) > lastChange(empty);
    }

    /** The epoch of the last batch or restart. A copied batch has a lower one than the leader that copied it. */
    private static int lastChange(LogEnd log) {
        return Math.max(
                log.lastEpoch(), log.history().map(LogHistory::restartEpoch).orElse(-1));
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
