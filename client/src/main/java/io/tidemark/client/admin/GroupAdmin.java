package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.group.GroupMapper;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Describes and changes consumer groups; from {@link Admin#groups}. Thread-safe. Requests are retried until the admin's timeout, and futures
 * fail with a {@link TidemarkException}.
 */
public final class GroupAdmin {
    private static final Duration LIST_PAUSE = Duration.ofMillis(200);

    /** A broker that died is in the metadata for a while, so it must not use up the whole timeout. */
    private static final int MIN_LIST_ROUNDS = 3;

    private final ClusterClient cluster;
    private final GroupCalls calls;
    private final Duration timeout;
    private final Function<String, CompletableFuture<Metadata>> describeTopic;
    /** How to fail each open future. */
    private final Set<Runnable> open = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    GroupAdmin(ClusterClient cluster, Duration timeout, Function<String, CompletableFuture<Metadata>> describeTopic) {
        this.cluster = cluster;
        this.calls = new GroupCalls(cluster);
        this.timeout = timeout;
        this.describeTopic = describeTopic;
    }

    /** The groups that the caller may describe, from every broker. If some may still be missing at the timeout, the list says why. */
    public CompletableFuture<GroupList> list() {
        long deadlineNs = cluster.clock().monotonicNs() + timeout.toNanos();
        return start(result -> list(deadlineNs, result));
    }

    /** Empty if the group does not exist. */
    public CompletableFuture<Optional<GroupDescription>> describe(String group) {
        return start(result -> calls.call(group, GroupAdminMapper.describe(group), timeout, reply -> {
            if (reply instanceof Reply.Failure<?> failure && failure.error() != ErrorCode.GROUP_ID_NOT_FOUND) {
                result.completeExceptionally(failure.exception());
            } else {
                result.complete(Optional.ofNullable(reply.orNull()));
            }
        }));
    }

    /** The committed offsets, of the topics that exist and that the caller may describe. */
    public CompletableFuture<SortedMap<TopicPartition, CommittedOffset>> offsets(String group) {
        return call(group, GroupMapper.fetchOffsets(group, List.of()));
    }

    /** The lag in each partition that has a committed offset. */
    public CompletableFuture<List<PartitionLag>> lag(String group) {
        return call(group, GroupAdminMapper.lag(group));
    }

    /**
     * Commits offsets for a group without members, which is created if necessary, and returns each partition's outcome. The offsets are not
     * checked against the log. Fails with UNKNOWN_MEMBER_ID, and changes nothing, if the group has members.
     */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> alterOffsets(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets) {
        return alterOffsets(group, offsets, Wire.Effect.APPLIED);
    }

    /** The same, or only its check. */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> alterOffsets(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets, Wire.Effect effect) {
        return call(group, GroupMapper.commit(group, "", -1, "", offsets).withEffect(effect));
    }

    /** Returns each partition's outcome: GROUP_SUBSCRIBED_TO_TOPIC where members subscribe to its topic. */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> deleteOffsets(
            String group, Collection<TopicPartition> partitions) {
        return deleteOffsets(group, partitions, Wire.Effect.APPLIED);
    }

    /** The same, or only its check. */
    public CompletableFuture<SortedMap<TopicPartition, ErrorCode>> deleteOffsets(
            String group, Collection<TopicPartition> partitions, Wire.Effect effect) {
        return call(group, GroupAdminMapper.deleteOffsets(group, partitions).withEffect(effect));
    }

    /**
     * Deletes a group and its offsets, and returns its id. Fails with NON_EMPTY_GROUP if it has members, and with GROUP_ID_NOT_FOUND if it does
     * not exist, which is also the outcome of a retry after a lost response.
     */
    public CompletableFuture<String> delete(String group) {
        return delete(group, Wire.Effect.APPLIED);
    }

    /** The same, or only its check. */
    public CompletableFuture<String> delete(String group, Wire.Effect effect) {
        return call(group, GroupAdminMapper.delete(group).withEffect(effect));
    }

    /** On the loop. */
    void close() {
        closed = true;
        calls.close();
        open.forEach(Runnable::run);
    }

    private void list(long deadlineNs, CompletableFuture<GroupList> result) {
        var unused = describeTopic
                .apply(TopicNames.OFFSETS)
                .thenCompose(this::askBrokers)
                .whenComplete((list, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (list.problems().isEmpty()
                            || deadlineNs - cluster.clock().monotonicNs() <= 0) {
                        result.complete(list);
                    } else if (!closed) {
                        cluster.loop()
                                .execute(() -> cluster.loop().schedule(LIST_PAUSE, () -> list(deadlineNs, result)));
                    }
                });
    }

    private CompletableFuture<GroupList> askBrokers(Metadata before) {
        Duration limit = timeout.dividedBy(MIN_LIST_ROUNDS);
        SortedMap<Integer, CompletableFuture<Reply<List<GroupDescription.Summary>>>> asked = new TreeMap<>();
        for (int id : before.brokers().keySet()) {
            asked.put(id, start(result -> calls.callBroker(id, GroupAdminMapper.list(), limit, result::complete)));
        }
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> describeTopic.apply(TopicNames.OFFSETS))
                .thenApply(after -> {
                    SortedMap<Integer, Reply<List<GroupDescription.Summary>>> replies = new TreeMap<>();
                    asked.forEach((id, reply) -> replies.put(id, reply.join()));
                    return merge(replies, offsetsTopic(before), offsetsTopic(after));
                });
    }

    /**
     * Joins the brokers' lists. A partition of the offsets topic that has no leader, or changed its leader while the brokers were asked, may be
     * in none of them.
     */
    static GroupList merge(
            SortedMap<Integer, Reply<List<GroupDescription.Summary>>> replies,
            Metadata.Topic before,
            Metadata.Topic after) {
        SortedMap<String, GroupDescription.Summary> groups = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        replies.forEach((id, reply) -> {
            if (reply instanceof Reply.Failure<?> failure) {
                if (failure.error().isDenial()) {
                    throw failure.exception();
                }
                problems.add("broker " + id + ": " + failure.exception().getMessage());
            } else {
                Objects.requireNonNull(reply.orNull()).forEach(each -> groups.put(each.group(), each));
            }
        });
        long unsettled = after.partitions().values().stream()
                .filter(now -> !replies.containsKey(now.leader())
                        || before.partitions()
                                        .getOrDefault(now.partition(), now)
                                        .leaderEpoch()
                                != now.leaderEpoch())
                .count();
        if (unsettled > 0) {
            problems.add("no stable leader for " + unsettled + " of the "
                    + after.partitions().size() + " partitions of " + TopicNames.OFFSETS);
        }
        return new GroupList(
                List.copyOf(groups.values()),
                List.copyOf(problems),
                !after.error().isDenial());
    }

    private static Metadata.Topic offsetsTopic(Metadata metadata) {
        return metadata.topics()
                .getOrDefault(
                        TopicNames.OFFSETS,
                        new Metadata.Topic(
                                TopicNames.OFFSETS,
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "",
                                new TreeMap<>(),
                                new TreeMap<>()));
    }

    private <T> CompletableFuture<T> call(String group, AdminRequest<?, ?, T> request) {
        return start(result -> calls.call(group, request, timeout, reply -> Admin.complete(result, reply)));
    }

    /** Runs the work on the loop, and fails its future if the admin is closed first. */
    private <T> CompletableFuture<T> start(Consumer<CompletableFuture<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable abort = () ->
                result.completeExceptionally(new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "the admin is closed"));
        open.add(abort);
        var unused = result.whenComplete((value, failure) -> open.remove(abort));
        if (closed) {
            abort.run();
        } else {
            cluster.loop().execute(() -> work.accept(result));
        }
        return result;
    }
}
