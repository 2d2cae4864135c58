package io.tidemark.server.kafka.txn;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AddOffsetsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages.Topic;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages.TopicResult;
import io.tidemark.kafka.wire.messages.EndTxnMessages;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.TxnProtocol;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Serves AddPartitionsToTxn, AddOffsetsToTxn and EndTxn. Only producers of version 1 send the first two. */
final class TxnSteps {
    private static final int FIRST_END_OF_V2 = 5;
    private static final Set<ErrorCode> OF_ONE_PARTITION =
            EnumSet.of(ErrorCode.AUTHORIZATION_FAILED, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.INVALID_TOPIC);

    private static final Duration GROUP_WAIT = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final BrokerApi api;
    private final Scheduler scheduler;
    private final Clock clock;

    TxnSteps(BrokerApi api, Scheduler scheduler, Clock clock) {
        this.api = api;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** Adds all partitions or none. */
    void addPartitions(
            AddPartitionsToTxnMessages.Request request, Exchange<AddPartitionsToTxnMessages.Response> exchange) {
        List<Topic> topics = request.v3AndBelowTopics();
        Consumer<TxnResponse> respond = response -> TxnResults.respond(
                exchange,
                response,
                new AddPartitionsToTxnMessages.Response(added(topics, TxnResults.error(response), exchange)));
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        for (Topic topic : topics) {
            for (int index : topic.partitions()) {
                if (topic.name().isEmpty() || index < 0) {
                    respond.accept(new TxnResponse.Failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no such partition"));
                    return;
                }
                partitions.add(new TopicPartition(topic.name(), index));
            }
        }
        var producer =
                new ProducerIdAndEpoch(request.v3AndBelowProducerId(), (short) request.v3AndBelowProducerEpoch());
        var add = new TxnRequest.Add(request.v3AndBelowTransactionalId(), producer, partitions, TxnProtocol.V1);
        api.transactions().call(exchange.caller(), add, respond);
    }

    /** Clients report which partitions caused a refusal. If the ACLs or topics have changed since, all get the error. */
    private List<TopicResult> added(List<Topic> topics, ErrorCode error, Exchange<?> exchange) {
        if (OF_ONE_PARTITION.contains(error)) {
            List<TopicResult> causes = results(topics, topic -> refusals(exchange.caller(), topic));
            if (causes.stream()
                    .flatMap(topic -> topic.resultsByPartition().stream())
                    .anyMatch(each -> each.partitionErrorCode() != KafkaError.OPERATION_NOT_ATTEMPTED)) {
                return causes;
            }
        }
        KafkaError ofAll = TxnErrors.ofAddOrEnd(error, exchange.version());
        return results(topics, topic -> index -> ofAll);
    }

    private IntFunction<KafkaError> refusals(Caller caller, String topic) {
        if (topic.isEmpty()) {
            return index -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (!caller.may(Access.toTopic(Access.Operation.WRITE, topic))) {
            return index -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
        } else if (TopicNames.isInternal(topic)) {
            return index -> KafkaError.INVALID_TOPIC_EXCEPTION;
        }
        TopicState state = api.metadata()
                .lookUp(caller, new TopicSelection.ByName(List.of(topic)))
                .topics()
                .getFirst()
                .state();
        return index -> state != null && state.partitions().containsKey(index)
                ? KafkaError.OPERATION_NOT_ATTEMPTED
                : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static List<TopicResult> results(List<Topic> topics, Function<String, IntFunction<KafkaError>> errors) {
        return topics.stream()
                .map(topic -> {
                    IntFunction<KafkaError> error = errors.apply(topic.name());
                    return new TopicResult(
                            topic.name(),
                            topic.partitions().stream()
                                    .map(index -> new PartitionResult(index, error.apply(index)))
                                    .toList());
                })
                .toList();
    }

    void addOffsets(AddOffsetsToTxnMessages.Request request, Exchange<AddOffsetsToTxnMessages.Response> exchange) {
        addOffsets(request, exchange, clock.monotonicNs() + GROUP_WAIT.toNanos());
    }

    /** Waits while the offsets topic is being created or elects a leader, because kafkajs does not retry. Nothing is written until then. */
    private void addOffsets(
            AddOffsetsToTxnMessages.Request request,
            Exchange<AddOffsetsToTxnMessages.Response> exchange,
            long deadlineNs) {
        if (!exchange.isWanted()) {
            return;
        }
        var producer = new ProducerIdAndEpoch(request.producerId(), (short) request.producerEpoch());
        api.transactions()
                .addGroup(exchange.caller(), request.transactionalId(), producer, request.groupId(), response -> {
                    KafkaError error = TxnErrors.ofAddOffsets(TxnResults.error(response), exchange.version());
                    if (error == KafkaError.COORDINATOR_LOAD_IN_PROGRESS
                            && clock.monotonicNs() - deadlineNs < 0
                            && !exchange.isStopping()) {
                        scheduler.schedule(RETRY_PAUSE, () -> addOffsets(request, exchange, deadlineNs));
                    } else {
                        TxnResults.respond(exchange, response, new AddOffsetsToTxnMessages.Response(error));
                    }
                });
    }

    void end(EndTxnMessages.Request request, Exchange<EndTxnMessages.Response> exchange) {
        var end = new TxnRequest.End(
                request.transactionalId(),
                new ProducerIdAndEpoch(request.producerId(), (short) request.producerEpoch()),
                request.committed(),
                exchange.version() >= FIRST_END_OF_V2 ? TxnProtocol.V2 : TxnProtocol.V1);
        api.transactions().call(exchange.caller(), end, response -> {
            ProducerIdAndEpoch next = TxnResults.granted(response);
            KafkaError error = TxnErrors.ofEnd(response, exchange.version());
            TxnResults.respond(exchange, response, new EndTxnMessages.Response(error, next.id(), next.epoch()));
        });
    }
}
