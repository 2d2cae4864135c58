package io.tidemark.replication.partition;

import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.internal.DurableBatches;
import io.tidemark.replication.internal.SlowFollowers;
import java.time.Duration;

/**
 * The settings of a broker's replicas.
 *
 * @param replicaLagTimeMax a follower that was not caught up for longer leaves the in-sync set ({@code
 *     replica.lag.time.max.ms}, I22)
 * @param truncation how followers find what to cut ({@code replica.truncation})
 * @param flushMode whether a replica counts with its forced end ({@code log.flush.mode})
 * @param rules that are kept: all of them in a broker
 * @param deletionWaitMax how long a deletion waits for a replica beyond its time ({@code log.cleaner.replica.wait.max.ms})
 * @param keyCompareInterval between two comparisons of a compacted partition's replicas; zero for none ({@code
 *     log.cleaner.compare.interval.ms})
 * @param durable follows from {@code transaction.flush.mode}. Not part of the API
 * @param slow shared by the broker's leaders. Not part of the API
 */
public record ReplicaSettings(
        Duration replicaLagTimeMax,
        TruncationMode truncation,
        FlushMode flushMode,
        SafetyRules rules,
        Duration deletionWaitMax,
        Duration keyCompareInterval,
        DurableBatches durable,
        SlowFollowers slow) {
    /** The defaults that operators know. */
    public static final ReplicaSettings DEFAULTS =
            new ReplicaSettings(Duration.ofSeconds(30), TruncationMode.LEADER_EPOCH, FlushMode.ASYNC);

    public ReplicaSettings {
        if (replicaLagTimeMax.isNegative() || replicaLagTimeMax.isZero()) {
            throw new IllegalArgumentException("replica.lag.time.max.ms must be positive: " + replicaLagTimeMax);
        }
    }

    /** No follower is timed or excluded. */
    public ReplicaSettings(
            Duration replicaLagTimeMax,
            TruncationMode truncation,
            FlushMode flushMode,
            SafetyRules rules,
            Duration deletionWaitMax,
            Duration keyCompareInterval,
            DurableBatches durable) {
        this(
                replicaLagTimeMax,
                truncation,
                flushMode,
                rules,
                deletionWaitMax,
                keyCompareInterval,
                durable,
                SlowFollowers.UNUSED);
    }

    /** The flush mode holds for all batches. */
    public ReplicaSettings(
            Duration replicaLagTimeMax,
            TruncationMode truncation,
            FlushMode flushMode,
            SafetyRules rules,
            Duration deletionWaitMax,
            Duration keyCompareInterval) {
        this(replicaLagTimeMax, truncation, flushMode, rules, deletionWaitMax, keyCompareInterval, DurableBatches.NONE);
    }

    /** With the default times for compacted logs. */
    public ReplicaSettings(
            Duration replicaLagTimeMax, TruncationMode truncation, FlushMode flushMode, SafetyRules rules) {
        this(replicaLagTimeMax, truncation, flushMode, rules, Duration.ofDays(7), Duration.ofDays(1));
    }

    /** With every safety rule. */
    public ReplicaSettings(Duration replicaLagTimeMax, TruncationMode truncation, FlushMode flushMode) {
        this(replicaLagTimeMax, truncation, flushMode, SafetyRules.ALL);
    }

    /** The same under other rules. */
    public ReplicaSettings withRules(SafetyRules kept) {
        return new ReplicaSettings(
                replicaLagTimeMax, truncation, flushMode, kept, deletionWaitMax, keyCompareInterval, durable, slow);
    }

    /** The same for the leaders of one broker. Not part of the API. */
    public ReplicaSettings sharing(SlowFollowers shared) {
        return new ReplicaSettings(
                replicaLagTimeMax, truncation, flushMode, rules, deletionWaitMax, keyCompareInterval, durable, shared);
    }

    /** Whether a replica counts with its forced end, and a follower forces before its next fetch. */
    public boolean countsForcedEnds() {
        return flushMode == FlushMode.SYNC && rules.keeps(SafetyRule.SYNC_COUNTS_FORCED);
    }
}
