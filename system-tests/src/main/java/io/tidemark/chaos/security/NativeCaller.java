package io.tidemark.chaos.security;

import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.Attempt.Result;
import io.tidemark.client.net.AdminRequests;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.Access;
import io.tidemark.model.Acks;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TlsFiles;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Single calls over gRPC at one broker. A whole client would give up at the metadata, and never send them. Blocks. */
final class NativeCaller implements AutoCloseable {
    private static final int MAX_BYTES = 1 << 10;

    private final GrpcTransport transport;
    private final BrokerConnection connection;

    NativeCaller(Endpoint broker, TlsFiles tls) {
        transport = new GrpcTransport(GrpcTransport.Settings.DEFAULT, Optional.of(TlsContext.ofClient(tls)));
        connection = transport.connect(broker);
    }

    Result write(int partitions, ByteBuffer batch) {
        List<Wire.ProducePart> parts = guarded(partitions)
                .map(partition -> new Wire.ProducePart(partition, -1, batch.duplicate()))
                .toList();
        return NativeCaller.<List<Wire.ProduceResult>>ask(
                answer -> connection.produce(new Wire.ProduceCall(Acks.LEADER, Outsiders.TIMEOUT_MS, parts), answer),
                results -> results.stream().map(Wire.ProduceResult::error).toList());
    }

    Result read(int partitions) {
        List<Wire.FetchPart> parts = guarded(partitions)
                .map(partition -> new Wire.FetchPart(partition, -1, 0, -1, MAX_BYTES))
                .toList();
        try (FetchLane lane = connection.openFetches()) {
            return NativeCaller.<List<Wire.FetchResult>>ask(
                    answer -> lane.fetch(new Wire.FetchCall(0, 0, MAX_BYTES, parts), answer),
                    results -> results.stream().map(Wire.FetchResult::error).toList());
        }
    }

    /** The entry is of no account, so that a success changes no other attempt. */
    Result grant() {
        Acl acl = new Acl(Acl.Permission.ALLOW, "nobody", Access.toTopic(Access.Operation.READ, Attempt.TOPIC));
        return NativeCaller.<AclChange>ask(
                answer -> connection.admin(
                        AdminRequests.alterAcls(new AclChange(List.of(acl), List.of()), Wire.Effect.APPLIED), answer),
                changed -> List.of(ErrorCode.NONE));
    }

    /** Any right is enough for this call. */
    Result describe() {
        return NativeCaller.<Metadata>ask(
                answer -> connection.metadata(new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.ALL), answer),
                view -> List.of(ErrorCode.NONE));
    }

    @Override
    public void close() {
        connection.close();
        transport.close();
    }

    private static Stream<TopicPartition> guarded(int partitions) {
        return IntStream.range(0, partitions).mapToObj(number -> new TopicPartition(Attempt.TOPIC, number));
    }

    private static <T> Result ask(Consumer<Consumer<Reply<T>>> call, Function<T, List<ErrorCode>> errors) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        call.accept(reply -> {
            if (reply instanceof Reply.Value<T> answered) {
                result.complete(
                        Result.of(errors.apply(answered.value()), ErrorCode.NONE, ErrorCode.AUTHORIZATION_FAILED));
            } else if (reply instanceof Reply.Failure<T> failure) {
                boolean isRefusal = failure.error() == ErrorCode.AUTHORIZATION_FAILED
                        || failure.error() == ErrorCode.AUTHENTICATION_FAILED;
                result.complete(isRefusal ? Result.REFUSED : Result.FAILED);
            }
        });
        return result.completeOnTimeout(Result.FAILED, Outsiders.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }
}
