package io.tidemark.mirror.groups;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one group has committed at a source.
 *
 * @param gap why some or all offsets are missing
 */
record SourceOffsets(SortedMap<TopicPartition, Committed> offsets, Optional<String> gap) {
    record Committed(long offset, int leaderEpoch, String metadata) {}

    /** @throws SourceException if it makes no sense */
    static SourceOffsets of(OffsetFetchMessages.GroupResult result) {
        SortedMap<TopicPartition, Committed> offsets = new TreeMap<>();
        if (result.errorCode() != KafkaError.NONE) {
            return new SourceOffsets(
                    offsets,
                    Optional.of(result.errorCode())
                            .filter(error -> error != KafkaError.GROUP_ID_NOT_FOUND)
                            .map(error -> "the source does not give its offsets: " + error));
        }
        Optional<String> gap = Optional.empty();
        for (OffsetFetchMessages.TopicResult topic : result.topics()) {
            for (OffsetFetchMessages.PartitionResult each : topic.partitions()) {
                if (!TopicNames.isLegal(topic.name()) || each.partitionIndex() < 0) {
                    throw new SourceException(
                            SourceException.Kind.MALFORMED, "the source has sent an offset of an invalid partition");
                }
                TopicPartition partition = new TopicPartition(topic.name(), each.partitionIndex());
                if (each.errorCode() == KafkaError.UNSTABLE_OFFSET_COMMIT) {
                    gap = Optional.of("an open transaction at the source has an offset of " + partition);
                } else if (each.errorCode() != KafkaError.NONE) {
                    gap = Optional.of("the source does not give its offset of " + partition + ": " + each.errorCode());
                } else if (each.committedOffset() >= 0) {
                    offsets.put(
                            partition,
                            new Committed(
                                    each.committedOffset(),
                                    Math.max(-1, each.committedLeaderEpoch()),
                                    Objects.requireNonNullElse(each.metadata(), "")));
                }
            }
        }
        return new SourceOffsets(offsets, gap);
    }
}
