package io.tidemark.mirror.groups;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.GroupCopy;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one group has committed at a source.
 *
 * @param gap why some or all offsets are missing
 * @param isQueue if so, they are its first unfinished offsets, or {@link GroupCopy#UNKNOWN_START}
 */
record SourceOffsets(SortedMap<TopicPartition, Committed> offsets, Optional<String> gap, boolean isQueue) {
    record Committed(long offset, int leaderEpoch, String metadata) {}

    /** @throws SourceException if it makes no sense */
    static SourceOffsets of(OffsetFetchMessages.GroupResult result) {
        SortedMap<TopicPartition, Committed> offsets = new TreeMap<>();
        if (result.errorCode() != KafkaError.NONE) {
            return new SourceOffsets(
                    offsets,
                    Optional.of(result.errorCode())
                            .filter(error -> error != KafkaError.GROUP_ID_NOT_FOUND)
                            .map(error -> "the source does not give its offsets: " + error),
                    false);
        }
        Optional<String> gap = Optional.empty();
        for (OffsetFetchMessages.TopicResult topic : result.topics()) {
            for (OffsetFetchMessages.PartitionResult each : topic.partitions()) {
                TopicPartition partition = partition(topic.name(), each.partitionIndex());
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
        return new SourceOffsets(offsets, gap, false);
    }

    /** @throws SourceException if it makes no sense */
    static SourceOffsets ofQueue(DescribeShareGroupOffsetsMessages.GroupResult result) {
        if (result.errorCode() != KafkaError.NONE) {
            return ofRefusedQueue(result.errorCode());
        }
        SortedMap<TopicPartition, Committed> offsets = new TreeMap<>();
        Optional<String> gap = Optional.empty();
        for (DescribeShareGroupOffsetsMessages.TopicResult topic : result.topics()) {
            for (DescribeShareGroupOffsetsMessages.PartitionResult each : topic.partitions()) {
                TopicPartition partition = partition(topic.topicName(), each.partitionIndex());
                long start = Math.max(GroupCopy.UNKNOWN_START, each.startOffset());
                if (each.errorCode() != KafkaError.NONE) {
                    gap = Optional.of("the source does not give its offset of " + partition + ": " + each.errorCode());
                    start = GroupCopy.UNKNOWN_START;
                }
                // The response's epoch is that of the leader that saved last, not of a record.
                offsets.put(partition, new Committed(start, -1, ""));
            }
        }
        return new SourceOffsets(offsets, gap, true);
    }

    static SourceOffsets ofRefusedQueue(KafkaError error) {
        return new SourceOffsets(new TreeMap<>(), Optional.of("the source does not give its offsets: " + error), true);
    }

    private static TopicPartition partition(String topic, int number) {
        if (!TopicNames.isLegal(topic) || number < 0) {
            throw new SourceException(
                    SourceException.Kind.MALFORMED, "the source has sent an offset of an invalid partition");
        }
        return new TopicPartition(topic, number);
    }
}
