package io.tidemark.groups;

import java.util.function.Function;

/**
 * The timeouts and limits of a shard.
 *
 * @param minSessionTimeoutMs with the maximum, what a classic member may ask for
 * @param initialDelayMs how long the first rebalance of an empty classic group waits for another member
 * @param consumerTiming by group id, for members of KIP-848; thread-safe. A change applies from a member's next heartbeat
 * @param queues by group id; thread-safe
 * @param retentionCheckMs how often each group is checked for expired offsets
 * @param maxMembers in one classic group
 * @param maxConsumerMembers in one KIP-848 group
 * @param maxMemberBytes of one member's protocols or subscription
 * @param maxBatchBytes of the records of one decision, by {@link GroupRecord#size}
 * @param maxHeapBytes of all shards of a broker, by {@link Footprint}
 */
public record GroupSettings(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialDelayMs,
        Function<String, ConsumerTiming> consumerTiming,
        Function<String, QueueSettings> queues,
        long retentionMs,
        long retentionCheckMs,
        int maxMembers,
        int maxConsumerMembers,
        int maxMemberBytes,
        int maxOffsetMetadataBytes,
        int maxBatchBytes,
        long maxHeapBytes,
        Migration migration) {
    /** Of a group, member, instance or rack id, and of a protocol's type or name, in characters. */
    public static final int MAX_ID_LENGTH = 1024;

    /** Removing a member cannot be refused, so its records must fit even with the longest ids. */
    public static final int MIN_BATCH_BYTES = 32 << 10;

    public static final GroupSettings DEFAULTS = new GroupSettings(
            6_000,
            1_800_000,
            3_000,
            group -> new ConsumerTiming(45_000, 5_000),
            group -> QueueSettings.DEFAULTS,
            7 * 86_400_000L,
            600_000,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            1 << 20,
            4096,
            8 << 20,
            128 << 20,
            Migration.BIDIRECTIONAL);

    public GroupSettings {
        if (maxBatchBytes < MIN_BATCH_BYTES) {
            throw new IllegalArgumentException("the batch limit must be at least " + MIN_BATCH_BYTES + " bytes");
        }
        if (retentionCheckMs <= 0) {
            throw new IllegalArgumentException("the interval of retention checks must be positive");
        }
    }

    /** For a topic that may take smaller batches than these settings allow. */
    public GroupSettings withBatchesOfAtMost(int bytes) {
        return new GroupSettings(
                minSessionTimeoutMs,
                maxSessionTimeoutMs,
                initialDelayMs,
                consumerTiming,
                queues,
                retentionMs,
                retentionCheckMs,
                maxMembers,
                maxConsumerMembers,
                maxMemberBytes,
                maxOffsetMetadataBytes,
                Math.max(MIN_BATCH_BYTES, Math.min(maxBatchBytes, bytes)),
                maxHeapBytes,
                migration);
    }
}
