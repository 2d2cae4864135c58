package io.tidemark.sim.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.server.grpc.control.AdminMethods;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.quota.ClientConnection;
import io.tidemark.sim.quota.SimQuotas;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A broker's client listener in the simulator: turns messages into calls of the broker's request layer, and results into responses.
 * Runs in the process that is on the host when a request arrives. Batches are copied on their way in and out, as by a
 * real wire: a leader writes offsets into what it is given, and a request may arrive twice.
 */
final class SimClientListener {
    private static final Duration CONTROLLER_TIMEOUT = Duration.ofMillis(1_500);

    private final SimHost host;
    private final SortedMap<Integer, SimHost> hosts;
    private final SimNetwork network;
    private final AnswerObserver answers;
    private final Racks racks;
    private final SimQuotas quotas;

    SimClientListener(SimHost host, ClientSite site) {
        this.host = host;
        this.hosts = site.hosts();
        this.network = site.network();
        this.answers = site.answers();
        this.racks = site.racks();
        this.quotas = site.quotas();
    }

    ClientConnection connect(ProcessThreads client) {
        return new ClientConnection(quotas, client, host);
    }

    void produce(
            ClientConnection connection, Wire.ProduceCall call, Consumer<@Nullable List<Wire.ProduceResult>> answer) {
        List<Produce.Part> parts = call.parts().stream()
                .map(part -> new Produce.Part(
                        part.partition(),
                        part.leaderEpoch(),
                        copy(part.batches()),
                        topicId(part.topicId()),
                        part.neverWritten()))
                .toList();
        Produce.Transaction transaction = call.transactionalId().isEmpty()
                ? null
                : new Produce.Transaction(call.transactionalId(), TxnProtocol.V2);
        Map<TopicPartition, PartitionState> atArrival = parts.size() > 1 ? statesOf(parts) : Collections.emptyMap();
        connection.produce(
                new Produce.Request(call.acks(), call.timeoutMs(), parts, Produce.Origin.NATIVE, transaction),
                (results, throttleMs) -> {
                    observe(call, results, atArrival);
                    answer.accept(results.stream()
                            .map(result -> toWire(result, throttleMs))
                            .toList());
                });
    }

    private Map<TopicPartition, PartitionState> statesOf(List<Produce.Part> parts) {
        Map<TopicPartition, PartitionState> states = new LinkedHashMap<>();
        for (Produce.Part part : parts) {
            Optional.ofNullable(host.process())
                    .flatMap(process -> process.replication().replicas().find(part.partition()))
                    .flatMap(Partition::state)
                    .ifPresent(state -> states.put(part.partition(), state));
        }
        return states;
    }

    private void observe(
            Wire.ProduceCall call, List<Produce.Result> results, Map<TopicPartition, PartitionState> atArrival) {
        if (call.acks() != Acks.ALL) {
            return;
        }
        for (Produce.Result result : results) {
            if (result.error() == ErrorCode.NONE) {
                call.parts().stream()
                        .filter(part -> part.partition().equals(result.partition()))
                        .forEach(part -> observe(part, result.baseOffset(), atArrival.get(part.partition())));
            }
        }
    }

    private void observe(Wire.ProducePart part, long baseOffset, @Nullable PartitionState atArrival) {
        long offset = baseOffset;
        for (RecordBatch batch : RecordBatches.of(part.batches().duplicate())) {
            for (LogRecord record : batch.records()) {
                ByteBuffer value = Objects.requireNonNull(record.value(), "clients send no tombstones");
                answers.acknowledging(
                        host.id(),
                        part.partition(),
                        offset,
                        StandardCharsets.UTF_8.decode(value.duplicate()).toString(),
                        atArrival);
                offset++;
            }
        }
    }

    private static Wire.ProduceResult toWire(Produce.Result result, int throttleMs) {
        return new Wire.ProduceResult(
                result.partition(),
                result.error(),
                result.message(),
                result.baseOffset(),
                result.leader(),
                result.leaderEpoch(),
                throttleMs);
    }

    void fetch(ClientConnection connection, Wire.FetchCall call, Consumer<@Nullable List<Wire.FetchResult>> answer) {
        List<ConsumerFetch.Entry> entries = call.parts().stream()
                .map(part -> new ConsumerFetch.Entry(
                                part.partition(),
                                part.leaderEpoch(),
                                part.fetchOffset(),
                                part.lastFetchedEpoch(),
                                part.maxBytes(),
                                topicId(part.topicId()))
                        .inRack(call.rack(), !part.noRedirect()))
                .toList();
        Consumer<@Nullable List<Wire.FetchResult>> reply =
                call.isolation() == Isolation.READ_COMMITTED ? host.afterChecks(answer) : answer;
        FetchApi api = host.running().api().fetch();
        ConsumerFetch.Request request = new ConsumerFetch.Request(
                call.maxWaitMs(),
                call.minBytes(),
                call.maxBytes(),
                entries,
                ReaderKind.NATIVE,
                api.lease(),
                call.isolation());
        connection.fetch(request, (results, throttleMs) -> {
            for (int i = 0; i < results.size(); i++) {
                racks.observer().giving(host, entries.get(i), results.get(i));
            }
            reply.accept(
                    results.stream().map(result -> toWire(result, throttleMs)).toList());
        });
    }

    private static Wire.FetchResult toWire(ConsumerFetch.Result result, int throttleMs) {
        EpochEnd diverging = result.diverging();
        return new Wire.FetchResult(
                result.partition(),
                result.error(),
                result.message(),
                result.highWatermark(),
                result.logStartOffset(),
                copy(result.batches()),
                diverging == null ? null : diverging.endOffset(),
                result.leader(),
                result.leaderEpoch(),
                result.lastStableOffset(),
                result.preferredReplica(),
                throttleMs);
    }

    private static @Nullable TopicId topicId(String field) {
        return field.isEmpty() ? null : TopicId.parse(field);
    }

    private static ByteBuffer copy(ByteBuffer batches) {
        ByteBuffer copy = ByteBuffer.allocate(batches.remaining());
        copy.put(batches.duplicate());
        return copy.flip();
    }

    Metadata metadata(Wire.MetadataCall call) {
        SimProcess process = host.running();
        return MetadataAnswers.of(
                process.metadata().view(), call, process.broker().identity().clusterId(), host.id());
    }

    void initProducerId(Consumer<@Nullable Reply<Wire.ProducerIdentity>> answer) {
        host.running()
                .broker()
                .producerIds()
                .allocate(given -> answer.accept(
                        given.error() == ErrorCode.NONE
                                ? Reply.of(new Wire.ProducerIdentity(given.producerId(), (short) 0))
                                : Reply.failed(given.error(), "could not allocate a producer id")));
    }

    void listOffsets(List<Wire.OffsetQuery> queries, Consumer<@Nullable List<Wire.OffsetResult>> answer) {
        List<OffsetQuery> asked =
                queries.stream().map(SimClientListener::fromWire).toList();
        host.running()
                .api()
                .offsets()
                .list(
                        Caller.ANONYMOUS,
                        asked,
                        () -> true,
                        found -> answer.accept(IntStream.range(0, asked.size())
                                .mapToObj(i -> toWire(asked.get(i).partition(), found.get(i)))
                                .toList()));
    }

    private static OffsetQuery fromWire(Wire.OffsetQuery query) {
        OffsetQuery.Position position = switch (query.position().kind()) {
            case EARLIEST -> OffsetQuery.Position.EARLIEST;
            case LATEST -> OffsetQuery.Position.LATEST;
            case TIME -> OffsetQuery.Position.TIMESTAMP;
        };
        return new OffsetQuery(
                query.partition(),
                topicId(query.topicId()),
                query.leaderEpoch(),
                position,
                query.position().timestampMs());
    }

    private static Wire.OffsetResult toWire(TopicPartition partition, OffsetLookup lookup) {
        if (lookup instanceof OffsetLookup.Found found) {
            return new Wire.OffsetResult(partition, ErrorCode.NONE, "", found.offset());
        }
        return new Wire.OffsetResult(partition, ((OffsetLookup.Refused) lookup).error(), "", -1);
    }

    /** Passes an operator's call on to whom this broker takes for the controller; no other admin call is served here. */
    <Q, A extends Message> void admin(MethodDescriptor<Q, A> method, Q request, Consumer<@Nullable A> answer) {
        ControllerCall<Q, A> call = AdminMethods.controllerCall(method)
                .orElseThrow(() -> new IllegalArgumentException(method.getFullMethodName() + " is not simulated"));
        LongFunction<ClusterEvent.Request> event = call.event()
                .read(
                        request,
                        new ControllerCall.Context(
                                threads().clock().wallMs(), threads().randomness()));
        SimHost office = hosts.get(host.running().metadata().view().controllerId());
        if (office == null) {
            answer.accept(AdminMapper.refusal(method, ErrorCode.NOT_CONTROLLER, "no controller is known"));
            return;
        }
        network.<Answer>call(
                new SimNetwork.Route(MessageKind.ADMIN, threads(), office, CONTROLLER_TIMEOUT),
                reply -> office.running().ask(event, reply),
                decided ->
                        answer.accept(decided == null ? null : call.response().apply(decided)));
    }

    private ProcessThreads threads() {
        return Objects.requireNonNull(host.threads(), "served by a process that runs");
    }
}
