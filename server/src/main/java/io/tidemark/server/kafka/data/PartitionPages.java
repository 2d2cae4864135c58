package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Cursor;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Response;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Topic;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.TopicResult;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.AdminErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Serves DescribeTopicPartitions. It creates no topic. */
final class PartitionPages {
    /** The default of Kafka's {@code max.request.partition.size.limit}. */
    static final int MAX_PARTITIONS = 2_000;

    private static final Cursor START = new Cursor("", 0);

    private final MetadataApi metadata;

    PartitionPages(MetadataApi metadata) {
        this.metadata = metadata;
    }

    void describe(Request request, Exchange<Response> exchange) {
        Cursor from = Objects.requireNonNullElse(request.cursor(), START);
        List<String> names = request.topics().stream().map(Topic::name).toList();
        if (from.partitionIndex() < 0
                || (request.cursor() != null && !names.isEmpty() && !names.contains(from.topicName()))) {
            exchange.warn("its cursor must name one of its topics, and a partition that is not negative");
            List<TopicResult> refused = names.stream()
                    .map(name -> failed(name, KafkaError.INVALID_REQUEST))
                    .toList();
            exchange.respond(new Response(refused, null), ErrorCode.INVALID_REQUEST);
            return;
        }
        ClusterMetadata cluster = metadata.lookUp(
                exchange.caller(),
                names.isEmpty()
                        ? new TopicSelection.All()
                        : new TopicSelection.ByName(names.stream().sorted().toList()));
        page(cluster, from, Math.max(1, Math.min(MAX_PARTITIONS, request.responsePartitionLimit())), exchange);
    }

    /** The cluster's topics must be in the order of their names. */
    private static void page(ClusterMetadata cluster, Cursor from, int limit, Exchange<Response> exchange) {
        Set<Integer> online = KafkaMetadata.brokers(cluster).keySet();
        List<TopicResult> results = new ArrayList<>();
        ErrorCode outcome = ErrorCode.NONE;
        Cursor next = null;
        int room = limit;
        for (ClusterMetadata.Topic topic : cluster.topics()) {
            if (topic.name().compareTo(from.topicName()) < 0) {
                continue;
            }
            if (room == 0) {
                next = new Cursor(topic.name(), 0);
                break;
            }
            TopicState state = topic.state();
            if (state == null) {
                outcome = outcome == ErrorCode.NONE ? topic.error() : outcome;
                results.add(missing(topic, exchange.caller()));
                continue;
            }
            int first = topic.name().equals(from.topicName()) ? from.partitionIndex() : 0;
            List<PartitionResult> partitions = state.partitions().values().stream()
                    .skip(first)
                    .limit(room)
                    .map(partition -> partition(partition, online))
                    .toList();
            results.add(new TopicResult(
                    KafkaError.NONE,
                    topic.name(),
                    state.id().toUuid(),
                    KafkaMetadata.INTERNAL_TOPICS.contains(topic.name()),
                    partitions,
                    AuthorizedOperations.ofTopic(exchange.caller(), topic.name())));
            if (state.partitions().size() - first > room) {
                next = new Cursor(topic.name(), first + room);
                break;
            }
            room -= partitions.size();
        }
        exchange.respond(new Response(results, next), outcome);
    }

    /** As in Kafka, one without a leader has no error. */
    private static PartitionResult partition(PartitionState state, Set<Integer> online) {
        return new PartitionResult(
                KafkaError.NONE,
                state.partition().partition(),
                online.contains(state.leader()) ? state.leader() : -1,
                state.leaderEpoch(),
                state.replicas(),
                state.isrIds(),
                state.eligible().stream().map(Member::brokerId).toList(),
                List.of(),
                state.replicas().stream().filter(id -> !online.contains(id)).toList());
    }

    private static TopicResult missing(ClusterMetadata.Topic topic, Caller caller) {
        String name = topic.name();
        if (topic.error().isDenial()) {
            return failed(name, KafkaError.TOPIC_AUTHORIZATION_FAILED);
        }
        return new TopicResult(
                TopicNames.isLegal(name) ? AdminErrors.ofTopic(topic.error()) : KafkaError.INVALID_TOPIC_EXCEPTION,
                name,
                Absent.TOPIC_ID,
                KafkaMetadata.INTERNAL_TOPICS.contains(name),
                List.of(),
                AuthorizedOperations.ofTopic(caller, name));
    }

    private static TopicResult failed(String name, KafkaError error) {
        return new TopicResult(error, name, Absent.TOPIC_ID, false, List.of(), Absent.AUTHORIZED_OPERATIONS);
    }
}
