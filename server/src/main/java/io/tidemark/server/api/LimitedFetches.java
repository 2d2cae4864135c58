package io.tidemark.server.api;

import io.tidemark.model.ErrorCode;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps fetch responses within the memory for unsent responses. They get smaller as it fills; when it is full, partitions with records are
 * THROTTLED. That is decided after the read, because a fetch may have waited for minutes.
 */
final class LimitedFetches implements FetchPort {
    /** A response takes at most this part of what is free. */
    private static final int PARTS = 4;

    private final FetchPort port;
    private final Limit responseBytes;
    private final Runnable makeRoom;

    LimitedFetches(FetchPort port, Limit responseBytes, Runnable makeRoom) {
        this.port = port;
        this.responseBytes = responseBytes;
        this.makeRoom = makeRoom;
    }

    @Override
    public Cancellable fetch(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
        long allowedBytes = Math.max(1, (responseBytes.max() - responseBytes.used()) / PARTS);
        ConsumerFetch.Request fitting = request.maxBytes() <= allowedBytes
                ? request
                : new ConsumerFetch.Request(
                        request.maxWaitMs(),
                        request.minBytes(),
                        (int) allowedBytes,
                        request.entries(),
                        request.skipEmptyBatches(),
                        request.lease(),
                        request.isolation());
        return port.fetch(
                fitting, results -> answer.accept(responseBytes.isFull() ? withoutRecords(results) : results));
    }

    private List<ConsumerFetch.Result> withoutRecords(List<ConsumerFetch.Result> results) {
        makeRoom.run();
        return results.stream()
                .map(result -> result.batches().hasRemaining() ? throttled(result) : result)
                .toList();
    }

    private ConsumerFetch.Result throttled(ConsumerFetch.Result result) {
        return new ConsumerFetch.Result(
                result.partition(),
                ErrorCode.THROTTLED,
                responseBytes.hit(),
                -1,
                -1,
                ByteBuffer.allocate(0),
                null,
                -1,
                -1);
    }
}
