package io.tidemark.client.net;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.client.net.internal.Movement;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWireMapper;
import io.tidemark.mapping.BatchesMarshaller;
import io.tidemark.mapping.Received;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.InitProducerIdRequest;
import io.tidemark.wire.v1.InitProducerIdResponse;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.ListOffsetsResponse;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import io.tidemark.wire.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One broker over gRPC. */
final class GrpcBrokerConnection implements BrokerConnection {
    /**
     * Short, so that a frozen broker cannot use up the caller's time: metadata is served from memory, and any broker
     * has it.
     */
    private static final long METADATA_TIMEOUT_MS = 3_000;

    /** A channel counts as congested for this long after a slow message has moved on it. */
    private static final long CONGESTED_NS = TimeUnit.SECONDS.toNanos(10);

    private static final MethodDescriptor<FetchRequest, Received<FetchResponse>> FETCH =
            FetchServiceGrpc.getFetchMethod().toBuilder(
                            FetchServiceGrpc.getFetchMethod().getRequestMarshaller(),
                            new BatchesMarshaller<>(
                                            FetchResponse.parser(),
                                            FetchResponse.RESULTS_FIELD_NUMBER,
                                            FetchPartitionResult.BATCHES_FIELD_NUMBER)
                                    .withoutReuse())
                    .build();

    private final ManagedChannel channel;
    private final ManagedChannel bypass;
    private final Endpoint broker;
    private final long timeoutMs;
    private final Movement movement;

    /** Many small requests queue on a thin link too, although none of them is slow by itself. */
    private final Movement produceQueue;

    private final CallStream<ProduceRequest, ProduceResponse> produces;
    private final Set<Lane> lanes = ConcurrentHashMap.newKeySet();

    /**
     * @param bypass for small calls while the channel is congested; may be the channel itself
     * @param movement of slow messages on the channel
     */
    GrpcBrokerConnection(
            ManagedChannel channel,
            ManagedChannel bypass,
            Endpoint broker,
            Duration callTimeout,
            Movement movement,
            Clock clock) {
        this.movement = movement;
        this.produceQueue = new Movement(clock);
        this.channel = channel;
        this.bypass = bypass;
        this.broker = broker;
        this.timeoutMs = callTimeout.toMillis();
        this.produces = new CallStream<>(
                broker,
                CallStream.Large.REQUESTS,
                ProduceServiceGrpc.newStub(channel)::produce,
                ProduceResponse::getCorrelationId,
                produceQueue::note);
    }

    @Override
    public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
        produces.call(
                correlation -> WireMapper.produce(correlation, call),
                reply -> answer.accept(map(
                        reply,
                        response -> response.getResultsList().stream()
                                .map(result -> WireMapper.produced(result, response.getThrottleMs()))
                                .toList())));
    }

    @Override
    public long producesIdleNs() {
        return Math.min(movement.idleNs(), produceQueue.idleNs());
    }

    @Override
    public long idleNs() {
        return movement.idleNs();
    }

    @Override
    public FetchLane openFetches() {
        Lane lane = new Lane();
        lanes.add(lane);
        return lane;
    }

    @Override
    public QueueLane openQueue() {
        return new Exchanges();
    }

    @Override
    public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
        MetadataServiceGrpc.newStub(forSmallCall())
                .withDeadlineAfter(Math.min(timeoutMs, METADATA_TIMEOUT_MS), TimeUnit.MILLISECONDS)
                .metadata(
                        WireMapper.metadata(call),
                        new Once<MetadataResponse, Metadata>(answer, r -> Reply.of(WireMapper.metadata(r))));
    }

    @Override
    public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
        ProduceServiceGrpc.newStub(channel)
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .initProducerId(
                        InitProducerIdRequest.getDefaultInstance(),
                        new Once<InitProducerIdResponse, Wire.ProducerIdentity>(
                                answer,
                                r -> checked(
                                        r.getError(),
                                        r.getErrorMessage(),
                                        new Wire.ProducerIdentity(r.getProducerId(), (short) r.getProducerEpoch()))));
    }

    @Override
    public Cancellable listOffsets(List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
        ClientCall<ListOffsetsRequest, ListOffsetsResponse> call = forSmallCall()
                .newCall(
                        FetchServiceGrpc.getListOffsetsMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS));
        ClientCalls.asyncUnaryCall(
                call,
                WireMapper.offsets(queries),
                new Once<ListOffsetsResponse, List<Wire.OffsetResult>>(
                        answer,
                        r -> Reply.of(r.getResultsList().stream()
                                .map(each -> new Wire.OffsetResult(
                                        new TopicPartition(each.getTopic(), each.getPartition()),
                                        WireMapper.error(each.getError()),
                                        each.getErrorMessage(),
                                        each.getOffset()))
                                .toList())));
        return () -> call.cancel("the offset lookup was cancelled", null);
    }

    @Override
    public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        ClientCalls.asyncUnaryCall(
                forSmallCall()
                        .newCall(
                                request.method(),
                                CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)),
                request.message(),
                new Once<A, T>(answer, response -> request.reply(response, broker.toString())));
    }

    @Override
    public void reconnect() {
        channel.resetConnectBackoff();
        bypass.resetConnectBackoff();
    }

    @Override
    public void close() {
        produces.close();
        List.copyOf(lanes).forEach(Lane::close);
        channel.shutdownNow();
        bypass.shutdownNow();
    }

    /** On a thin link, the response to a heartbeat would wait behind megabytes of records, and its member would lose its partitions. */
    private ManagedChannel forSmallCall() {
        return movement.idleNs() < CONGESTED_NS ? bypass : channel;
    }

    /** Converts a response into a reply. An error message names the broker that reported it. */
    private <T> Reply<T> checked(io.tidemark.wire.v1.ErrorCode code, String message, T value) {
        ErrorCode error = WireMapper.error(code);
        return error == ErrorCode.NONE
                ? Reply.of(value)
                : Reply.failed(error, message + " (reported by broker " + broker + ")");
    }

    /**
     * Reconnects after an authentication failure: a broker authenticates a connection once, so a renewed certificate
     * needs a new one.
     */
    private <T> Reply<T> failed(ErrorCode error, String message) {
        if (error == ErrorCode.AUTHENTICATION_FAILED) {
            Stream.of(channel, bypass)
                    .distinct()
                    .filter(each -> each.getState(false) == ConnectivityState.READY)
                    .forEach(ManagedChannel::enterIdle);
        }
        return Reply.failed(error, message);
    }

    private <A, B> Reply<B> map(Reply<A> reply, Function<A, B> mapping) {
        if (reply instanceof Reply.Value<A> answered) {
            return Reply.of(mapping.apply(answered.value()));
        }
        Reply.Failure<A> failure = (Reply.Failure<A>) reply;
        return failed(failure.error(), failure.message());
    }

    /** One stream of fetches. */
    private final class Lane implements FetchLane {
        private final CallStream<FetchRequest, Received<FetchResponse>> fetches = new CallStream<>(
                broker,
                CallStream.Large.RESPONSES,
                responses -> ClientCalls.asyncBidiStreamingCall(channel.newCall(FETCH, CallOptions.DEFAULT), responses),
                response -> response.message().getCorrelationId(),
                () -> {});

        @Override
        public void fetch(Wire.FetchCall call, Consumer<Reply<List<Wire.FetchResult>>> answer) {
            fetches.call(
                    correlation -> WireMapper.fetch(correlation, call),
                    reply -> answer.accept(map(reply, WireMapper::fetched)));
        }

        @Override
        public long idleNs() {
            return movement.idleNs();
        }

        @Override
        public void close() {
            lanes.remove(this);
            fetches.close();
        }
    }

    /** One stream of a queue's member. It ends with the channel. */
    private final class Exchanges implements QueueLane {
        private final CallStream<QueueRequest, QueueResponse> stream = new CallStream<>(
                broker,
                CallStream.Large.RESPONSES,
                QueueServiceGrpc.newStub(channel)::queueExchange,
                QueueResponse::getCorrelationId,
                () -> {});

        @Override
        public void exchange(QueueWire.Call call, Consumer<Reply<QueueWire.Result>> callback) {
            stream.call(correlation -> QueueWireMapper.request(correlation, call), reply -> {
                if (reply instanceof Reply.Value<QueueResponse> response) {
                    callback.accept(QueueWireMapper.reply(response.value()));
                } else if (reply instanceof Reply.Failure<QueueResponse> failure) {
                    callback.accept(failed(failure.error(), failure.message()));
                }
            });
        }

        @Override
        public void endWait() {
            stream.call(QueueWireMapper::endWait, reply -> {});
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    /** Turns the observer of a unary call into one callback. */
    private final class Once<R, T> implements StreamObserver<R> {
        private final Consumer<Reply<T>> answer;
        private final Function<R, Reply<T>> mapping;
        private @Nullable R response;

        Once(Consumer<Reply<T>> answer, Function<R, Reply<T>> mapping) {
            this.answer = answer;
            this.mapping = mapping;
        }

        @Override
        public void onNext(R value) {
            response = value;
        }

        @Override
        public void onError(Throwable failure) {
            answer.accept(
                    failed(StatusMapper.error(failure), "broker " + broker + ": " + StatusMapper.message(failure)));
        }

        @Override
        public void onCompleted() {
            R received = response;
            answer.accept(
                    received == null
                            ? Reply.failed(ErrorCode.UNKNOWN_SERVER_ERROR, "broker " + broker + " sent no response")
                            : mapping.apply(received));
        }
    }
}
