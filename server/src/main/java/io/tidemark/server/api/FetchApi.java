package io.tidemark.server.api;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.model.Access;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads committed records. */
public final class FetchApi {
    static final int MAX_WAIT_MS = 5 * 60_000;

    private final FetchPort handler;
    private final int maxBytes;
    private final ReadBufferPool buffers;

    /** Reads batches onto the heap. */
    public FetchApi(FetchPort handler, int maxBytes) {
        this(handler, maxBytes, new ReadBufferPool(0));
    }

    /** @param maxBytes of batches in one response, whatever the request says ({@code fetch.max.bytes}) */
    public FetchApi(FetchPort handler, int maxBytes, ReadBufferPool buffers) {
        this.handler = handler;
        this.maxBytes = maxBytes;
        this.buffers = buffers;
    }

    /** For one {@link ConsumerFetch.Request}. */
    public ReadLease lease() {
        return buffers.lease();
    }

    /**
     * Needs READ on each topic, before and after the wait. A refused entry harms no other.
     *
     * @param callback given one result for each entry, in order, exactly once, on any thread
     * @return for a caller that is gone: {@code callback} is then not called
     */
    public Cancellable fetch(
            Caller caller, ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> callback) {
        PartOrder<ConsumerFetch.Result> order = new PartOrder<>();
        List<ConsumerFetch.Entry> accepted = new ArrayList<>(request.entries().size());
        for (ConsumerFetch.Entry entry : request.entries()) {
            PartError refusal = check(caller, request, entry);
            if (refusal == null) {
                order.accepted();
                accepted.add(entry.maxBytes() <= maxBytes ? entry : entry.withMaxBytes(maxBytes));
            } else {
                order.completed(refused(entry.partition(), refusal));
            }
        }
        if (accepted.isEmpty()) {
            callback.accept(order.merge(List.of()));
            return () -> {};
        }
        int allowedBytes = Math.min(maxBytes, caller.throttle().fetchMaxBytes());
        ConsumerFetch.Request capped = request.withEntries(accepted)
                .withMaxWaitMs(Math.min(MAX_WAIT_MS, request.maxWaitMs()))
                .withMaxBytes(Math.min(allowedBytes, request.maxBytes()));
        return handler.fetch(capped, results -> {
            caller.throttle().fetched(sizeOf(results));
            callback.accept(
                    caller.isRestricted()
                            ? order.merge(results, result -> authorizedAgain(caller, result))
                            : order.merge(results));
        });
    }

    static long sizeOf(List<ConsumerFetch.Result> results) {
        long sizeBytes = 0;
        for (ConsumerFetch.Result result : results) {
            sizeBytes += result.sizeBytes();
        }
        return sizeBytes;
    }

    /** The error for a part that a transport cannot turn into a value: a missing right comes before {@code malformed}. */
    public PartError refuse(Caller caller, String topic, PartError malformed) {
        return Objects.requireNonNullElse(PartError.unauthorized(caller, Access.Operation.READ, topic), malformed);
    }

    private static @Nullable PartError check(Caller caller, ConsumerFetch.Request request, ConsumerFetch.Entry entry) {
        PartError denied = PartError.unauthorized(
                caller, Access.Operation.READ, entry.partition().topic());
        if (denied != null) {
            return denied;
        }
        if (request.maxWaitMs() < 0 || request.minBytes() < 0 || request.maxBytes() < 0) {
            return PartError.invalid("max_wait_ms, min_bytes and max_bytes must not be negative");
        }
        if (entry.fetchOffset() < 0 || entry.maxBytes() < 0) {
            return PartError.invalid("fetch_offset and max_bytes must not be negative");
        }
        return entry.currentLeaderEpoch() < -1 || entry.lastFetchedEpoch() < -1
                ? PartError.invalid("epochs must not be below -1")
                : null;
    }

    /** The right may have been revoked while the fetch waited. */
    private static ConsumerFetch.Result authorizedAgain(Caller caller, ConsumerFetch.Result result) {
        PartError denied = PartError.unauthorized(
                caller, Access.Operation.READ, result.partition().topic());
        return denied == null ? result : refused(result.partition(), denied);
    }

    private static ConsumerFetch.Result refused(TopicPartition partition, PartError refusal) {
        return new ConsumerFetch.Result(
                partition, refusal.error(), refusal.message(), -1, -1, ByteBuffer.allocate(0), null, -1, -1);
    }
}
