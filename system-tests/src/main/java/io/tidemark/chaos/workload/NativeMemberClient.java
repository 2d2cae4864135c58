package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Login;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/** Tidemark's consumer in a group. */
final class NativeMemberClient implements MemberClient {
    private final Consumer consumer;

    NativeMemberClient(
            List<Endpoint> bootstrap, Login login, String rack, String group, List<String> topics, Listener listener) {
        consumer = Tidemark.consumer(NativeConsumerClient.config(bootstrap).withRack(rack), login.tls());
        GroupConfig config =
                GroupConfig.of(group).withoutAutoCommit().withRebalanceTimeout(GroupPlan.REBALANCE_TIMEOUT);
        consumer.subscribe(config, topics, new RebalanceListener() {
            @Override
            public void onAssigned(SortedSet<TopicPartition> partitions) {
                listener.changed(EventType.ASSIGNED, partitions);
            }

            @Override
            public void onRevoked(SortedSet<TopicPartition> partitions) {
                listener.changed(EventType.REVOKED, partitions);
            }

            @Override
            public void onLost(SortedSet<TopicPartition> partitions) {
                listener.changed(EventType.LOST, partitions);
            }
        });
    }

    @Override
    public List<ConsumerClient.Fetched> poll(Duration timeout) {
        return consumer.poll(timeout).stream()
                .map(read -> new ConsumerClient.Fetched(
                        read.partition(),
                        read.offset(),
                        Payloads.valueOf(read.record().value())))
                .toList();
    }

    @Override
    public Outcome commit(SortedMap<TopicPartition, Long> offsets) {
        try {
            consumer.commit(offsets);
            return Outcome.OK;
        } catch (TidemarkException e) {
            EventType type = switch (e.error()) {
                case FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> EventType.COMMIT_FAILED;
                default -> EventType.COMMIT_UNKNOWN;
            };
            return new Outcome(type, e.toString());
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
