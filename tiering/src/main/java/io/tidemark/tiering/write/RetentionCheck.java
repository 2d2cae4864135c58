package io.tidemark.tiering.write;

import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.model.SafetyRule;
import io.tidemark.replication.partition.Partition;
import io.tidemark.tiering.format.Manifest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where retention wants one leader's log to start. It goes by the parts, and by the local segments once no part is left or the tier is not
 * open. It needs no store, and deletes nothing.
 */
final class RetentionCheck {
    private final Writers writers;
    private final Partition partition;
    private final Consumer<Throwable> onFailure;
    private long nextNs;
    private long ofParts;
    private long ofSegments;
    private boolean isReading;

    RetentionCheck(Writers writers, Partition partition, Consumer<Throwable> onFailure, long nowNs) {
        this.writers = writers;
        this.partition = partition;
        this.onFailure = onFailure;
        this.nextNs = nowNs;
    }

    /** 0 if nothing is past retention. */
    long startOffset() {
        return Math.max(ofParts, ofSegments);
    }

    /** The next tick checks, whatever the time. */
    void hurry(long nowNs) {
        nextNs = nowNs;
    }

    /**
     * @param tier null until it is open
     * @param tailBytes of the log above the tier end
     */
    void tick(@Nullable Manifest tier, long tailBytes, long nowNs) {
        if (isReading || nowNs - nextNs < 0) {
            return;
        }
        nextNs = nowNs + writers.environment.settings().retentionInterval().toNanos();
        Log log = partition.log();
        RetentionConfig limits = log.tiering().config().retention();
        LogTime now = writers.retentionClock.now();
        ofParts = tier == null ? 0 : TierRetention.startOffset(tier, tailBytes, limits, now);
        boolean isBounded =
                limits.maxAgeMs() != RetentionConfig.UNLIMITED || limits.maxBytes() != RetentionConfig.UNLIMITED;
        if (!isBounded
                || (tier != null && ofParts < tier.endOffset())
                || log.sizeBytes() == 0
                || !writers.environment.rules().keeps(SafetyRule.RETENTION_NEEDS_NO_STORE)) {
            ofSegments = 0;
            return;
        }
        long goneBelow = Math.max(ofParts, partition.tier().logStartOffset());
        isReading = true;
        var _ = writers.write(log, () -> log.tiering().retainedFrom(goneBelow, now))
                .whenComplete((start, failure) -> {
                    isReading = false;
                    ofSegments = failure == null ? start : 0;
                    if (failure != null) {
                        onFailure.accept(failure);
                    }
                });
    }
}
