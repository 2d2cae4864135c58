package io.tidemark.system.threebrokers;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Acks;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls to one broker that go nowhere else, whatever it answers. */
final class DirectCalls implements AutoCloseable {
    /** The answer to a produce that was done. */
    static final String DONE = "NONE";

    private static final int WAIT_MS = 2_000;
    private static final int BATCH_BYTES = 10_000;

    private final GrpcTransport transport = new GrpcTransport(GrpcTransport.Settings.DEFAULT);
    private final BrokerConnection broker;
    private final FetchLane fetches;

    DirectCalls(Endpoint broker) {
        this.broker = transport.connect(broker);
        this.fetches = this.broker.openFetches();
    }

    /** Answers the error's name: of the partition, or of the call. */
    String produce(TopicPartition partition, Acks acks, String value) throws Exception {
        RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, BATCH_BYTES, BATCH_BYTES);
        batch.tryAppend(1, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
        CompletableFuture<Reply<List<Wire.ProduceResult>>> reply = new CompletableFuture<>();
        broker.produce(
                new Wire.ProduceCall(
                        acks, WAIT_MS, List.of(new Wire.ProducePart(partition, -1, batch.build(ProducerStamp.NONE)))),
                reply::complete);
        Reply<List<Wire.ProduceResult>> told = reply.get(2 * WAIT_MS, TimeUnit.MILLISECONDS);
        return told instanceof Reply.Failure<List<Wire.ProduceResult>> failure
                ? failure.error().name()
                : told.orNull().get(0).error().name();
    }

    /** Returns the size of the batches from the partition's start; 0 after an error. */
    int fetch(TopicPartition partition) throws Exception {
        return fetch(partition, 0, -1, 0)
                .map(result -> result.batches().remaining())
                .orElse(0);
    }

    /**
     * Returns the partition's result; empty if the whole call has failed.
     *
     * @param lastEpoch of the record before the offset, or -1
     */
    Optional<Wire.FetchResult> fetch(TopicPartition partition, long offset, int lastEpoch, int maxWaitMs)
            throws Exception {
        CompletableFuture<Reply<List<Wire.FetchResult>>> reply = new CompletableFuture<>();
        Wire.FetchPart part = new Wire.FetchPart(partition, -1, offset, lastEpoch, BATCH_BYTES);
        fetches.fetch(new Wire.FetchCall(maxWaitMs, 1, BATCH_BYTES, List.of(part)), reply::complete);
        return Optional.ofNullable(reply.get(maxWaitMs + 2 * WAIT_MS, TimeUnit.MILLISECONDS)
                        .orNull())
                .map(List::getFirst);
    }

    @Override
    public void close() {
        broker.close();
        transport.close();
    }
}
