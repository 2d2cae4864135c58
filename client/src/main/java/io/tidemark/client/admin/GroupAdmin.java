package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMapper;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Describes and changes consumer groups and queues. Obtained from {@link Admin#groups}. Thread-safe. Requests are retried until
 * the admin's timeout, and futures fail with a {@link TidemarkException}.
 */
public final class GroupAdmin {
    private final CoordinatorCalls calls;

    GroupAdmin(CoordinatorCalls calls) {
        this.calls = calls;
    }

    /** Returns a view that waits this long for a coordinator, instead of the admin's timeout. It is closed with the admin. */
    public GroupAdmin withTimeout(Duration timeout) {
        return new GroupAdmin(calls.withTimeout(timeout));
    }

    /**
     * Lists the groups that the caller may describe, from all brokers. If the list may still be incomplete at the
     * timeout, {@link GroupList#problems} says why.
     */
    public CompletableFuture<GroupList> list() {
        return calls.list(TopicNames.OFFSETS, GroupAdminMapper.list(), GroupDescription.Summary::group)
                .thenApply(list -> new GroupList(list.items(), list.problems(), list.leadersChecked()));
    }

    /** Describes a group; empty if it does not exist. */
    public CompletableFuture<Optional<GroupDescription>> describe(String group) {
        return calls.find(group, GroupAdminMapper.describe(group), ErrorCode.GROUP_ID_NOT_FOUND);
    }

    /** Returns a group's committed offsets in the topics that exist and that the caller may describe. */
    public CompletableFuture<SortedMap<TopicPartition, CommittedOffset>> offsets(String group) {
        return calls.call(group, GroupMapper.fetchOffsets(group, List.of()));
    }

    /** Returns a group's lag in each partition that has a committed offset. For a queue, {@link #queueLag} tells more. */
    public CompletableFuture<List<PartitionLag>> lag(String group) {
        return calls.call(group, GroupAdminMapper.lag(group));
    }

    /**
     * Commits offsets for a group without members, which is created if necessary, and returns each partition's outcome. The offsets are not
     * checked against the log. Fails with UNKNOWN_MEMBER_ID, and changes nothing, if the group has members.
     */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> alterOffsets(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets) {
        return alterOffsets(group, offsets, Wire.Effect.APPLIED);
    }

    /** As {@link #alterOffsets(String, SortedMap)}, optionally as a dry run. */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> alterOffsets(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets, Wire.Effect effect) {
        return calls.call(group, GroupMapper.commit(group, "", -1, "", offsets).withEffect(effect));
    }

    /**
     * Deletes committed offsets, and returns each partition's outcome. That is GROUP_SUBSCRIBED_TO_TOPIC if members
     * subscribe to the partition's topic.
     */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> deleteOffsets(
            String group, Collection<TopicPartition> partitions) {
        return deleteOffsets(group, partitions, Wire.Effect.APPLIED);
    }

    /** As {@link #deleteOffsets(String, Collection)}, optionally as a dry run. */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> deleteOffsets(
            String group, Collection<TopicPartition> partitions, Wire.Effect effect) {
        return calls.call(
                group, GroupAdminMapper.deleteOffsets(group, partitions).withEffect(effect));
    }

    /**
     * Deletes a group and its offsets, and returns its id. Fails with NON_EMPTY_GROUP if it has members, and with GROUP_ID_NOT_FOUND if it does
     * not exist, which is also the outcome of a retry after a lost response.
     */
    public CompletableFuture<String> delete(String group) {
        return delete(group, Wire.Effect.APPLIED);
    }

    /** As {@link #delete(String)}, optionally as a dry run. */
    public CompletableFuture<String> delete(String group, Wire.Effect effect) {
        return calls.call(group, GroupAdminMapper.delete(group).withEffect(effect));
    }

    /**
     * Returns a queue's progress in the topics that exist and that the caller may describe; none if the group does not exist. Fails with
     * GROUP_ID_NOT_FOUND if the group is no queue.
     */
    public CompletableFuture<List<QueueProgress>> queueProgress(String group) {
        return calls.call(group, QueueAdminMapper.progress(group));
    }

    /** Returns a queue's lag in each partition in which it has started. For another group, all counts are 0. */
    public CompletableFuture<List<QueueLag>> queueLag(String group) {
        return calls.call(group, QueueAdminMapper.lag(group));
    }

    /**
     * Sets where a queue without members continues, creating it if necessary, and returns each partition's outcome. All records from an
     * offset on are delivered anew, and none before it. Only an offset and its topic id are used, and it is not checked against the log.
     * Fails with NON_EMPTY_GROUP if the queue has members.
     */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> seekQueue(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets, Wire.Effect effect) {
        return calls.call(group, QueueAdminMapper.seek(group, offsets).withEffect(effect));
    }

    /** Deletes a queue's progress in a topic, and returns the topic. Fails with NON_EMPTY_GROUP if the queue has members. */
    public CompletableFuture<String> deleteQueueProgress(String group, String topic, Wire.Effect effect) {
        return calls.call(group, QueueAdminMapper.delete(group, topic).withEffect(effect));
    }

    CoordinatorCalls calls() {
        return calls;
    }

    /** On the loop. */
    void close() {
        calls.close();
    }
}
