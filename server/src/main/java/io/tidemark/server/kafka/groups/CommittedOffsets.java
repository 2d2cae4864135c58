package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.GroupResult;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.PartitionResult;
import io.tidemark.model.Access;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.kafka.Exchange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Serves OffsetCommit, OffsetDelete and OffsetFetch. */
final class CommittedOffsets {
    private final GroupApi groups;

    CommittedOffsets(GroupApi groups) {
        this.groups = groups;
    }

    /** The retention time of versions 2 to 4 is ignored. Of a partition that is named twice, the last offset counts. */
    void commit(OffsetCommitMessages.Request request, Exchange<OffsetCommitMessages.Response> exchange) {
        SortedMap<TopicPartition, GroupEvent.Commit> offsets = new TreeMap<>();
        for (OffsetCommitMessages.Topic topic : request.topics()) {
            for (OffsetCommitMessages.Partition each : topic.partitions()) {
                String metadata = Objects.requireNonNullElse(each.committedMetadata(), "");
                var offset = new GroupEvent.Commit(each.committedOffset(), each.committedLeaderEpoch(), metadata, null);
                partition(topic.name(), each.partitionIndex()).ifPresent(partition -> offsets.put(partition, offset));
            }
        }
        var commit = new GroupEvent.CommitOffsets(
                groups.newToken(),
                request.groupId(),
                new Identity(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                offsets);
        Calls.one(groups, exchange, commit, response -> committed(request, response, exchange.version()));
    }

    private static OffsetCommitMessages.Response committed(
            OffsetCommitMessages.Request request, Response response, int version) {
        List<OffsetCommitMessages.TopicResult> topics = new ArrayList<>();
        for (OffsetCommitMessages.Topic topic : request.topics()) {
            List<OffsetCommitMessages.PartitionResult> partitions = new ArrayList<>();
            for (OffsetCommitMessages.Partition each : topic.partitions()) {
                KafkaError error = error(response, topic.name(), each.partitionIndex());
                partitions.add(new OffsetCommitMessages.PartitionResult(
                        each.partitionIndex(),
                        error == KafkaError.GROUP_ID_NOT_FOUND && version < 9 ? KafkaError.ILLEGAL_GENERATION : error));
            }
            topics.add(new OffsetCommitMessages.TopicResult(topic.name(), partitions));
        }
        return new OffsetCommitMessages.Response(topics);
    }

    void delete(OffsetDeleteMessages.Request request, Exchange<OffsetDeleteMessages.Response> exchange) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        for (OffsetDeleteMessages.Topic topic : request.topics()) {
            topic.partitions()
                    .forEach(each ->
                            partition(topic.name(), each.partitionIndex()).ifPresent(found -> partitions.add(found)));
        }
        Calls.one(
                groups,
                exchange,
                new GroupEvent.DeleteOffsets(groups.newToken(), request.groupId(), partitions),
                response -> new OffsetDeleteMessages.Response(
                        Codes.error(response),
                        response instanceof Response.Failed
                                ? List.of()
                                : request.topics().stream()
                                        .map(topic -> deleted(topic, response))
                                        .toList()));
    }

    private static OffsetDeleteMessages.TopicResult deleted(OffsetDeleteMessages.Topic topic, Response response) {
        return new OffsetDeleteMessages.TopicResult(
                topic.name(),
                topic.partitions().stream()
                        .map(each -> new OffsetDeleteMessages.PartitionResult(
                                each.partitionIndex(), error(response, topic.name(), each.partitionIndex())))
                        .toList());
    }

    private static KafkaError error(Response response, String topic, int index) {
        return response instanceof Response.PartitionResults results
                ? Codes.error(partition(topic, index)
                        .map(key -> results.errors().get(key))
                        .orElse(GroupError.UNKNOWN_TOPIC_OR_PARTITION))
                : Codes.error(response);
    }

    /** Each group and partition once, or a small request could ask for a response of any size. Without transactions all are stable. */
    void fetch(OffsetFetchMessages.Request request, Exchange<OffsetFetchMessages.Response> exchange) {
        Map<String, Query> byId = new LinkedHashMap<>();
        request.groups()
                .forEach(group -> byId.computeIfAbsent(group.groupId(), id -> Query.of(exchange.caller(), group)));
        Calls.each(
                exchange,
                List.copyOf(byId.values()),
                (query, done) -> groups.call(exchange.caller(), query.request(groups.newToken()), done),
                (query, response) -> {
                    if (response instanceof Response.Fetched fetched) {
                        return query.result(fetched.offsets());
                    }
                    return exchange.version() < 2
                            ? GroupResult.failed(query.group(), Codes.error(response))
                            : new GroupResult(query.group().groupId(), List.of(), Codes.error(response));
                },
                OffsetFetchMessages.Response::new);
    }

    /** @param refused the named topics that the caller may not describe; each gets an error of its own */
    private record Query(
            OffsetFetchMessages.Group group, SortedMap<String, SortedSet<Integer>> named, Set<String> refused) {
        static Query of(Caller caller, OffsetFetchMessages.Group group) {
            SortedMap<String, SortedSet<Integer>> named = new TreeMap<>();
            if (group.topics() != null) {
                group.topics().forEach(topic -> indexes(named, topic.name()).addAll(topic.partitionIndexes()));
            }
            Set<String> refused = new TreeSet<>(named.keySet());
            refused.removeIf(
                    topic -> caller.refusal(Access.Operation.DESCRIBE, topic).isEmpty());
            return new Query(group, named, refused);
        }

        GroupEvent.FetchOffsets request(long token) {
            SortedSet<TopicPartition> partitions = new TreeSet<>();
            named.forEach((topic, indexes) -> {
                if (!refused.contains(topic)) {
                    indexes.forEach(index -> partition(topic, index).ifPresent(found -> partitions.add(found)));
                }
            });
            Identity member = new Identity(Objects.requireNonNullElse(group.memberId(), ""), null);
            return new GroupEvent.FetchOffsets(
                    token, group.groupId(), member, group.memberEpoch(), group.topics() == null ? null : partitions);
        }

        GroupResult result(SortedMap<TopicPartition, Offset> offsets) {
            SortedMap<String, SortedSet<Integer>> shown = new TreeMap<>(named);
            if (group.topics() == null) {
                offsets.keySet().forEach(found -> indexes(shown, found.topic()).add(found.partition()));
            }
            List<OffsetFetchMessages.TopicResult> topics = new ArrayList<>();
            shown.forEach((topic, indexes) -> {
                KafkaError error = refused.contains(topic) ? KafkaError.TOPIC_AUTHORIZATION_FAILED : KafkaError.NONE;
                List<PartitionResult> partitions = indexes.stream()
                        .map(index -> partition(topic, index)
                                .map(key -> offsets.get(key))
                                .map(found -> new PartitionResult(
                                        index, found.offset(), found.leaderEpoch(), found.metadata(), error))
                                .orElseGet(() -> new PartitionResult(index, -1, -1, "", error)))
                        .toList();
                topics.add(new OffsetFetchMessages.TopicResult(topic, partitions));
            });
            return new GroupResult(group.groupId(), topics, KafkaError.NONE);
        }
    }

    private static SortedSet<Integer> indexes(SortedMap<String, SortedSet<Integer>> byTopic, String topic) {
        return byTopic.computeIfAbsent(topic, name -> new TreeSet<>());
    }

    /** Empty if no partition can have this name and index. */
    private static Optional<TopicPartition> partition(String topic, int index) {
        return topic.isEmpty() || index < 0 ? Optional.empty() : Optional.of(new TopicPartition(topic, index));
    }
}
