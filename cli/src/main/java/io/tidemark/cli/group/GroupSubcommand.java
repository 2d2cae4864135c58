package io.tidemark.cli.group;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;

/** What the group commands share: one connection, lookups, and failures without control characters. */
abstract class GroupSubcommand implements Callable<Integer> {
    /** Below the number of searches by time that a broker queues. */
    private static final int MAX_IN_FLIGHT = 32;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Override
    public final Integer call() {
        return cluster.talk(this::run);
    }

    /** Returns the exit code. */
    abstract int run(Admin admin);

    /** Empty if the group does not exist. */
    final Optional<GroupDescription> find(Admin admin, String what, String group) {
        return cluster.answer(what, admin.groups().describe(group));
    }

    final GroupDescription require(Admin admin, String what, String group) {
        return find(admin, what, group).orElseThrow(() -> noGroup(what));
    }

    final SortedMap<TopicPartition, GroupOffset> offsets(Admin admin, String what, String group) {
        SortedMap<TopicPartition, GroupOffset> offsets = new TreeMap<>();
        cluster.answer(what, admin.groups().offsets(group))
                .forEach((partition, each) -> offsets.put(
                        partition,
                        new GroupOffset(
                                partition,
                                each.topicId(),
                                each.offset(),
                                each.metadata(),
                                each.commitTimeMs(),
                                each.link())));
        return offsets;
    }

    final List<QueueProgress> progress(Admin admin, String what, GroupDescription group) {
        return group.isQueue()
                ? cluster.answer(
                        what, admin.groups().queueProgress(group.summary().group()))
                : List.of();
    }

    /** Where a group continues: its committed offsets, and a queue's start offsets, which are -1 where it has not started. */
    final SortedMap<TopicPartition, GroupOffset> positions(Admin admin, String what, GroupDescription group) {
        SortedMap<TopicPartition, GroupOffset> positions =
                offsets(admin, what, group.summary().group());
        for (QueueProgress each : progress(admin, what, group)) {
            positions.put(
                    each.partition(), new GroupOffset(each.partition(), each.topicId(), each.startOffset(), "", 0));
        }
        return positions;
    }

    /** Waits for a change that the coordinator refuses if a member has joined since the command checked. */
    final <T> T unlessActive(String what, CompletableFuture<T> change) {
        try {
            return change.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TidemarkException failure
                    && (failure.error() == ErrorCode.NON_EMPTY_GROUP
                            || failure.error() == ErrorCode.UNKNOWN_MEMBER_ID)) {
                throw active(what);
            }
            return cluster.answer(what, change);
        }
    }

    /** Sends a request for each key, a bounded number at a time. */
    final <K, V> Map<K, V> askAll(
            Function<K, String> what, Collection<K> keys, Function<K, CompletableFuture<V>> request) {
        List<K> all = List.copyOf(keys);
        Map<K, V> results = new LinkedHashMap<>();
        for (int from = 0; from < all.size(); from += MAX_IN_FLIGHT) {
            Map<K, CompletableFuture<V>> sent = new LinkedHashMap<>();
            all.subList(from, Math.min(from + MAX_IN_FLIGHT, all.size()))
                    .forEach(key -> sent.put(key, request.apply(key)));
            sent.forEach((key, response) -> results.put(key, cluster.answer(what.apply(key), response)));
        }
        return results;
    }

    static CommandFailure noGroup(String what) {
        return new CommandFailure(
                ExitCode.FAILED, what + ": the group does not exist", "tidemark group list shows all groups");
    }

    static CommandFailure active(String what) {
        return new CommandFailure(
                ExitCode.REFUSED,
                what + ": the group has active members",
                "stop them first; tidemark group describe lists them. A killed member stays until its session expires");
    }

    static void requireComplete(GroupList list, Output out) {
        if (!list.leadersChecked()) {
            out.note(GroupFormat.LEADERS_UNCHECKED);
        }
        if (!list.problems().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the list of groups is incomplete: " + String.join("; ", list.problems()),
                    "check tidemark cluster health, then retry");
        }
    }

    /** The partitions that the coordinator refused, with their errors; empty if there are none. */
    static String refusals(SortedMap<TopicPartition, ErrorCode> results) {
        return results.entrySet().stream()
                .filter(result -> result.getValue() != ErrorCode.NONE)
                .map(result -> PartitionName.of(result.getKey()) + " (" + result.getValue() + ")")
                .collect(Collectors.joining(", "));
    }
}
