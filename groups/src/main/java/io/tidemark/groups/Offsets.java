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
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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
        SortedMap<TopicPartition, GroupError> errors = new TreeMap<>();
        List<GroupRecord> records = new ArrayList<>();
        request.offsets().forEach((partition, commit) -> {
            Topic topic = shard.topics.byName().get(partition.topic());
            if (topic == null || !shard.topics.contains(partition)) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (commit.topicId() != null && !topic.id().equals(commit.topicId())) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_ID);
            } else if (commit.topicId() == null
                    && group.isForDeletedTopic(request, new PartitionId(topic.id(), partition.partition()))) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (commit.metadata().getBytes(StandardCharsets.UTF_8).length
                    > shard.settings.maxOffsetMetadataBytes()) {
                errors.put(partition, GroupError.OFFSET_METADATA_TOO_LARGE);
            } else {
                errors.put(partition, GroupError.NONE);
                Offset offset = new Offset(
                        commit.offset(), commit.leaderEpoch(), commit.metadata(), shard.now.wallMs(), topic.id());
                records.add(new GroupRecord(RecordKey.offset(request.group(), partition), offset));
            }
        });
        shard.writeOrRefuse(group.stored, records, GroupError.INVALID_COMMIT_OFFSET_SIZE);
        return new PartitionResults(errors);
    }

    Response fetch(Group group, FetchOffsets request) {
        if (group instanceof ConsumerGroup consumers) {
            consumers.admitFetch(request);
        }
        return new Fetched(current(group, request.partitions()));
    }

    /** The offsets of these partitions, or of all, without those of deleted topics. */
    SortedMap<TopicPartition, Offset> current(Group group, @Nullable SortedSet<TopicPartition> partitions) {
        SortedMap<TopicPartition, Offset> all = group.stored.offsets();
        SortedMap<TopicPartition, Offset> found = new TreeMap<>();
        for (TopicPartition partition : Objects.requireNonNullElse(partitions, all.keySet())) {
            Offset offset = all.get(partition);
            if (offset != null && shard.topics.isCurrent(partition.topic(), offset)) {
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
            } else if (group.stored.offsets().containsKey(partition)) {
                errors.put(partition, GroupError.NONE);
                records.add(new GroupRecord(RecordKey.offset(request.group(), partition), null));
            } else {
                errors.put(
                        partition,
                        shard.topics.contains(partition) ? GroupError.NONE : GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        shard.writeOrRefuse(group.stored, records, GroupError.INVALID_COMMIT_OFFSET_SIZE);
        return new PartitionResults(errors);
    }

    /** Deletes expired offsets, and then the group if nothing is left of it. Returns false if the batch filled up first. */
    boolean expire(Group group) {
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
            long ageMs = shard.now.wallMs() - Math.max(emptySinceMs, offset.commitTimeMs());
            boolean isNeeded =
                    subscribed.contains(partition.topic()) && shard.topics.isCurrent(partition.topic(), offset);
            if (!isNeeded && ageMs >= shard.settings.retentionMs()) {
                tombstones.add(new GroupRecord(RecordKey.offset(group.stored.id, partition), null));
            }
        });
        if (head != null
                && group.isEmpty()
                && tombstones.size() == group.stored.offsets().size()) {
            tombstones.add(group.headRecord(null));
        }
        for (GroupRecord tombstone : tombstones) {
            if (!shard.fits(List.of(tombstone))) {
                return false;
            }
            shard.write(group.stored, tombstone);
        }
        return true;
    }
}
