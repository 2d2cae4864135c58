package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages.Partition;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages.Topic;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages.TopicResult;
import io.tidemark.kafka.wire.messages.DeleteShareGroupOffsetsMessages;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.RequestedTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Serves AlterShareGroupOffsets and DeleteShareGroupOffsets. */
final class ShareOffsetChanges {
    private final GroupApi groups;
    private final MetadataApi metadata;

    ShareOffsetChanges(GroupApi groups, MetadataApi metadata) {
        this.groups = groups;
        this.metadata = metadata;
    }

    void alter(
            AlterShareGroupOffsetsMessages.Request request,
            Exchange<AlterShareGroupOffsetsMessages.Response> exchange) {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        for (Topic topic : request.topics()) {
            for (Partition each : topic.partitions()) {
                partition(topic, each).ifPresent(partition -> offsets.put(partition, each.startOffset()));
            }
        }
        Calls.one(
                groups,
                exchange,
                new ShareRequest.Seek(groups.newToken(), request.groupId(), offsets),
                response -> new AlterShareGroupOffsetsMessages.Response(
                        Codes.error(AlterShareGroupOffsetsMessages.API, exchange, response),
                        Codes.message(response),
                        response instanceof Response.PartitionResults results
                                ? request.topics().stream()
                                        .map(topic -> altered(exchange.caller(), topic, results))
                                        .toList()
                                : List.of()));
    }

    private TopicResult altered(Caller caller, Topic topic, Response.PartitionResults results) {
        List<PartitionResult> partitions = new ArrayList<>();
        for (Partition each : topic.partitions()) {
            GroupError error = partition(topic, each)
                    .map(partition -> results.errors().get(partition))
                    .orElse(GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            partitions.add(new PartitionResult(each.partitionIndex(), Codes.error(error), message(error)));
        }
        return new TopicResult(topic.topicName(), idOf(caller, topic.topicName()), partitions);
    }

    private static Optional<TopicPartition> partition(Topic topic, Partition partition) {
        return RequestedTopics.BY_NAME.get(topic.topicName(), Absent.TOPIC_ID).partition(partition.partitionIndex());
    }

    void delete(
            DeleteShareGroupOffsetsMessages.Request request,
            Exchange<DeleteShareGroupOffsetsMessages.Response> exchange) {
        SortedSet<String> topics = new TreeSet<>();
        request.topics().forEach(topic -> topics.add(topic.topicName()));
        Calls.one(
                groups,
                exchange,
                new ShareRequest.DeleteStates(groups.newToken(), request.groupId(), topics),
                response -> {
                    List<DeleteShareGroupOffsetsMessages.TopicResult> deleted = new ArrayList<>();
                    if (response instanceof ShareResponse.TopicResults results) {
                        results.errors()
                                .forEach((topic, error) -> deleted.add(new DeleteShareGroupOffsetsMessages.TopicResult(
                                        topic,
                                        error == GroupError.NONE ? idOf(exchange.caller(), topic) : Absent.TOPIC_ID,
                                        Codes.error(error),
                                        message(error))));
                    }
                    return new DeleteShareGroupOffsetsMessages.Response(
                            Codes.error(DeleteShareGroupOffsetsMessages.API, exchange, response),
                            Codes.message(response),
                            deleted);
                });
    }

    /** Null where the client's own text for the code is clear. */
    private static @Nullable String message(GroupError error) {
        return error == GroupError.INVALID_REQUEST ? "an offset must not be negative" : null;
    }

    private UUID idOf(Caller caller, String topic) {
        TopicId id = metadata.lookUp(caller, new TopicSelection.ByName(List.of(topic)))
                .topics()
                .getFirst()
                .id();
        return id == null ? Absent.TOPIC_ID : id.toUuid();
    }
}
