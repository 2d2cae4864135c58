package io.tidemark.server.lag;

import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;

/**
 * The next offset that a group reads in a partition.
 *
 * @param leaderEpoch of the last record that it has read; -1 if unknown
 */
public record Position(TopicPartition partition, TopicId topicId, long offset, int leaderEpoch) {
    public Position(TopicPartition partition, TopicId topicId, long offset) {
        this(partition, topicId, offset, -1);
    }

    /** The positions of a group's committed offsets. Kafka's clients commit a negative offset to mean none. */
    public static List<Position> of(SortedMap<TopicPartition, Offset> offsets) {
        return offsets.entrySet().stream()
                .filter(each -> each.getValue().offset() >= 0)
                .map(each -> new Position(
                        each.getKey(),
                        each.getValue().topicId(),
                        each.getValue().offset(),
                        each.getValue().leaderEpoch()))
                .toList();
    }
}
