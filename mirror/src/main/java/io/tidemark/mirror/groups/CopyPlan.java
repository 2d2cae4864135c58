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
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.internal.GroupCopy.Position;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
    private final SortedSet<TopicPartition> deleted = new TreeSet<>();
    private Optional<String> obstacle;
    private Optional<String> unknownStart = Optional.empty();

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

    /** @param copied the partitions of which earlier offsets are stored here */
    CopyPlan(Facts facts, SourceOffsets source, Set<TopicPartition> copied) {
        this.facts = facts;
        this.source = source;
        this.obstacle = source.gap();
        source.offsets().forEach(this::add);
        deleted.addAll(copied.stream().filter(this::isDeleted).toList());
    }

    /** Whether the link copies the offsets of that partition. */
    static boolean isCopied(String link, PartitionState state) {
        MirrorState mirror = state.mirror();
        return mirror.link().equals(link) && (mirror.isMirror() || mirror.mode() == Mode.PROMOTED);
    }

    /** Whether an offset that the source deletes is deleted here. After a promotion, cleaning up the source must cost no offset. */
    static boolean followsDeletions(SortedMap<String, TopicState> topics, TopicPartition partition) {
        PartitionState state = stateOf(topics, partition);
        return state != null && state.mirror().mode() == Mode.COPYING;
    }

    static @Nullable PartitionState stateOf(SortedMap<String, TopicState> topics, TopicPartition partition) {
        TopicState topic = topics.get(partition.topic());
        return topic == null ? null : topic.partitions().get(partition.partition());
    }

    SourceOffsets source() {
        return source;
    }

    SortedMap<TopicPartition, Position> offsets() {
        return offsets;
    }

    /** Those whose offsets the source has deleted, or let expire. */
    SortedSet<TopicPartition> deleted() {
        return deleted;
    }

    /** Why the group would skip or repeat records if it moved now. */
    Optional<String> obstacle() {
        return obstacle.or(this::unknownStart);
    }

    /** An obstacle that may never end by itself, so operators must learn of it before they stop the queue's members. */
    Optional<String> unknownStart() {
        return unknownStart;
    }

    /** Those that the group has offsets of, and that the link does not copy. */
    SortedSet<String> otherTopics() {
        return otherTopics;
    }

    /** A source also leaves out the offsets of a topic that it has deleted, or that the link may not describe. */
    private boolean isDeleted(TopicPartition partition) {
        PartitionState state = stateOf(facts.topics(), partition);
        SourceMetadata.Topic atSource = facts.sourceTopics().get(partition.topic());
        return source.gap().isEmpty()
                && !source.offsets().containsKey(partition)
                && followsDeletions(facts.topics(), partition)
                && atSource != null
                && atSource.error() == KafkaError.NONE
                && !differ(atSource.id(), Objects.requireNonNull(state).mirror().sourceTopicId());
    }

    private void add(TopicPartition partition, Committed committed) {
        TopicState topic = facts.topics().get(partition.topic());
        PartitionState state = stateOf(facts.topics(), partition);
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
        } else if (committed.offset() == GroupCopy.UNKNOWN_START) {
            addUnknownStart(state, end);
        } else if (committed.offset() > end && facts.rules().keeps(SafetyRule.OFFSET_WITHIN_MIRROR)) {
            offsets.put(partition, new Position(state.topicId(), end, -1, committed.metadata()));
            if (mirror.isMirror() && facts.rules().keeps(SafetyRule.MOVE_AWAITS_MIRROR)) {
                waitFor(
                        "the mirror " + partition + " has not reached the offset " + committed.offset()
                                + "; if its lag is 0, the source has not either, and only mirror move-group --force moves the group, to the end");
            }
        } else {
            // A consumer whose epoch is not below the leader's waits for newer metadata, or takes own records for
            // copies.
            int ownEpoch = mirror.isMirror() ? state.leaderEpoch() : mirror.firstOwnEpoch();
            int epoch = committed.leaderEpoch() < ownEpoch ? committed.leaderEpoch() : -1;
            offsets.put(partition, new Position(state.topicId(), committed.offset(), epoch, committed.metadata()));
        }
    }

    /**
     * Kafka has none before the first acknowledgement, and also gives none, without an error, while it cannot read the queue's state. The log's
     * end could skip a backlog, and its start could repeat years of work.
     */
    private void addUnknownStart(PartitionState state, long end) {
        offsets.put(state.partition(), new Position(state.topicId(), GroupCopy.UNKNOWN_START, -1, ""));
        if (end > 0 && unknownStart.isEmpty() && source.gap().isEmpty()) {
            unknownStart = Optional.of(
                    "the source has no start offset of the queue in " + state.partition()
                            + "; set one there, or mirror move-group --force takes the last copied one, or else the first record");
        }
    }

    private static boolean differ(UUID one, UUID other) {
        return !one.equals(other) && !one.equals(Absent.TOPIC_ID) && !other.equals(Absent.TOPIC_ID);
    }

    private void waitFor(String reason) {
        obstacle = obstacle.or(() -> Optional.of(reason));
    }
}
