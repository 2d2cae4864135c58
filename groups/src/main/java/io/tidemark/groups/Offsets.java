package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.PartitionResults;
import io.tidemark.groups.Topics.Topic;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Commits, reads, deletes and expires the offsets of a group, under either protocol. */
final class Offsets {
    private final ShardContext shard;

    Offsets(ShardContext shard) {
        this.shard = shard;
    }

    Response commit(Group group, CommitOffsets request) {
        if (shard.rules.keeps(SafetyRule.COMMIT_CHECKS_MEMBER)) {
            group.admitCommit(request);
        }
        return store(group, request, (partition, offset) -> replacing(group.stored, partition, offset));
    }

    /** Sets or deletes an offset. The pending ones were written earlier, so they can no longer take effect. */
    static List<GroupRecord> replacing(StoredGroup group, TopicPartition partition, @Nullable Offset offset) {
        List<GroupRecord> records = new ArrayList<>(1);
        records.add(new GroupRecord(RecordKey.offset(group.id, partition), offset));
        group.pending(partition).keySet().forEach(key -> records.add(new GroupRecord(key, null)));
        return records;
    }

    /** Checks each offset of an admitted commit, and writes the records that {@code recordsOf} gives for the valid ones. */
    Response store(
            Group group, CommitOffsets request, BiFunction<TopicPartition, Offset, List<GroupRecord>> recordsOf) {
        CopiedOffsets.checkCommit(group.stored, request.offsets().keySet());
        SortedMap<TopicPartition, GroupError> errors = new TreeMap<>();
        List<GroupRecord> records = new ArrayList<>();
        request.offsets().forEach((partition, commit) -> {
            Topic topic = shard.topics.byName().get(partition.topic());
            if (topic == null || !shard.topics.contains(partition)) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (commit.topicId() != null && !topic.id().equals(commit.topicId())) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_ID);
            } else if (group.isForDeletedTopic(request, new PartitionId(topic.id(), partition.partition()))) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (commit.metadata().getBytes(StandardCharsets.UTF_8).length
                    > shard.settings.maxOffsetMetadataBytes()) {
                errors.put(partition, GroupError.OFFSET_METADATA_TOO_LARGE);
            } else {
                errors.put(partition, GroupError.NONE);
                Offset offset = new Offset(
                        commit.offset(), commit.leaderEpoch(), commit.metadata(), shard.now.wallMs(), topic.id());
                records.addAll(recordsOf.apply(partition, offset));
            }
        });
        if (records.stream().anyMatch(record -> isAddition(group.stored, record))) {
            shard.memory.checkAddition(group.stored);
        }
        shard.writeOrRefuse(group.stored, records, GroupError.INVALID_COMMIT_OFFSET_SIZE);
        return new PartitionResults(errors);
    }

    private static boolean isAddition(StoredGroup group, GroupRecord record) {
        return !group.offsets().containsKey(record.key().topicPartition());
    }

    Response fetch(Group group, FetchOffsets request) {
        if (group instanceof ConsumerGroup consumers) {
            consumers.admitFetch(request);
        }
        SortedMap<TopicPartition, Offset> found = select(group, request.partitions(), this::isFetchable);
        SortedSet<TopicPartition> unstable = new TreeSet<>();
        if (request.requireStable()) {
            group.stored.pending().keySet().forEach(key -> unstable.add(key.topicPartition()));
            if (request.partitions() != null) {
                unstable.retainAll(request.partitions());
            }
            found.keySet().removeAll(unstable);
        }
        return new Fetched(found, Collections.emptySortedSet(), unstable);
    }

    /** The offsets of these partitions, or of all, without those of deleted topics. */
    SortedMap<TopicPartition, Offset> current(Group group, @Nullable SortedSet<TopicPartition> partitions) {
        return select(group, partitions, shard.topics::isCurrent);
    }

    /**
     * Offsets of a missing topic stay fetchable. Otherwise a consumer would reset its position when the topic returns.
     */
    private boolean isFetchable(String topic, Offset offset) {
        return shard.topics.byName().containsKey(topic)
                ? shard.topics.isCurrent(topic, offset)
                : shard.topics.isMissing(topic, offset);
    }

    private static SortedMap<TopicPartition, Offset> select(
            Group group, @Nullable SortedSet<TopicPartition> partitions, BiPredicate<String, Offset> wanted) {
        SortedMap<TopicPartition, Offset> all = group.stored.offsets();
        SortedMap<TopicPartition, Offset> found = new TreeMap<>();
        for (TopicPartition partition : Objects.requireNonNullElse(partitions, all.keySet())) {
            Offset offset = all.get(partition);
            if (offset != null && wanted.test(partition.topic(), offset)) {
                found.put(partition, offset);
            }
        }
        return found;
    }

    Response delete(Group group, DeleteOffsets request) {
        Refusal.unless(
                group.isEmpty() || group.protocolType().equals(Group.CONSUMER_PROTOCOL_TYPE),
                GroupError.NON_EMPTY_GROUP,
                "the group has members whose subscriptions are unknown");
        SortedSet<String> subscribed = group.subscribedTopics();
        SortedMap<TopicPartition, GroupError> errors = new TreeMap<>();
        List<GroupRecord> records = new ArrayList<>();
        for (TopicPartition partition : request.partitions()) {
            if (subscribed == null || subscribed.contains(partition.topic())) {
                errors.put(partition, GroupError.GROUP_SUBSCRIBED_TO_TOPIC);
            } else if (group.stored.offsets().containsKey(partition)
                    || !group.stored.pending(partition).isEmpty()) {
                errors.put(partition, GroupError.NONE);
                records.addAll(replacing(group.stored, partition, null));
            } else {
                errors.put(
                        partition,
                        shard.topics.contains(partition) ? GroupError.NONE : GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        shard.delete(group.stored, records.stream().map(GroupRecord::key).toList());
        return new PartitionResults(errors);
    }

    /** Deletes expired offsets, and then the group if nothing is left of it. Returns false if the batch filled up first. */
    boolean expire(Group group) {
        if (group instanceof ShareGroup queue && !queue.expire()) {
            return false;
        }
        SortedSet<String> subscribed = group.subscribedTopics();
        // Subscriptions are incomplete while classic members rejoin (KAFKA-13636).
        if (subscribed == null
                || group.state() == GroupState.PREPARING_REBALANCE
                || group.state() == GroupState.COMPLETING_REBALANCE) {
            return true;
        }
        Head head = group.stored.head();
        long emptySinceMs = head == null ? GroupRecord.NOT_EMPTY : head.emptySinceMs();
        List<GroupRecord> tombstones = new ArrayList<>();
        group.stored.offsets().forEach((partition, offset) -> {
            long ageMs = shard.now.elapsedMs(Math.max(emptySinceMs, offset.commitTimeMs()));
            boolean isNeeded =
                    subscribed.contains(partition.topic()) && shard.topics.isCurrent(partition.topic(), offset);
            // The transaction may abort, and the group then continues from this offset.
            boolean isPending = !group.stored.pending(partition).isEmpty();
            if (!isNeeded
                    && !isPending
                    && !offset.isCopied()
                    && ageMs >= shard.settings.retentionMs()
                    && !shard.topics.isMissing(partition.topic(), offset)) {
                tombstones.add(new GroupRecord(RecordKey.offset(group.stored.id, partition), null));
            }
        });
        if (head != null
                && group.isEmpty()
                && !group.stored.hasShares()
                && group.stored.pending().isEmpty()
                && tombstones.size() == group.stored.offsets().size()) {
            tombstones.add(group.headRecord(null));
        }
        return shard.writeWhatFits(group.stored, tombstones);
    }
}
