package io.tidemark.server.broker;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.GroupsConfig;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.Response;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Clock;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.TopicSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the coordinator of a group, and has the offsets topic created when it is first needed. Thread-safe. */
final class OffsetsTopic {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetsTopic.class);
    private static final String NAME = GroupCoordinator.OFFSETS_TOPIC;
    private static final String CREATING = NAME + " is being created";
    private static final long RETRY_NS = Duration.ofMillis(500).toNanos();

    private final GroupsConfig config;
    private final MetadataCache metadata;
    private final TopicSettings settings;
    private final Clock clock;
    private final BiConsumer<TopicSpec, BiConsumer<ErrorCode, String>> controller;
    private final AtomicBoolean isCreating = new AtomicBoolean();
    private final AtomicReference<String> problem = new AtomicReference<>(CREATING);
    private volatile long nextAttemptNs;

    /** @param controller as {@link Transport.Peers#createTopic} */
    OffsetsTopic(
            GroupsConfig config,
            MetadataCache metadata,
            TopicSettings settings,
            Clock clock,
            BiConsumer<TopicSpec, BiConsumer<ErrorCode, String>> controller) {
        this.config = config;
        this.metadata = metadata;
        this.settings = settings;
        this.clock = clock;
        this.controller = controller;
        this.nextAttemptNs = clock.monotonicNs();
    }

    /** Retention by time or size would delete the offsets of quiet groups. */
    boolean isUsable(TopicState topic) {
        return settings.of(topic.configs()).compaction().policy() == CleanupPolicy.COMPACT;
    }

    Response find(String group) {
        TopicState topic = metadata.view().topics().get(NAME);
        if (topic == null) {
            create();
            return unavailable(Objects.requireNonNull(problem.get()));
        }
        if (!isUsable(topic)) {
            String reason = NAME + " must have cleanup.policy=compact";
            report(reason);
            return unavailable(reason);
        }
        int partition = ShardLoop.partitionOf(group, topic.partitions().size());
        PartitionState state = topic.partitions().get(partition);
        return state == null || state.leader() == PartitionState.NO_LEADER
                ? unavailable(NAME + "-" + partition + " has no leader")
                : new Response.Located(state.leader());
    }

    private void create() {
        if (clock.monotonicNs() - nextAttemptNs < 0 || !isCreating.compareAndSet(false, true)) {
            return;
        }
        int factor = config.topicReplicationFactor();
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("cleanup.policy", "compact");
        configs.put("segment.bytes", String.valueOf(config.topicSegmentBytes()));
        configs.put("max.message.bytes", String.valueOf(GroupSettings.DEFAULTS.maxBatchBytes()));
        configs.put("min.insync.replicas", String.valueOf(Math.min(2, factor)));
        configs.put("unclean.leader.election.enable", "false");
        controller.accept(new TopicSpec(NAME, config.topicPartitions(), factor, configs), (error, message) -> {
            if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
                problem.set(CREATING);
            } else {
                report(NAME + " cannot be created with offsets.topic.replication.factor=" + factor + ": " + message);
            }
            nextAttemptNs = clock.monotonicNs() + RETRY_NS;
            isCreating.set(false);
        });
    }

    private void report(String reason) {
        if (!reason.equals(problem.getAndSet(reason))) {
            LOG.warn("consumer groups are unavailable: {}", reason);
        }
    }

    private static Response unavailable(String reason) {
        return new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, reason);
    }
}
