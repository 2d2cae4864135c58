package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes records from the end of a replica's log, and keeps the high watermark within what is left. To be called under the partition's
 * lock. A change that removes records is published before the log changes; one that adds records, after.
 */
final class Truncations {
    private static final Logger LOG = LoggerFactory.getLogger(Truncations.class);

    private final Log log;
    private final HighWatermark highWatermark;
    private final ReplicaTier tier;
    private final SafetyRules rules;
    private final Runnable publish;
    private final Supplier<@Nullable PartitionState> state;

    Truncations(
            Log log,
            HighWatermark highWatermark,
            ReplicaTier tier,
            SafetyRules rules,
            Runnable publish,
            Supplier<@Nullable PartitionState> state) {
        this.log = log;
        this.highWatermark = highWatermark;
        this.tier = tier;
        this.rules = rules;
        this.publish = publish;
        this.state = state;
    }

    void cut(long target) {
        truncate(target, () -> log.truncateTo(target));
    }

    void restart(long logStart) {
        truncate(logStart, () -> log.truncateFullyAndStartAt(logStart));
    }

    /** Empties a log that has missed deletions. The leader has all that was committed, so this counts as no loss. */
    void restartOutdated(long logStart) {
        LOG.warn(
                "{} is copied afresh, because it has missed deletions that compaction has since removed; the log ended at {}",
                log.partition(),
                log.end());
        highWatermark.cutTo(logStart);
        restart(logStart);
    }

    void restartAt(RestartPoint point) {
        RestartPoint used = rules.keeps(SafetyRule.RESTART_KEEPS_PRODUCERS)
                ? point
                : RestartPoint.withoutProducers(point.offset(), point.lastEpoch());
        LOG.info("restarting {} at its tier end {}; the log ended at {}", log.partition(), point.offset(), log.end());
        truncate(point.offset(), () -> log.tiering().restartAt(used));
    }

    /** Carries out a mirror's reset. Repeating it is harmless: nothing is appended while a partition resets. */
    void reset(MirrorState mirror, int leaderEpoch) {
        if (mirror.mode() == MirrorState.Mode.RESETTING) {
            if (mirror.resetOffset() <= log.startOffset()) {
                restart(mirror.resetOffset());
            } else if (mirror.resetOffset() < log.end().offset()) {
                cut(mirror.resetOffset());
            }
            // Under the lock, because taking a role reports the reset as durable. Until then the replica serves nobody.
            log.force();
            recordRestart(leaderEpoch);
        } else if (mirror.removedBelow() > 0
                && log.end().offset() == 0
                && log.deletions().lastRestart().equals(LogRestart.NONE)) {
            // A new replica may outlive all that have carried out the reset.
            recordRestart(leaderEpoch);
        }
        if (log.end().offset() < mirror.startOffset()) {
            tier.beforeDeleting(mirror.startOffset());
            restart(mirror.startOffset());
        }
        if (log.startOffset() >= mirror.startOffset()) {
            tier.onDeletedBelow(mirror.startOffset());
        }
        onLogStart(mirror.startOffset(), leaderEpoch);
    }

    /**
     * The partition has no record below the offset in that epoch. A log that is left there without a last epoch records this, or an
     * election among the disks would prefer any stale log that has a batch (I23).
     */
    void onLogStart(long logStart, int leaderEpoch) {
        LogEnd end = log.end();
        if (end.lastEpoch() < 0
                && end.offset() == logStart
                && logStart > 0
                && log.deletions().lastRestart().offset() != logStart) {
            recordRestart(leaderEpoch);
        }
    }

    private void recordRestart(int leaderEpoch) {
        if (rules.keeps(SafetyRule.RESTART_IS_RECORDED)) {
            log.deletions().recordRestart(new LogRestart(leaderEpoch, log.end().offset()));
        }
    }

    private void truncate(long target, Runnable truncateLog) {
        long before = highWatermark.offset();
        highWatermark.cutTo(target);
        highWatermark.forgetPosition();
        publish.run();
        tier.onTruncated();
        try {
            truncateLog.run();
        } finally {
            // The disk can fail before or after the log has changed its range.
            highWatermark.clampTo(log.startOffset(), log.end().offset());
        }
        tier.afterTruncation();
        if (highWatermark.offset() < before) {
            highWatermark.countCut();
            LOG.warn(
                    "{} was truncated below its high watermark {}, which is {} now; state {}",
                    log.partition(),
                    before,
                    highWatermark.offset(),
                    state.get());
        }
    }
}
