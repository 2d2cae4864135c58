package io.tidemark.server.kafka.groups;

import io.tidemark.core.runtime.internal.Gather;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.Group;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.GroupResult;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.Response;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.Topic;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages.TopicResult;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.LagApi;
import io.tidemark.server.api.LagApi.DescribedQueue;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.lag.QueueLag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Serves DescribeShareGroupOffsets. A group, topic or partition that does not exist has no offset, and no error. */
final class ShareOffsetDescriptions {
    private static final int UNKNOWN = -1;

    private final LagApi lags;
    private final MetadataApi metadata;

    ShareOffsetDescriptions(LagApi lags, MetadataApi metadata) {
        this.lags = lags;
        this.metadata = metadata;
    }

    void describe(Request request, Exchange<Response> exchange) {
        Caller caller = exchange.caller();
        // Each group once, or a small request could ask for a response of any size.
        Map<String, Group> distinct = new LinkedHashMap<>();
        request.groups().forEach(group -> distinct.putIfAbsent(group.groupId(), group));
        List<Group> groups = List.copyOf(distinct.values());
        BiConsumer<Group, Consumer<DescribedQueue>> read = (group, done) -> read(caller, group.groupId(), done);
        Gather.all(groups, read, queues -> {
            List<GroupResult> results = new ArrayList<>();
            ErrorCode outcome = ErrorCode.NONE;
            for (int i = 0; i < groups.size(); i++) {
                results.add(described(caller, groups.get(i), queues.get(i)));
                outcome = outcome == ErrorCode.NONE ? queues.get(i).error() : outcome;
            }
            exchange.respond(new Response(results), outcome);
        });
    }

    private void read(Caller caller, String group, Consumer<DescribedQueue> done) {
        try {
            lags.describeQueue(caller, group, done);
        } catch (NotAuthorizedException e) {
            done.accept(new DescribedQueue(
                    ErrorCode.AUTHORIZATION_FAILED, String.valueOf(e.getMessage()), new TreeMap<>()));
        }
    }

    private GroupResult described(Caller caller, Group group, DescribedQueue queue) {
        if (queue.error() != ErrorCode.NONE) {
            return new GroupResult(group.groupId(), List.of(), error(queue.error()), queue.message());
        }
        List<Topic> topics = Objects.requireNonNullElseGet(group.topics(), () -> topicsOf(queue));
        return new GroupResult(
                group.groupId(),
                topics.stream().map(topic -> topic(caller, topic, queue)).toList(),
                KafkaError.NONE,
                null);
    }

    private static List<Topic> topicsOf(DescribedQueue queue) {
        Map<String, Topic> topics = new LinkedHashMap<>();
        for (TopicPartition each : queue.partitions().keySet()) {
            topics.computeIfAbsent(each.topic(), name -> new Topic(name, new ArrayList<>()))
                    .partitions()
                    .add(each.partition());
        }
        return List.copyOf(topics.values());
    }

    private TopicResult topic(Caller caller, Topic asked, DescribedQueue queue) {
        String name = asked.topicName();
        ClusterMetadata.Topic topic = metadata.lookUp(caller, new TopicSelection.ByName(List.of(name)))
                .topics()
                .getFirst();
        TopicId id = topic.id();
        KafkaError error = topic.error().isDenial() ? KafkaError.TOPIC_AUTHORIZATION_FAILED : KafkaError.NONE;
        List<PartitionResult> partitions = new ArrayList<>();
        for (int index : asked.partitions()) {
            QueueLag lag = id == null || index < 0 ? null : queue.partitions().get(new TopicPartition(name, index));
            partitions.add(
                    lag != null && lag.topicId().equals(id)
                            ? new PartitionResult(index, lag.startOffset(), UNKNOWN, lag.records(), error, null)
                            : new PartitionResult(index, UNKNOWN, UNKNOWN, UNKNOWN, error, null));
        }
        return new TopicResult(name, id == null ? Absent.TOPIC_ID : id.toUuid(), partitions);
    }

    private static KafkaError error(ErrorCode error) {
        return switch (error) {
            case AUTHORIZATION_FAILED -> KafkaError.GROUP_AUTHORIZATION_FAILED;
            case FORMAT_TOO_OLD -> KafkaError.UNSUPPORTED_VERSION;
            case NOT_COORDINATOR,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    GROUP_ID_NOT_FOUND,
                    INVALID_GROUP_ID,
                    INVALID_REQUEST -> KafkaError.valueOf(error.name());
            default -> KafkaError.UNKNOWN_SERVER_ERROR;
        };
    }
}
