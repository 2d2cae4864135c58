package io.tidemark.client.admin;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** An admin's calls to the coordinators of groups, or to those of transactional ids. Thread-safe. */
final class CoordinatorCalls {
    private static final Duration LIST_PAUSE = Duration.ofMillis(200);

    /** A dead broker stays in the metadata for a while, so one round must not use up the whole timeout. */
    private static final int MIN_LIST_ROUNDS = 3;

    private final ClusterClient cluster;
    private final GroupCalls calls;
    private final Duration timeout;
    private final Function<String, CompletableFuture<Metadata>> describeTopic;
    private final PendingFutures futures;

    /**
     * One broker's response to a list request.
     *
     * @param hidesSome whether the broker reports that it left out items that the caller may not describe
     */
    record BrokerList<T>(List<T> items, boolean hidesSome) {}

    /** What all brokers have listed; {@link TransactionList} describes the components. */
    record Listed<T>(List<T> items, List<String> problems, boolean leadersChecked, boolean hidesSome) {}

    CoordinatorCalls(
            ClusterClient cluster,
            GroupCalls calls,
            PendingFutures futures,
            Duration timeout,
            Function<String, CompletableFuture<Metadata>> describeTopic) {
        this.cluster = cluster;
        this.calls = calls;
        this.futures = futures;
        this.timeout = timeout;
        this.describeTopic = describeTopic;
    }

    /** Shares the connections and the known coordinators. */
    CoordinatorCalls withTimeout(Duration other) {
        if (other.isNegative() || other.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive, not " + other);
        }
        return new CoordinatorCalls(cluster, calls, futures, other, describeTopic);
    }

    <T> CompletableFuture<T> call(String id, AdminRequest<?, ?, T> request) {
        return futures.start(result -> calls.call(id, request, timeout, reply -> AdminCalls.complete(result, reply)));
    }

    /** Empty if the call fails with {@code notFound}. */
    <T> CompletableFuture<Optional<T>> find(String id, AdminRequest<?, ?, T> request, ErrorCode notFound) {
        return futures.start(result -> calls.call(id, request, timeout, reply -> {
            if (reply instanceof Reply.Failure<?> failure && failure.error() != notFound) {
                result.completeExceptionally(failure.exception());
            } else {
                result.complete(Optional.ofNullable(reply.orNull()));
            }
        }));
    }

    /**
     * Queries every broker, and retries until the list is complete or the timeout expires. The coordinators are the
     * leaders of {@code topic}.
     */
    <T> CompletableFuture<Listed<T>> list(
            String topic, AdminRequest<?, ?, BrokerList<T>> request, Function<T, String> id) {
        long deadlineNs = cluster.clock().monotonicNs() + timeout.toNanos();
        return futures.start(result -> list(
                () -> describeTopic.apply(topic).thenCompose(before -> askBrokers(topic, request, id, before)),
                deadlineNs,
                result));
    }

    /** On the loop. */
    void close() {
        calls.close();
    }

    private <T> void list(
            Supplier<CompletableFuture<Listed<T>>> round, long deadlineNs, CompletableFuture<Listed<T>> result) {
        var _ = round.get().whenComplete((list, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (list.problems().isEmpty() || deadlineNs - cluster.clock().monotonicNs() <= 0) {
                result.complete(list);
            } else if (!futures.isClosed()) {
                cluster.loop()
                        .execute(() -> cluster.loop().schedule(LIST_PAUSE, () -> list(round, deadlineNs, result)));
            }
        });
    }

    private <T> CompletableFuture<Listed<T>> askBrokers(
            String topic, AdminRequest<?, ?, BrokerList<T>> request, Function<T, String> id, Metadata before) {
        Duration limit = timeout.dividedBy(MIN_LIST_ROUNDS);
        SortedMap<Integer, CompletableFuture<Reply<BrokerList<T>>>> asked = new TreeMap<>();
        for (int broker : before.brokers().keySet()) {
            asked.put(broker, futures.start(result -> calls.callBroker(broker, request, limit, result::complete)));
        }
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> describeTopic.apply(topic))
                .thenApply(after -> {
                    SortedMap<Integer, Reply<BrokerList<T>>> replies = new TreeMap<>();
                    asked.forEach((broker, reply) -> replies.put(broker, reply.join()));
                    return merge(replies, id, topic(before, topic), topic(after, topic));
                });
    }

    /**
     * Joins the brokers' lists. A partition of the coordinators' topic that has no leader, or changed its leader while the brokers were asked,
     * may be in none of them.
     */
    static <T> Listed<T> merge(
            SortedMap<Integer, Reply<BrokerList<T>>> replies,
            Function<T, String> id,
            Metadata.Topic before,
            Metadata.Topic after) {
        SortedMap<String, T> items = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        boolean hidesSome = false;
        for (Map.Entry<Integer, Reply<BrokerList<T>>> reply : replies.entrySet()) {
            if (reply.getValue() instanceof Reply.Failure<?> failure) {
                if (failure.error().isDenial() || failure.error() == ErrorCode.FORMAT_TOO_OLD) {
                    throw failure.exception();
                }
                problems.add(
                        "broker " + reply.getKey() + ": " + failure.exception().getMessage());
            } else {
                BrokerList<T> list = Objects.requireNonNull(reply.getValue().orNull());
                list.items().forEach(each -> items.put(id.apply(each), each));
                hidesSome |= list.hidesSome();
            }
        }
        long unsettled = after.partitions().values().stream()
                .filter(now -> !replies.containsKey(now.leader())
                        || before.partitions()
                                        .getOrDefault(now.partition(), now)
                                        .leaderEpoch()
                                != now.leaderEpoch())
                .count();
        if (unsettled > 0) {
            problems.add("no stable leader for " + unsettled + " of the "
                    + after.partitions().size() + " partitions of " + after.name());
        }
        return new Listed<>(
                List.copyOf(items.values()),
                List.copyOf(problems),
                !after.error().isDenial(),
                hidesSome);
    }

    private static Metadata.Topic topic(Metadata metadata, String name) {
        return metadata.topics()
                .getOrDefault(
                        name,
                        new Metadata.Topic(
                                name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "", new TreeMap<>(), new TreeMap<>()));
    }
}
