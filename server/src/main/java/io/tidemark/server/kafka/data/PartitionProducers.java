package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.WriteTxnMarkersMessages;
import io.tidemark.kafka.wire.messages.WriteTxnMarkersMessages.Marker;
import io.tidemark.kafka.wire.messages.WriteTxnMarkersMessages.MarkerResult;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.produce.MarkerHandler.Producers;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.Exchange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves DescribeProducers and WriteTxnMarkers, with which an operator finds and aborts a transaction that hangs in one partition. */
final class PartitionProducers {
    private final BrokerApi api;

    PartitionProducers(BrokerApi api) {
        this.api = api;
    }

    /** Each partition once, or a small request could ask for a response of any size. */
    void describe(DescribeProducersMessages.Request request, Exchange<DescribeProducersMessages.Response> exchange) {
        Map<String, Set<Integer>> asked = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> asked.computeIfAbsent(topic.name(), name -> new LinkedHashSet<>())
                        .addAll(topic.partitionIndexes()));
        List<DescribeProducersMessages.TopicResult> topics = new ArrayList<>();
        ErrorCode outcome = ErrorCode.NONE;
        for (Map.Entry<String, Set<Integer>> topic : asked.entrySet()) {
            List<PartitionResult> results = new ArrayList<>();
            for (int index : topic.getValue()) {
                // Kafka's find-hanging asks a broker about all its replicas.
                Producers found = producers(exchange.caller(), Parts.partition(topic.getKey(), index), true);
                outcome = outcome == ErrorCode.NONE ? found.error() : outcome;
                results.add(new PartitionResult(
                        index,
                        DataErrors.ofOffsets(found.error()),
                        null,
                        found.producers().stream()
                                .map(PartitionProducers::convert)
                                .toList()));
            }
            topics.add(new DescribeProducersMessages.TopicResult(topic.getKey(), results));
        }
        exchange.respond(new DescribeProducersMessages.Response(topics), outcome);
    }

    private static DescribeProducersMessages.Producer convert(ActiveProducer active) {
        return new DescribeProducersMessages.Producer(
                active.producer().id(),
                active.producer().epoch(),
                active.lastSequence(),
                active.lastTimestampMs(),
                active.coordinatorEpoch(),
                active.openTxnFirstOffset());
    }

    /** Serves only what admin clients send. Coordinators write their markers through the peer listener. */
    void writeMarkers(WriteTxnMarkersMessages.Request request, Exchange<WriteTxnMarkersMessages.Response> exchange) {
        Consumer<ErrorCode> respond = error -> exchange.respond(
                new WriteTxnMarkersMessages.Response(request.markers().stream()
                        .map(marker -> result(marker, DataErrors.ofAbort(error)))
                        .toList()),
                error);
        Marker marker = only(request.markers());
        WriteTxnMarkersMessages.Topic topic =
                marker == null || marker.transactionResult() ? null : only(marker.topics());
        Integer index = topic == null ? null : only(topic.partitionIndexes());
        if (marker == null || topic == null || index == null) {
            exchange.warn("a client may only abort one transaction in one partition");
            respond.accept(ErrorCode.INVALID_REQUEST);
        } else {
            abort(exchange.caller(), marker, Parts.partition(topic.name(), index), respond);
        }
    }

    private void abort(Caller caller, Marker marker, @Nullable TopicPartition partition, Consumer<ErrorCode> respond) {
        Producers found = producers(caller, partition, false);
        ActiveProducer open = found.producers().stream()
                .filter(each -> each.producer().id() == marker.producerId() && each.openTxnFirstOffset() >= 0)
                .findAny()
                .orElse(null);
        if (partition == null || open == null) {
            respond.accept(found.error() == ErrorCode.NONE ? ErrorCode.INVALID_TXN_STATE : found.error());
        } else if (open.producer().epoch() != marker.producerEpoch()) {
            respond.accept(ErrorCode.INVALID_PRODUCER_EPOCH);
        } else {
            api.transactions().abortOpenAt(caller, partition, open.openTxnFirstOffset(), respond);
        }
    }

    private Producers producers(Caller caller, @Nullable TopicPartition partition, boolean orFollower) {
        if (partition == null) {
            return new Producers(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, List.of());
        }
        Producers found = api.transactions().producers(caller, partition, orFollower);
        return new Producers(new Leaders(api.metadata(), caller).refine(partition, found.error()), found.producers());
    }

    private static MarkerResult result(Marker marker, KafkaError error) {
        return new MarkerResult(
                marker.producerId(),
                marker.topics().stream()
                        .map(topic -> new OffsetCommitMessages.TopicResult(
                                topic.name(),
                                Absent.TOPIC_ID,
                                topic.partitionIndexes().stream()
                                        .map(index -> new OffsetCommitMessages.PartitionResult(index, error))
                                        .toList()))
                        .toList());
    }

    private static <T> @Nullable T only(List<T> list) {
        return list.size() == 1 ? list.getFirst() : null;
    }
}
