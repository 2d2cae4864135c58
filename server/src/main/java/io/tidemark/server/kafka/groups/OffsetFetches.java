package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.Group;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.GroupResult;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.TopicResult;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.RequestedTopics;
import io.tidemark.server.kafka.common.RequestedTopics.Topic;
import io.tidemark.server.kafka.common.TransientErrors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Serves OffsetFetch. */
final class OffsetFetches {
    private static final Comparator<Topic> ORDER = Comparator.comparing(Topic::name)
            .thenComparing(Topic::id, Comparator.nullsFirst(Comparator.naturalOrder()));

    private final GroupApi groups;
    private final MetadataApi metadata;

    OffsetFetches(GroupApi groups, MetadataApi metadata) {
        this.groups = groups;
        this.metadata = metadata;
    }

    /** Each group and partition once, or a small request could ask for a response of any size. */
    void fetch(OffsetFetchMessages.Request request, Exchange<OffsetFetchMessages.Response> exchange) {
        Map<String, Group> distinct = new LinkedHashMap<>();
        request.groups().forEach(group -> distinct.putIfAbsent(group.groupId(), group));
        RequestedTopics requested = usesIds(exchange)
                ? RequestedTopics.byId(
                        metadata,
                        exchange.caller(),
                        distinct.values().stream()
                                .flatMap(OffsetFetches::entries)
                                .map(OffsetFetchMessages.Topic::topicId))
                : RequestedTopics.BY_NAME;
        Calls.each(
                exchange,
                List.copyOf(distinct.values()),
                (group, done) ->
                        groups.call(exchange.caller(), fetchOffsets(group, requested, request.requireStable()), done),
                (group, response) -> response instanceof Response.Fetched fetched
                        ? fetched(
                                group,
                                group.topics() == null ? allOf(fetched, exchange) : named(group, requested),
                                fetched)
                        : notFetched(
                                group, Codes.error(OffsetFetchMessages.API, exchange, response), exchange.version()),
                OffsetFetchMessages.Response::new);
    }

    private static GroupResult notFetched(Group group, KafkaError error, int version) {
        List<TopicResult> topics = TransientErrors.ofFetchedPartitions(version, error)
                .map(ofEach -> GroupResult.failed(group, ofEach).topics())
                .orElse(List.of());
        return new GroupResult(group.groupId(), topics, error);
    }

    /**
     * Leaves out the member's id and epoch, so that a member whose session has just ended is not refused: Java's consumer would throw that
     * from poll. A refusal guards nothing, since anyone may fetch without an id. Heartbeats and commits fence the member.
     */
    private GroupEvent.FetchOffsets fetchOffsets(Group group, RequestedTopics requested, boolean requireStable) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        named(group, requested)
                .forEach((topic, indexes) ->
                        indexes.forEach(index -> topic.partition(index).ifPresent(found -> partitions.add(found))));
        return new GroupEvent.FetchOffsets(
                groups.newToken(),
                group.groupId(),
                Identity.NONE,
                -1,
                group.topics() == null ? null : partitions,
                requireStable);
    }

    private static GroupResult fetched(
            Group group, SortedMap<Topic, SortedSet<Integer>> shown, Response.Fetched fetched) {
        List<TopicResult> topics = new ArrayList<>();
        shown.forEach((topic, indexes) -> topics.add(new TopicResult(
                topic.name(),
                topic.id() == null ? Absent.TOPIC_ID : topic.id().toUuid(),
                indexes.stream().map(index -> offset(fetched, topic, index)).toList())));
        return new GroupResult(group.groupId(), topics, KafkaError.NONE);
    }

    private static PartitionResult offset(Response.Fetched fetched, Topic topic, int index) {
        TopicPartition partition = topic.partition(index).orElse(null);
        Offset found = partition == null ? null : fetched.offsets().get(partition);
        // The coordinator goes by name, which may have passed to another topic since the id was resolved.
        if (found != null && (topic.id() == null || topic.id().equals(found.topicId()))) {
            return new PartitionResult(index, found.offset(), found.leaderEpoch(), found.metadata(), KafkaError.NONE);
        }
        KafkaError error = topic.error();
        if (partition != null && fetched.refused().contains(partition)) {
            error = KafkaError.TOPIC_AUTHORIZATION_FAILED;
        } else if (partition != null && fetched.unstable().contains(partition)) {
            error = KafkaError.UNSTABLE_OFFSET_COMMIT;
        }
        return new PartitionResult(index, -1, -1, "", error);
    }

    private static SortedMap<Topic, SortedSet<Integer>> named(Group group, RequestedTopics requested) {
        SortedMap<Topic, SortedSet<Integer>> byTopic = new TreeMap<>(ORDER);
        entries(group)
                .forEach(entry -> indexes(byTopic, requested.get(entry.name(), entry.topicId()))
                        .addAll(entry.partitionIndexes()));
        return byTopic;
    }

    /** With ids, an unstable partition is left out if its topic no longer exists. */
    private SortedMap<Topic, SortedSet<Integer>> allOf(Response.Fetched fetched, Exchange<?> exchange) {
        boolean usesIds = usesIds(exchange);
        Map<String, TopicId> currentIds = new HashMap<>();
        if (usesIds && !fetched.unstable().isEmpty()) {
            var names = new TopicSelection.ByName(
                    fetched.unstable().stream().map(TopicPartition::topic).toList());
            metadata.lookUp(exchange.caller(), names).topics().stream()
                    .flatMap(topic -> Stream.ofNullable(topic.state()))
                    .forEach(topic -> currentIds.put(topic.name(), topic.id()));
        }
        SortedMap<Topic, SortedSet<Integer>> byTopic = new TreeMap<>(ORDER);
        Stream.concat(fetched.offsets().keySet().stream(), fetched.unstable().stream())
                .forEach(partition -> {
                    Offset offset = fetched.offsets().get(partition);
                    TopicId id = usesIds && offset != null ? offset.topicId() : currentIds.get(partition.topic());
                    if (!usesIds || id != null) {
                        indexes(byTopic, new Topic(partition.topic(), id, KafkaError.NONE))
                                .add(partition.partition());
                    }
                });
        return byTopic;
    }

    private static SortedSet<Integer> indexes(SortedMap<Topic, SortedSet<Integer>> byTopic, Topic topic) {
        return byTopic.computeIfAbsent(topic, _ -> new TreeSet<>());
    }

    private static Stream<OffsetFetchMessages.Topic> entries(Group group) {
        return Stream.ofNullable(group.topics()).flatMap(List::stream);
    }

    private static boolean usesIds(Exchange<?> exchange) {
        return exchange.version() >= OffsetFetchMessages.FIRST_VERSION_WITH_IDS;
    }
}
