package io.tidemark.model.tier;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tiered storage on one broker. States are words, to which later releases may add.
 *
 * @param store {@link #STORE_OK}, or none, checking, down, slow, full, denied or wrong-bucket
 * @param storeReason the same for people; empty if nothing is wrong
 * @param partitions the tiered partitions that it leads
 * @param purges those that are pending; only the controller's broker has any
 */
public record BrokerTier(
        int brokerId, String store, String storeReason, List<Partition> partitions, List<Purge> purges) {
    public static final String STORE_OK = "ok";

    public BrokerTier {
        partitions = List.copyOf(partitions);
        purges = List.copyOf(purges);
    }

    /** Without the partitions and purges of other topics. */
    public BrokerTier only(Predicate<String> topics) {
        return new BrokerTier(
                brokerId,
                store,
                storeReason,
                partitions.stream()
                        .filter(each -> topics.test(each.partition().topic()))
                        .toList(),
                purges.stream().filter(each -> topics.test(each.topic())).toList());
    }

    /**
     * A partition's tier. Offsets are -1, and sizes 0, until it is open.
     *
     * @param state opening, waiting, open, stuck, fenced or closed
     * @param reason why it is in that state, or why its last call to the store failed; else empty
     * @param endOffset the next offset to upload
     * @param lagBytes the stable bytes from there on
     * @param lag for how long there have been such bytes
     */
    public record Partition(
            TopicPartition partition,
            String state,
            String reason,
            long logStartOffset,
            long endOffset,
            long storedBytes,
            long lagBytes,
            Duration lag) {}

    /** The objects of a deleted topic, or of one that is no longer tiered, that have yet to be deleted. */
    public record Purge(TopicId topicId, String topic, int generation, Duration age) {}
}
