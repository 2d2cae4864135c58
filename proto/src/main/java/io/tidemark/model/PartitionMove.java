package io.tidemark.model;

import java.util.List;

/**
 * One partition's way from one list of replicas to another. Both are in order of preference: the first is the preferred leader.
 *
 * @param partitionEpoch of the state that the move was planned from; the move is accepted only while the partition is in it
 * @param from the origin, to which a cancelled move goes back
 * @param to the target
 */
public record PartitionMove(
        TopicId topicId, TopicPartition partition, int partitionEpoch, List<Integer> from, List<Integer> to) {
    public PartitionMove {
        from = List.copyOf(from);
        to = List.copyOf(to);
    }

    /** Brokers that get a copy, in the target's order. */
    public List<Integer> adding() {
        return to.stream().filter(broker -> !from.contains(broker)).toList();
    }

    /** Brokers that lose their copy, in the origin's order. */
    public List<Integer> removing() {
        return from.stream().filter(broker -> !to.contains(broker)).toList();
    }
}
