package io.tidemark.coordination.cluster;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Counts the moves of one reassignment that are under way, in all and for each broker, against its caps. Made
 * anew for each decision.
 */
final class MoveBatch {
    private final ClusterDraft draft;
    private final ReassignmentSpec spec;
    private final Map<Integer, Integer> copyingByBroker = new TreeMap<>();
    private int size;

    MoveBatch(ClusterDraft draft, ReassignmentSpec spec) {
        this.draft = draft;
        this.spec = spec;
    }

    /** A move occupies its brokers until it is copied, and the batch until its old copies are gone. */
    void count(PartitionMove move, MoveSteps.Action next) {
        if (next.isInBatch()) {
            size++;
        }
        if (next == MoveSteps.Action.COPY) {
            cappedBrokers(move).forEach(broker -> copyingByBroker.merge(broker, 1, Integer::sum));
        }
    }

    boolean hasRoomFor(PartitionMove move) {
        return size < spec.batchSize()
                && cappedBrokers(move)
                        .allMatch(broker -> copyingByBroker.getOrDefault(broker, 0) < spec.movesPerBroker());
    }

    /** Those that get a copy, and the leader, which sends it. */
    private Stream<Integer> cappedBrokers(PartitionMove move) {
        if (spec.movesPerBroker() == ReassignmentSpec.UNCAPPED || move.adding().isEmpty()) {
            return Stream.empty();
        }
        int leader = Objects.requireNonNull(draft.partition(move.partition())).leader();
        return Stream.concat(Stream.of(leader), move.adding().stream()).distinct();
    }
}
