package io.tidemark.chaos.model;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A consumer group of a run with {@code --groups}, or the queue of one with {@code --queues}.
 *
 * @param members one that ends is replaced by one of its kind
 */
public record GroupPlan(String name, List<MemberKind> members) {
    public static final String OFFSETS_TOPIC = TopicNames.OFFSETS;
    public static final Duration HEARTBEAT = Duration.ofSeconds(1);
    public static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);
    public static final Duration REBALANCE_TIMEOUT = Duration.ofSeconds(10);

    /** Both read all topics of the workload. */
    public static final List<GroupPlan> ALL = List.of(
            new GroupPlan("chaos-mixed", List.of(MemberKind.NATIVE, MemberKind.KAFKA_CONSUMER, MemberKind.NATIVE)),
            new GroupPlan(
                    "chaos-classic",
                    List.of(MemberKind.KAFKA_CLASSIC, MemberKind.KAFKA_CLASSIC, MemberKind.KAFKA_CLASSIC)));

    /** Sessions end within one fault, and the internal topics are compacted within one run. */
    public static final Map<String, String> BROKER_CONFIGS = Map.of(
            "group.consumer.heartbeat.interval.ms",
            Long.toString(HEARTBEAT.toMillis()),
            "group.consumer.session.timeout.ms",
            Long.toString(SESSION_TIMEOUT.toMillis()),
            "offsets.topic.num.partitions",
            "3",
            "transaction.state.log.num.partitions",
            "3",
            "offsets.topic.segment.bytes",
            "65536",
            "transaction.state.log.segment.bytes",
            "65536");

    /** A client library and a protocol. */
    public enum MemberKind {
        NATIVE,
        KAFKA_CONSUMER,
        KAFKA_CLASSIC,
        KAFKA_SHARE
    }

    /** Whether that host is the group's coordinator in this view. */
    public boolean isCoordinator(Host host, Metadata view) {
        Metadata.Topic topic = view.topics().get(OFFSETS_TOPIC);
        if (topic == null || host.role() != Host.Role.BROKER) {
            return false;
        }
        int number = Math.abs(name.hashCode() % topic.partitions().size());
        Metadata.Partition state = view.partition(new TopicPartition(OFFSETS_TOPIC, number));
        return state != null && state.leader() == host.id();
    }
}
