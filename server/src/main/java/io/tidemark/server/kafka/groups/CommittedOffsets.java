package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TransactionApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.RequestedTopics;
import io.tidemark.server.kafka.txn.TxnErrors;
import io.tidemark.server.kafka.txn.TxnResults;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves OffsetCommit, TxnOffsetCommit and OffsetDelete. */
final class CommittedOffsets {
    private static final int FIRST_TXN_COMMIT_OF_V2 = 5;

    private final GroupApi groups;
    private final TransactionApi transactions;
    private final MetadataApi metadata;

    CommittedOffsets(GroupApi groups, TransactionApi transactions, MetadataApi metadata) {
        this.metadata = metadata;
        this.groups = groups;
        this.transactions = transactions;
    }

    /** The retention time of versions 2 to 4 is ignored. */
    void commit(OffsetCommitMessages.Request request, Exchange<OffsetCommitMessages.Response> exchange) {
        RequestedTopics requested = resolve(request.topics(), exchange, OffsetCommitMessages.FIRST_VERSION_WITH_IDS);
        var commit = new GroupEvent.CommitOffsets(
                groups.newToken(),
                request.groupId(),
                new Identity(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                offsets(request.topics(), requested));
        Calls.one(
                groups,
                exchange,
                commit,
                response -> new OffsetCommitMessages.Response(results(request.topics(), requested, (topic, index) -> {
                    KafkaError error = error(OffsetCommitMessages.API, exchange, response, topic, index);
                    return error == KafkaError.GROUP_ID_NOT_FOUND && exchange.version() < 9
                            ? KafkaError.ILLEGAL_GENERATION
                            : error;
                })));
    }

    void commitInTransaction(
            TxnOffsetCommitMessages.Request request, Exchange<TxnOffsetCommitMessages.Response> exchange) {
        int version = exchange.version();
        RequestedTopics requested = resolve(request.topics(), exchange, TxnOffsetCommitMessages.FIRST_VERSION_WITH_IDS);
        Function<BiFunction<RequestedTopics.Topic, Integer, KafkaError>, TxnOffsetCommitMessages.Response> convert =
                errors -> new TxnOffsetCommitMessages.Response(results(request.topics(), requested, errors));
        transactions.commitOffsets(
                exchange.caller(),
                new Produce.Transaction(
                        request.transactionalId(), version >= FIRST_TXN_COMMIT_OF_V2 ? TxnProtocol.V2 : TxnProtocol.V1),
                new ProducerIdAndEpoch(request.producerId(), (short) request.producerEpoch()),
                new GroupEvent.CommitOffsets(
                        groups.newToken(),
                        request.groupId(),
                        new Identity(request.memberId(), request.groupInstanceId()),
                        request.generationIdOrMemberEpoch(),
                        offsets(request.topics(), requested)),
                refused -> TxnResults.respond(
                        exchange,
                        refused,
                        convert.apply((topic, index) -> TxnErrors.ofOffsetCommit(refused.error(), version))),
                response -> Calls.respond(
                        exchange,
                        response,
                        convert.apply((topic, index) -> TxnErrors.ofCommittedOffset(
                                error(TxnOffsetCommitMessages.API, exchange, response, topic, index), version))));
    }

    private RequestedTopics resolve(
            List<OffsetCommitMessages.Topic> topics, Exchange<?> exchange, int firstVersionWithIds) {
        return exchange.version() >= firstVersionWithIds
                ? RequestedTopics.byId(
                        metadata, exchange.caller(), topics.stream().map(OffsetCommitMessages.Topic::topicId))
                : RequestedTopics.BY_NAME;
    }

    /** Of a partition that is named twice, the last offset counts. */
    private static SortedMap<TopicPartition, GroupEvent.Commit> offsets(
            List<OffsetCommitMessages.Topic> topics, RequestedTopics requested) {
        SortedMap<TopicPartition, GroupEvent.Commit> offsets = new TreeMap<>();
        for (OffsetCommitMessages.Topic entry : topics) {
            RequestedTopics.Topic topic = requested.get(entry.name(), entry.topicId());
            for (OffsetCommitMessages.Partition each : entry.partitions()) {
                String note = Objects.requireNonNullElse(each.committedMetadata(), "");
                var offset =
                        new GroupEvent.Commit(each.committedOffset(), each.committedLeaderEpoch(), note, topic.id());
                topic.partition(each.partitionIndex()).ifPresent(partition -> offsets.put(partition, offset));
            }
        }
        return offsets;
    }

    private static List<OffsetCommitMessages.TopicResult> results(
            List<OffsetCommitMessages.Topic> topics,
            RequestedTopics requested,
            BiFunction<RequestedTopics.Topic, Integer, KafkaError> errors) {
        return topics.stream()
                .map(topic -> new OffsetCommitMessages.TopicResult(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions().stream()
                                .map(OffsetCommitMessages.Partition::partitionIndex)
                                .map(index -> new OffsetCommitMessages.PartitionResult(
                                        index, errors.apply(requested.get(topic.name(), topic.topicId()), index)))
                                .toList()))
                .toList();
    }

    void delete(OffsetDeleteMessages.Request request, Exchange<OffsetDeleteMessages.Response> exchange) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        for (OffsetDeleteMessages.Topic topic : request.topics()) {
            topic.partitions()
                    .forEach(each ->
                            named(topic).partition(each.partitionIndex()).ifPresent(found -> partitions.add(found)));
        }
        Calls.one(
                groups,
                exchange,
                new GroupEvent.DeleteOffsets(groups.newToken(), request.groupId(), partitions),
                response -> new OffsetDeleteMessages.Response(
                        Codes.error(OffsetDeleteMessages.API, exchange, response),
                        response instanceof Response.Failed
                                ? List.of()
                                : request.topics().stream()
                                        .map(topic -> deleted(exchange, topic, response))
                                        .toList()));
    }

    private static OffsetDeleteMessages.TopicResult deleted(
            Exchange<?> exchange, OffsetDeleteMessages.Topic topic, Response response) {
        return new OffsetDeleteMessages.TopicResult(
                topic.name(),
                topic.partitions().stream()
                        .map(each -> new OffsetDeleteMessages.PartitionResult(
                                each.partitionIndex(),
                                error(
                                        OffsetDeleteMessages.API,
                                        exchange,
                                        response,
                                        named(topic),
                                        each.partitionIndex())))
                        .toList());
    }

    private static RequestedTopics.Topic named(OffsetDeleteMessages.Topic topic) {
        return RequestedTopics.BY_NAME.get(topic.name(), Absent.TOPIC_ID);
    }

    /** An error of the whole request comes first, so that a client at the wrong coordinator looks for the right one. */
    private static KafkaError error(
            Api<?, ?> api, Exchange<?> exchange, Response response, RequestedTopics.Topic topic, int index) {
        if (!(response instanceof Response.PartitionResults results)) {
            return Codes.error(api, exchange, response);
        }
        return topic.error() != KafkaError.NONE
                ? topic.error()
                : Codes.error(topic.partition(index)
                        .map(key -> results.errors().get(key))
                        .orElse(GroupError.UNKNOWN_TOPIC_OR_PARTITION));
    }
}
