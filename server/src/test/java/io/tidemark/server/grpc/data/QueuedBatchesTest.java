package io.tidemark.server.grpc.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.BatchesResponse;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.FakeCall;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A response that waits for its transport keeps the memory that the handler has read into. */
final class QueuedBatchesTest {
    private final ReadBufferPool pool = new ReadBufferPool(1 << 20);
    private final StreamContext context = new StreamContext(
            new OpenStreams(),
            InFlightBytes.unlimited(),
            new RequestMeters(new SimpleMeterRegistry(), new ManualClock()));

    /** As the fetch handler does. */
    private static Cancellable lend(ReadLease lease, Runnable respond) {
        lease.reserve(1, 0);
        respond.run();
        lease.release();
        return () -> {};
    }

    private void assertHeldUntilSent(FakeCall<?> call) {
        assertThat(pool.leasedBytes()).isPositive();
        call.becomeReady();
        assertThat(call.sent).hasSize(1);
        assertThat(pool.leasedBytes()).isZero();
    }

    @Test
    void shouldHoldThoseOfAConsumer() {
        FakeCall<BatchesResponse> call = new FakeCall<>();
        call.ready = false;
        ConsumerFetch.Result result = new ConsumerFetch.Result(
                new TopicPartition("t", 0), ErrorCode.NONE, "", 0, 0, ByteBuffer.allocate(0), null, -1, -1);
        FetchApi api =
                new FetchApi((request, done) -> lend(request.lease(), () -> done.accept(List.of(result))), 1, pool);

        CallerContext.with(Caller.ANONYMOUS)
                .run(() -> new FetchService(api, null, context)
                        .fetch(call)
                        .onNext(FetchRequest.newBuilder()
                                .addPartitions(FetchPartition.newBuilder().setTopic("t"))
                                .build()));

        assertHeldUntilSent(call);
    }

    @Test
    void shouldHoldThoseOfAFollower() {
        FakeCall<BatchesResponse> call = new FakeCall<>();
        call.ready = false;
        ReplicaFetch.Answer answer = new ReplicaFetch.Answer(ErrorCode.NONE, 1, List.of());

        new ReplicaFetchService((request, done) -> lend(request.lease(), () -> done.accept(answer)), pool, context)
                .replicaFetch(call)
                .onNext(ReplicaFetchRequest.getDefaultInstance());

        assertHeldUntilSent(call);
    }
}
