package io.tidemark.server.api;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers the records of queues, in the partitions that this broker leads. Thread-safe, and never blocks. */
public interface SharePort {
    /** The epoch that opens a share session, or replaces it. */
    int OPEN = 0;

    /** The epoch that applies its acknowledgements, releases the member's other records and ends the share session. */
    int CLOSE = -1;

    /**
     * Applies the acknowledgements, then fetches. The response waits until all that it reveals is saved.
     *
     * @param callback runs exactly once, on any thread
     * @return ends the wait for records; the callback still runs
     */
    Cancellable exchange(Caller caller, Request request, Consumer<Result> callback);

    /** Ends the share sessions that last fetched on this connection, and releases their records. */
    void onClosed(Object connection);

    /**
     * The sender of a request. Group and member id name its share session.
     *
     * @param connection compared by identity
     * @param isNative whether it is Tidemark's client, which may acknowledge when it opens a share session, and at a new leader
     */
    record Member(String group, String id, Object connection, boolean isNative) {}

    /** @param fetch null if the request only acknowledges */
    record Request(
            Member member,
            int epoch,
            SortedMap<PartitionId, List<Acknowledgement>> acknowledgements,
            @Nullable Fetch fetch) {}

    /**
     * Changes the partitions of the share session, and acquires records from all that it then has.
     *
     * @param maxRecords 0 responds without records or waiting
     * @param isExact false rounds {@code maxRecords} up to the end of a batch
     */
    record Fetch(
            SortedSet<PartitionId> added,
            SortedSet<PartitionId> forgotten,
            int maxWaitMs,
            int maxBytes,
            int maxRecords,
            boolean isExact) {}

    /**
     * @param partitions each that has acknowledgements, records or an error
     * @param lease has the batches' memory; a transport that needs it after {@code release} transfers it
     * @param release frees the batches and their charge; the transport runs it once, when it has written or dropped them
     */
    record Result(
            ErrorCode error, String message, int lockMs, List<Part> partitions, ReadLease lease, Runnable release) {
        /** With batches on the heap. */
        public Result(ErrorCode error, String message, int lockMs, List<Part> partitions, Runnable release) {
            this(error, message, lockMs, partitions, ReadLease.NONE, release);
        }

        /** The whole request was refused, and changed nothing. */
        public static Result failed(ErrorCode error, String message) {
            return new Result(error, message, 0, List.of(), () -> {});
        }
    }

    /**
     * The outcome in one partition; null means success.
     *
     * @param batches each with at least one acquired record; the others may be left out
     */
    record Part(
            PartitionId partition,
            @Nullable PartError fetchError,
            @Nullable PartError acknowledgeError,
            ByteBuffer batches,
            List<Acquired> acquired) {}
}
