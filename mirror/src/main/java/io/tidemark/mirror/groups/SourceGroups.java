package io.tidemark.mirror.groups;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks a source about its groups, in the versions of Kafka 2.4 and later. A result has every group that was asked for. */
record SourceGroups(SourceCluster source) {
    private static final int FIRST_BATCHED_FETCH = 8;
    private static final int LAST_FETCH_WITH_NAMES = OffsetFetchMessages.FIRST_VERSION_WITH_IDS - 1;

    /** Whether a group has members. */
    enum Activity {
        ACTIVE,
        EMPTY,
        /** This call does not say, or the group does not exist. */
        UNKNOWN;

        static Activity of(String state) {
            return state.isEmpty() || state.equalsIgnoreCase("Dead")
                    ? UNKNOWN
                    : state.equalsIgnoreCase("Empty") ? EMPTY : ACTIVE;
        }
    }

    /** What the source says of a group, apart from its offsets. */
    record Standing(Activity activity, boolean isQueue) {
        static final Standing UNKNOWN = new Standing(Activity.UNKNOWN, false);
    }

    /** The groups that a broker coordinates. Kafka says their state from 2.6 on. */
    CompletableFuture<SortedMap<String, Standing>> list(int broker) {
        return source.call(broker, ListGroupsMessages.API, new ListGroupsMessages.Request(List.of(), List.of()))
                .thenApply(response -> {
                    check(response.errorCode(), "list the groups of its broker " + broker);
                    SortedMap<String, Standing> groups = new TreeMap<>();
                    response.groups()
                            .forEach(group -> groups.put(
                                    group.groupId(),
                                    new Standing(
                                            Activity.of(group.groupState()),
                                            group.groupType().equalsIgnoreCase("share"))));
                    return groups;
                });
    }

    CompletableFuture<Integer> coordinator(String group) {
        return source.callAny(FindCoordinatorMessages.API, new FindCoordinatorMessages.Request(0, List.of(group)))
                .thenApply(response -> {
                    FindCoordinatorMessages.Coordinator found = only(response.coordinators());
                    check(found.errorCode(), "name the group's coordinator");
                    if (found.nodeId() < 0) {
                        throw malformed();
                    }
                    return found.nodeId();
                });
    }

    /** Of classic groups. */
    CompletableFuture<SortedMap<String, Activity>> describe(int broker, List<String> groups) {
        return source.call(broker, DescribeGroupsMessages.API, new DescribeGroupsMessages.Request(groups, false))
                .thenApply(response ->
                        byName(groups, response.groups(), DescribeGroupsMessages.Group::groupId, group -> {
                            if (group.errorCode() == KafkaError.GROUP_ID_NOT_FOUND) {
                                return Activity.UNKNOWN;
                            }
                            check(group.errorCode(), "describe the group");
                            return group.members().isEmpty() ? Activity.of(group.groupState()) : Activity.ACTIVE;
                        }));
    }

    /** Of a consumer group or a queue. */
    CompletableFuture<Standing> standing(int broker, String group) {
        return activity(broker, group)
                .thenCompose(activity -> activity == Activity.UNKNOWN
                        ? describeQueue(broker, group)
                        : CompletableFuture.completedFuture(new Standing(activity, false)));
    }

    private CompletableFuture<Standing> describeQueue(int broker, String group) {
        var request = new ShareGroupDescribeMessages.Request(List.of(group), false);
        return source.shared(broker)
                .thenCompose(connection -> connection.version(ShareGroupDescribeMessages.API) < 0
                        ? CompletableFuture.completedFuture(Standing.UNKNOWN)
                        : source.call(connection, ShareGroupDescribeMessages.API, request)
                                .thenCompose(response -> standingOf(broker, group, only(response.groups()))));
    }

    private CompletableFuture<Standing> standingOf(int broker, String name, ShareGroupDescribeMessages.Group group) {
        return switch (group.errorCode()) {
            case GROUP_ID_NOT_FOUND -> CompletableFuture.completedFuture(Standing.UNKNOWN);
            // With share groups switched off, Kafka says this of any name, also of a queue from before.
            case UNSUPPORTED_VERSION -> list(broker).thenApply(all -> all.getOrDefault(name, Standing.UNKNOWN));
            // A member has a topic that the link may not describe.
            case TOPIC_AUTHORIZATION_FAILED -> CompletableFuture.completedFuture(new Standing(Activity.ACTIVE, true));
            default -> {
                check(group.errorCode(), "describe the group");
                Activity activity = group.members().isEmpty() ? Activity.of(group.groupState()) : Activity.ACTIVE;
                yield CompletableFuture.completedFuture(new Standing(activity, activity != Activity.UNKNOWN));
            }
        };
    }

    /** Of a classic group, or one of KIP-848. */
    private CompletableFuture<Activity> activity(int broker, String group) {
        return describe(broker, List.of(group))
                .thenApply(found -> found.getOrDefault(group, Activity.UNKNOWN))
                .thenCompose(classic -> classic == Activity.UNKNOWN
                        ? describeConsumers(broker, group)
                        : CompletableFuture.completedFuture(classic));
    }

    private CompletableFuture<Activity> describeConsumers(int broker, String group) {
        var request = new ConsumerGroupDescribeMessages.Request(List.of(group), false);
        return source.shared(broker)
                .thenCompose(connection -> connection.version(ConsumerGroupDescribeMessages.API) < 0
                        ? CompletableFuture.completedFuture(Activity.UNKNOWN)
                        : source.call(connection, ConsumerGroupDescribeMessages.API, request)
                                .thenApply(response -> activityOf(only(response.groups()))));
    }

    private static Activity activityOf(ConsumerGroupDescribeMessages.Group group) {
        return switch (group.errorCode()) {
            case GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION -> Activity.UNKNOWN;
            // A member has a topic that the link may not describe.
            case TOPIC_AUTHORIZATION_FAILED -> Activity.ACTIVE;
            default -> {
                check(group.errorCode(), "describe the group");
                yield group.members().isEmpty() ? Activity.of(group.groupState()) : Activity.ACTIVE;
            }
        };
    }

    /** One request for offsets. */
    private interface Fetch {
        CompletableFuture<SortedMap<String, SourceOffsets>> of(List<String> groups);
    }

    /** @param requireStable whether an offset in an open transaction makes a gap; Kafka 2.4 ignores it */
    CompletableFuture<SortedMap<String, SourceOffsets>> offsets(
            int broker, List<String> groups, boolean areQueues, boolean requireStable) {
        Fetch fetch = some -> areQueues ? fetchStarts(broker, some) : fetch(broker, some, requireStable);
        return source.shared(broker).thenCompose(connection -> {
            if (groups.size() == 1) {
                return fetch.of(groups);
            } else if (connection.version(OffsetFetchMessages.API) < FIRST_BATCHED_FETCH) {
                return fetchEach(groups, fetch);
            }
            // The offsets of large groups may not fit into one response.
            return fetch.of(groups)
                    .exceptionallyCompose(thrown ->
                            thrown.getCause() instanceof SourceException failure && failure.kind() == Kind.MALFORMED
                                    ? fetchEach(groups, fetch)
                                    : CompletableFuture.failedFuture(thrown));
        });
    }

    private CompletableFuture<SortedMap<String, SourceOffsets>> fetchStarts(int broker, List<String> queues) {
        var request = new DescribeShareGroupOffsetsMessages.Request(queues.stream()
                .map(queue -> new DescribeShareGroupOffsetsMessages.Group(queue, null))
                .toList());
        return source.shared(broker).thenCompose(connection -> {
            if (connection.version(DescribeShareGroupOffsetsMessages.API) < 0) {
                // Kafka 4.0 lists the share groups of its early access. They must not fail the round of the other
                // groups.
                return CompletableFuture.completedFuture(byName(
                        queues,
                        queues,
                        name -> name,
                        name -> SourceOffsets.ofRefusedQueue(KafkaError.UNSUPPORTED_VERSION)));
            }
            return source.call(connection, DescribeShareGroupOffsetsMessages.API, request)
                    .thenApply(response -> byName(
                            queues,
                            response.groups(),
                            DescribeShareGroupOffsetsMessages.GroupResult::groupId,
                            SourceOffsets::ofQueue));
        });
    }

    private static CompletableFuture<SortedMap<String, SourceOffsets>> fetchEach(List<String> groups, Fetch fetch) {
        CompletableFuture<SortedMap<String, SourceOffsets>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (String group : groups) {
            all = all.thenCompose(found -> fetch.of(List.of(group)).thenApply(one -> {
                found.putAll(one);
                return found;
            }));
        }
        return all;
    }

    private CompletableFuture<SortedMap<String, SourceOffsets>> fetch(
            int broker, List<String> groups, boolean requireStable) {
        var request = new OffsetFetchMessages.Request(
                groups.stream()
                        .map(group -> new OffsetFetchMessages.Group(group, null, -1, null))
                        .toList(),
                requireStable);
        return source.shared(broker)
                .thenCompose(
                        connection -> source.call(connection, OffsetFetchMessages.API, LAST_FETCH_WITH_NAMES, request))
                .thenApply(response -> byName(
                        groups,
                        response.groups(),
                        // Old versions do not name the only group.
                        result ->
                                result.groupId().isEmpty() && groups.size() == 1 ? groups.getFirst() : result.groupId(),
                        SourceOffsets::of));
    }

    private static <R, V> SortedMap<String, V> byName(
            List<String> asked, List<R> results, Function<R, String> name, Function<R, V> value) {
        SortedMap<String, V> found = new TreeMap<>();
        results.forEach(result -> found.put(name.apply(result), value.apply(result)));
        if (results.size() != asked.size() || !found.keySet().containsAll(asked)) {
            throw malformed();
        }
        return found;
    }

    private static <T> T only(List<T> results) {
        if (results.size() != 1) {
            throw malformed();
        }
        return results.getFirst();
    }

    private static SourceException malformed() {
        return new SourceException(Kind.MALFORMED, "the source's response is not about the groups that were asked for");
    }

    private static void check(KafkaError error, String what) {
        if (error != KafkaError.NONE) {
            boolean isDenied =
                    error == KafkaError.GROUP_AUTHORIZATION_FAILED || error == KafkaError.CLUSTER_AUTHORIZATION_FAILED;
            throw new SourceException(
                    isDenied ? Kind.DENIED : Kind.REFUSED, "the source does not " + what + ": " + error);
        }
    }
}
