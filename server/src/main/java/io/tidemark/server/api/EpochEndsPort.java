package io.tidemark.server.api;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.OffsetLookup;
import java.util.function.Function;

/** Where the leader epochs of this broker's partitions end. Thread-safe; never blocks. */
@FunctionalInterface
public interface EpochEndsPort {
    /** See {@link ConsumerReads#reachOfEpoch}. */
    OffsetLookup endOf(TopicPartition partition, int epoch, int clientLeaderEpoch);

    /** The log end of the leader in that epoch. Only in a mirror does it differ from that epoch's end. */
    default OffsetLookup logEndIn(TopicPartition partition, int leaderEpoch) {
        return endOf(partition, leaderEpoch, leaderEpoch);
    }

    /** Asks this broker's replicas. */
    static EpochEndsPort of(LocalReplicas replicas) {
        return new EpochEndsPort() {
            @Override
            public OffsetLookup endOf(TopicPartition partition, int epoch, int clientLeaderEpoch) {
                return ask(partition, reads -> reads.reachOfEpoch(epoch, clientLeaderEpoch));
            }

            @Override
            public OffsetLookup logEndIn(TopicPartition partition, int leaderEpoch) {
                return ask(partition, reads -> reads.endOfEpoch(leaderEpoch, leaderEpoch));
            }

            private OffsetLookup ask(TopicPartition name, Function<ConsumerReads, OffsetLookup> question) {
                return replicas.partition(name)
                        .map(partition -> question.apply(partition.consumerReads()))
                        .orElseGet(() -> new OffsetLookup.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1, -1));
            }
        };
    }
}
