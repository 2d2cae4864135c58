package io.tidemark.mirror.groups;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.groups.SourceOffsets.Committed;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.GroupCopy.Position;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Decides which of a group's offsets at the source are stored here, and whether the group could go on from them (M5). Pure. */
final class CopyPlan {
    private final Facts facts;
    private final SourceOffsets source;
    private final SortedMap<TopicPartition, Position> offsets = new TreeMap<>();
    private final SortedSet<String> otherTopics = new TreeSet<>();
    private Optional<String> obstacle;

    /**
     * @param sourceTopics as they were after the offsets were read
     * @param ends as {@link LocalGroups#copiedEnds}
     */
    record Facts(
            String link,
            LinkScope scope,
            SortedMap<String, TopicState> topics,
            SortedMap<String, SourceMetadata.Topic> sourceTopics,
            SortedMap<TopicPartition, Long> ends,
            SafetyRules rules) {}

    CopyPlan(Facts facts, SourceOffsets source) {
        this.facts = facts;
        this.source = source;
        this.obstacle = source.gap();
        source.offsets().forEach(this::add);
    }

    /** Whether the link copies the offsets of that partition. */
    static boolean isCopied(String link, PartitionState state) {
        MirrorState mirror = state.mirror();
        return mirror.link().equals(link) && (mirror.isMirror() || mirror.mode() == Mode.PROMOTED);
    }

    SourceOffsets source() {
        return source;
    }

    SortedMap<TopicPartition, Position> offsets() {
        return offsets;
    }

    /** Why the group would skip or repeat records if it moved now. */
    Optional<String> obstacle() {
        return obstacle;
    }

    /** Those that the group has offsets of, and that the link does not copy. */
    SortedSet<String> otherTopics() {
        return otherTopics;
    }

    private void add(TopicPartition partition, Committed committed) {
        TopicState topic = facts.topics().get(partition.topic());
        PartitionState state = topic == null ? null : topic.partitions().get(partition.partition());
        if (state != null && isCopied(facts.link(), state)) {
            add(state, facts.sourceTopics().get(partition.topic()), committed);
        } else if (state == null && isComing(partition.topic(), topic)) {
            waitFor(partition + " is not mirrored yet");
        } else if (state == null || !state.mirror().link().equals(facts.link())) {
            otherTopics.add(partition.topic());
        }
    }

    /** Whether the link will create the topic, or add partitions to it. */
    private boolean isComing(String name, @Nullable TopicState topic) {
        PartitionState first = topic == null ? null : topic.partitions().get(0);
        return first == null
                ? facts.scope().hasTopic(name)
                : isCopied(facts.link(), first) && first.mirror().isMirror();
    }

    private void add(PartitionState state, SourceMetadata.@Nullable Topic atSource, Committed committed) {
        TopicPartition partition = state.partition();
        MirrorState mirror = state.mirror();
        Long end = facts.ends().get(partition);
        if (atSource == null || atSource.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
            waitFor("the source does not have the topic " + partition.topic());
        } else if (differ(atSource.id(), mirror.sourceTopicId())) {
            waitFor("the source has created the topic " + partition.topic() + " again");
        } else if (mirror.mode() == Mode.STOPPED || mirror.mode() == Mode.RESETTING) {
            // The source may have other records at these offsets.
            waitFor("the mirror " + partition + (mirror.mode() == Mode.STOPPED ? " is stopped" : " is being reset"));
        } else if (end == null) {
            waitFor("the leader of " + partition + " does not respond");
        } else if (committed.offset() > end && facts.rules().keeps(SafetyRule.OFFSET_WITHIN_MIRROR)) {
            offsets.put(partition, new Position(state.topicId(), end, -1, committed.metadata()));
            if (mirror.isMirror()) {
                waitFor("the mirror " + partition + " has not reached the offset " + committed.offset());
            }
        } else {
            // A consumer whose epoch is not below the leader's waits for newer metadata, or takes own records for
            // copies.
            int ownEpoch = mirror.isMirror() ? state.leaderEpoch() : mirror.firstOwnEpoch();
            int epoch = committed.leaderEpoch() < ownEpoch ? committed.leaderEpoch() : -1;
            offsets.put(partition, new Position(state.topicId(), committed.offset(), epoch, committed.metadata()));
        }
    }

    private static boolean differ(UUID one, UUID other) {
        return !one.equals(other) && !one.equals(Absent.TOPIC_ID) && !other.equals(Absent.TOPIC_ID);
    }

    private void waitFor(String reason) {
        obstacle = obstacle.or(() -> Optional.of(reason));
    }
}
