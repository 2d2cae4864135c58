package io.tidemark.server.broker;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.shell.GroupLog;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.runtime.Clock;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.TopicSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An internal topic whose leaders are coordinators: finds them, and has the topic created when it is first needed. Thread-safe. */
final class CoordinatorTopic {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);
    private static final long RETRY_NS = Duration.ofMillis(500).toNanos();

    private final Spec spec;
    private final String creating;
    private final MetadataCache metadata;
    private final TopicSettings settings;
    private final Clock clock;
    private final ReplicationAssembly replication;
    private final Transport.Peers peers;
    private final AtomicBoolean isCreating = new AtomicBoolean();
    private final AtomicReference<String> problem;
    private volatile long nextAttemptNs;

    /**
     * @param format from which the brokers create it
     * @param feature what depends on the topic, for the log
     * @param factorKey the setting that {@code factor} comes from
     */
    record Spec(
            String name,
            int format,
            String feature,
            String factorKey,
            int partitions,
            int factor,
            int minIsr,
            int segmentBytes) {}

    /**
     * @param partitions of the topic; 0 if there is no usable one
     * @param led those of them that this broker leads
     */
    record Leaderships(int partitions, SortedMap<Integer, GroupLog> led) {}

    CoordinatorTopic(Spec spec, BrokerContext context, Replicas replicas, Transport.Peers peers) {
        this.spec = spec;
        this.creating = spec.name() + " is being created";
        this.metadata = context.metadata();
        this.settings =
                new TopicSettings(context.config().brokerId(), context.config().log(), metadata);
        this.clock = context.environment().clock();
        this.replication = replicas.replication();
        this.peers = peers;
        this.problem = new AtomicReference<>(creating);
        this.nextAttemptNs = clock.monotonicNs();
    }

    /** What a coordinator runs on. */
    static ShardLoop.Host host(BrokerEnvironment environment, String purpose) {
        return new ShardLoop.Host(
                environment.clock(),
                environment.loops(),
                environment.randomness(purpose),
                environment.taskFailures(),
                environment.registry(),
                environment.rules());
    }

    boolean isUsable() {
        TopicState topic = metadata.view().topics().get(spec.name());
        return topic != null && isUsable(topic);
    }

    /**
     * Retention by time or size would delete the state of quiet clients. Below the topic's format, one without the settings that brokers give
     * it is a user's, and is left alone. One that has them is served, because what has begun must end even if the cluster's format was lost.
     */
    private boolean isUsable(TopicState topic) {
        return settings.of(topic.configs()).compaction().policy() == CleanupPolicy.COMPACT
                && (metadata.view().format() >= spec.format()
                        || topic.configs().keySet().containsAll(configs().keySet()));
    }

    /** Runs one of the consumers at once: {@code found} gets the partition that stores the key, which has a leader. */
    void find(String key, Consumer<PartitionState> found, Consumer<String> unavailable) {
        TopicState topic = metadata.view().topics().get(spec.name());
        if (topic == null) {
            create();
            unavailable.accept(Objects.requireNonNull(problem.get()));
        } else if (!isUsable(topic)) {
            String reason = spec.name() + " must have cleanup.policy=compact";
            report(reason);
            unavailable.accept(reason);
        } else {
            int partition = ShardLoop.partitionOf(key, topic.partitions().size());
            PartitionState state = topic.partitions().get(partition);
            if (state == null || state.leader() == PartitionState.NO_LEADER) {
                unavailable.accept(spec.name() + "-" + partition + " has no leader");
            } else {
                found.accept(state);
            }
        }
    }

    /** After a push, once the replicas have their roles. Empty in a cluster that does not use the topic. */
    Optional<Leaderships> leaderships(ClusterView before) {
        TopicState topic = metadata.view().topics().get(spec.name());
        if (topic == null && !before.topics().containsKey(spec.name())) {
            return Optional.empty();
        }
        SortedMap<Integer, GroupLog> led = new TreeMap<>();
        if (topic == null || !isUsable(topic)) {
            return Optional.of(new Leaderships(0, led));
        }
        topic.partitions().forEach((index, state) -> leadership(state).ifPresent(log -> led.put(index, log)));
        return Optional.of(new Leaderships(topic.partitions().size(), led));
    }

    private Optional<GroupLog> leadership(PartitionState state) {
        return replication
                .local()
                .partition(state.partition())
                .filter(replica -> replica.topicId().equals(state.topicId())
                        && replica.view().leadsIn(state.leaderEpoch()))
                .map(replica -> new ReplicatedGroupLog(replication, settings, replica, state.leaderEpoch()));
    }

    private void create() {
        if (clock.monotonicNs() - nextAttemptNs < 0 || !isCreating.compareAndSet(false, true)) {
            return;
        }
        peers.createTopic(new TopicSpec(spec.name(), spec.partitions(), spec.factor(), configs()), (error, message) -> {
            if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
                problem.set(creating);
            } else {
                report(spec.name() + " cannot be created with " + spec.factorKey() + "=" + spec.factor() + ": "
                        + message);
            }
            nextAttemptNs = clock.monotonicNs() + RETRY_NS;
            isCreating.set(false);
        });
    }

    private SortedMap<String, String> configs() {
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("cleanup.policy", "compact");
        configs.put("segment.bytes", String.valueOf(spec.segmentBytes()));
        configs.put("max.message.bytes", String.valueOf(GroupSettings.DEFAULTS.maxBatchBytes()));
        configs.put("min.insync.replicas", String.valueOf(Math.min(spec.minIsr(), spec.factor())));
        configs.put("unclean.leader.election.enable", "false");
        return configs;
    }

    private void report(String reason) {
        if (!reason.equals(problem.getAndSet(reason))) {
            LOG.warn("{} are unavailable: {}", spec.feature(), reason);
        }
    }
}
