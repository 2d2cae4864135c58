package io.tidemark.client.reassign;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The copy progress of a reassignment, from the follower lag that the leaders report.
 *
 * @param moves in the order of the reassignment
 */
public record CopyProgress(ReassignmentStatus status, ClusterLayout layout, List<Move> moves) {
    /** A new replica that lacks less than this share of the log is catching up. */
    private static final double TAIL_SHARE = 0.1;

    /**
     * The progress of one move; a cancelled move has no bytes.
     *
     * @param source the leader's id; -1 if no leader responded, in which case the bytes are estimated from other
     *     replicas
     * @param leftBytes the bytes left to copy, by target broker
     */
    public record Move(ReassignmentStatus.Move status, int source, long totalBytes, Map<Integer, Long> leftBytes) {
        /** What all its new replicas have yet to copy. */
        public long bytesLeft() {
            return leftBytes.values().stream().mapToLong(Long::longValue).sum();
        }

        /** Whether {@link #bytesLeft} is measured rather than estimated. */
        public boolean isKnown() {
            return source >= 0 || leftBytes.isEmpty();
        }
    }

    /** Joins the controller's steps and the brokers' sizes. */
    public static CopyProgress of(ReassignmentStatus status, ClusterLayout layout) {
        return new CopyProgress(
                status,
                layout,
                status.moves().stream().map(move -> measure(move, layout)).toList());
    }

    public long totalBytes() {
        return moves.stream().mapToLong(Move::totalBytes).sum();
    }

    public long bytesLeft() {
        return moves.stream().mapToLong(Move::bytesLeft).sum();
    }

    /** Whether the leaders of all partitions that have yet to be copied responded. */
    public boolean isKnown() {
        return moves.stream().allMatch(Move::isKnown);
    }

    /** A broker that its leader does not know as a follower yet has the whole log, or its tail, to copy. */
    static long bytesLeft(ClusterLayout.Partition partition, int broker) {
        if (partition.state().isr().contains(broker)) {
            return 0;
        }
        return partition.leaderCopy().stream()
                .flatMap(copy -> copy.followers().stream())
                .filter(lag -> lag.brokerId() == broker)
                .mapToLong(BrokerReplicas.FollowerLag::bytes)
                .reduce(partition.sizeBytes(), Math::min);
    }

    private static Move measure(ReassignmentStatus.Move move, ClusterLayout layout) {
        ClusterLayout.Partition partition = layout.partitionOf(move.move()).orElse(null);
        if (partition == null || isCancelled(move, partition)) {
            return new Move(move, -1, 0, Map.of());
        }
        Map<Integer, Long> left = new TreeMap<>();
        if (move.step() != ReassignmentStatus.Step.DONE && move.step() != ReassignmentStatus.Step.DELETING_OLD) {
            move.move().adding().forEach(broker -> left.put(broker, bytesLeft(partition, broker)));
        }
        int source = partition.leaderCopy().isPresent() ? partition.state().leader() : -1;
        boolean catchingUp = move.step() == ReassignmentStatus.Step.COPYING
                && !left.isEmpty()
                && left.values().stream().allMatch(bytes -> bytes < TAIL_SHARE * partition.sizeBytes());
        return new Move(
                catchingUp ? new ReassignmentStatus.Move(move.move(), ReassignmentStatus.Step.CATCHING_UP, "") : move,
                source,
                partition.sizeBytes() * move.move().adding().size(),
                left);
    }

    /** The copies that are being deleted are the new ones if the partition is at its origin. */
    private static boolean isCancelled(ReassignmentStatus.Move move, ClusterLayout.Partition partition) {
        return move.step() == ReassignmentStatus.Step.CANCELLED
                || (move.step() == ReassignmentStatus.Step.DELETING_OLD
                        && partition.state().replicas().equals(move.move().from()));
    }
}
