package io.tidemark.sim.run;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.Violation;
import java.util.HashMap;
import java.util.Map;

/**
 * A leader that was deposed and does not know it rejects no position that its successor has committed (F2). Clients seldom return to such a
 * leader, so the check asks it itself, as a consumer would that starts from a group's offset.
 */
final class DeposedLeaderCheck {
    static final String NAME = "DeposedLeaderKeepsPosition";

    private final SimCluster cluster;

    /** A position is asked again, to show what the leader makes of ZooKeeper's response. Only looked up, never walked. */
    private final Map<Leadership, Position> asked = new HashMap<>();

    private record Leadership(TopicId topicId, TopicPartition partition, int leaderEpoch) {}

    private record Position(long offset, int epoch) {}

    DeposedLeaderCheck(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Call between events. */
    void check(TopicPartition partition) {
        cluster.currentLeader(partition).ifPresent(leader -> {
            for (int id : cluster.hosts().keySet()) {
                cluster.partitionOf(id, partition)
                        .filter(replica -> isDeposed(replica, leader))
                        .ifPresent(deposed -> check(id, deposed, leader));
            }
        });
    }

    /** A mirror's positions are judged by M7. */
    private static boolean isDeposed(Partition replica, Partition leader) {
        return replica.view().servesConsumers()
                && replica.view().leaderEpoch() < leader.view().leaderEpoch()
                && replica.state().filter(state -> state.mirror().isMirror()).isEmpty()
                && replica.topicId().equals(leader.topicId());
    }

    private void check(int brokerId, Partition deposed, Partition leader) {
        Leadership ended = new Leadership(
                deposed.topicId(), deposed.partition(), deposed.view().leaderEpoch());
        long end = deposed.log().end().offset();
        Position position = asked.get(ended);
        if (position == null || position.offset <= end) {
            long committed = leader.view().highWatermark();
            if (committed <= end) {
                return;
            }
            position = new Position(committed, leader.log().epochs().epochAt(committed - 1));
            asked.put(ended, position);
        }
        if (rejects(deposed, position.offset, position.epoch) || rejects(deposed, position.offset, -1)) {
            throw new Violation(
                    NAME,
                    "F2: broker " + brokerId + ", the deposed leader of " + deposed.partition() + ", rejects offset "
                            + position.offset + ", which its successor has committed");
        }
    }

    private static boolean rejects(Partition replica, long offset, int lastEpoch) {
        ConsumerRead read = replica.consumerReads()
                .readForClient(
                        ConsumerReads.Request.of(ReaderKind.NATIVE),
                        new ConsumerFetch.Entry(replica.partition(), -1, offset, lastEpoch, 0),
                        ConsumerReads.SKIP_READ,
                        ReadRequest.Minimum.NONE);
        return read instanceof ConsumerRead.Diverging
                || (read instanceof ConsumerRead.Refused refused && refused.error() == ErrorCode.OFFSET_OUT_OF_RANGE);
    }
}
