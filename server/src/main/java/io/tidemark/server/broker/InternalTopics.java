package io.tidemark.server.broker;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicState;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.restore.DiskSurvey;
import io.tidemark.server.restore.Inventory;
import io.tidemark.server.restore.MissingTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the coordinators' topics: has them adopted after a restore, adds replicas as the cluster grows, and reports what is wrong
 * with them. Confined to the loop that applies pushes, except for {@link #findings}.
 */
final class InternalTopics {
    private static final Logger LOG = LoggerFactory.getLogger(InternalTopics.class);
    private static final Duration GROWTH_PAUSE = Duration.ofSeconds(5);

    private final BrokerConfig config;
    private final MetadataCache metadata;
    private final EventLoop loop;
    private final Transport.Peers peers;
    private final List<CoordinatorTopic> topics;
    private final MissingTopics missing;
    private final DiskSurvey survey;
    private boolean isGrowing;
    private String growthRefusal = "";

    InternalTopics(
            BrokerContext context,
            EventLoop loop,
            Replicas replicas,
            Transport.Peers peers,
            MissingTopics missing,
            List<CoordinatorTopic> topics) {
        this.config = context.config();
        this.metadata = context.metadata();
        this.loop = loop;
        this.peers = peers;
        this.topics = topics;
        this.missing = missing;
        ReplicaManager manager = replicas.replication().replicas();
        this.survey = new DiskSurvey(
                new DiskSurvey.Local(
                        config.brokerId(),
                        loop,
                        () -> Inventory.of(manager, metadata.view().controllerEpoch())),
                peers.surveys(),
                missing,
                lists -> topics.forEach(topic -> topic.onSurvey(lists)));
    }

    /** After each push, once the replicas have their roles. */
    void onApplied(ClusterUpdate update) {
        survey.onApplied(metadata.view(), update);
        topics.forEach(CoordinatorTopic::onApplied);
        grow();
    }

    /** Thread-safe. Only the controller's broker judges strength, because the defaults of its file are the ones in force. */
    List<Finding> findings() {
        ClusterView view = metadata.view();
        TopicDefaults defaults = LiveConfig.topicDefaults(config.topicDefaults(), view.policy());
        List<Finding> findings = new ArrayList<>();
        for (CoordinatorTopic topic : topics) {
            topic.finding().ifPresent(findings::add);
            managed(topic, view)
                    .flatMap(state -> InternalTopicStrength.weakness(state, topic.spec(), defaults, view))
                    .ifPresent(findings::add);
            managed(topic, view)
                    .filter(state -> missing.hasStrays(state.name()))
                    .ifPresent(state -> findings.add(replaced(state.name())));
        }
        return findings;
    }

    /** Earlier releases created an empty topic after a restore. A transaction that only the old one knows looks as if it hangs. */
    private static Finding replaced(String topic) {
        return new Finding(
                Finding.Kind.REPLACED_INTERNAL_TOPIC,
                topic,
                "a new " + topic + " has taken the place of one whose logs are still on the brokers' disks;"
                        + " bring the old one back before you abort a hanging transaction (see the manual on recovery),"
                        + " or remove its stray replicas to keep the new one");
    }

    private Optional<TopicState> managed(CoordinatorTopic topic, ClusterView view) {
        return view.controllerId() == config.brokerId() && topic.isUsable()
                ? Optional.ofNullable(view.topics().get(topic.spec().name()))
                : Optional.empty();
    }

    private void grow() {
        if (isGrowing || !config.internalTopicsGrow()) {
            return;
        }
        ClusterView view = metadata.view();
        List<PartitionTarget> targets = new ArrayList<>();
        topics.forEach(topic -> managed(topic, view)
                .ifPresent(state -> targets.addAll(
                        InternalTopicStrength.growth(state, topic.spec().factor(), view))));
        if (!targets.isEmpty()) {
            isGrowing = true;
            peers.movePartitions(
                    targets, (error, message) -> loop.execute(() -> onGrowthDecided(targets.size(), error, message)));
        }
    }

    private void onGrowthDecided(int partitions, ErrorCode error, String message) {
        if (error == ErrorCode.NONE) {
            LOG.info("the cluster has grown: adding replicas to {} partitions of internal topics", partitions);
        } else if (!message.equals(growthRefusal)) {
            LOG.warn("cannot add replicas to internal topics yet: {}", message);
        }
        growthRefusal = message;
        var _ = loop.schedule(GROWTH_PAUSE, () -> {
            isGrowing = false;
            grow();
        });
    }
}
