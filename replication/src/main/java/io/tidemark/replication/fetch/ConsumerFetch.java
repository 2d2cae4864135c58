package io.tidemark.replication.fetch;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consumer's fetch and its result, as values. */
public final class ConsumerFetch {
    private ConsumerFetch() {}

    /**
     * @param minBytes sum over the entries of the bytes between the fetch offset and the end that {@code isolation} allows
     * @param maxBytes limit of the whole response; the first partition with data returns one whole batch, whatever its size
     * @param lease for this request alone. The batches are read into it, and the handler releases it when the callback returns; a callback
     *     that needs them longer calls {@link ReadLease#transfer}
     */
    public record Request(
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            List<Entry> entries,
            ReaderKind reader,
            ReadLease lease,
            Isolation isolation) {
        /** @param skipEmptyBatches true for {@link ReaderKind#KAFKA} */
        public Request(
                int maxWaitMs,
                int minBytes,
                int maxBytes,
                List<Entry> entries,
                boolean skipEmptyBatches,
                ReadLease lease,
                Isolation isolation) {
            this(
                    maxWaitMs,
                    minBytes,
                    maxBytes,
                    entries,
                    skipEmptyBatches ? ReaderKind.KAFKA : ReaderKind.NATIVE,
                    lease,
                    isolation);
        }

        /** With READ_UNCOMMITTED. */
        public Request(
                int maxWaitMs,
                int minBytes,
                int maxBytes,
                List<Entry> entries,
                boolean skipEmptyBatches,
                ReadLease lease) {
            this(maxWaitMs, minBytes, maxBytes, entries, skipEmptyBatches, lease, Isolation.READ_UNCOMMITTED);
        }

        /** For batches that the caller owns. */
        public Request(int maxWaitMs, int minBytes, int maxBytes, List<Entry> entries, boolean skipEmptyBatches) {
            this(maxWaitMs, minBytes, maxBytes, entries, skipEmptyBatches, ReadLease.NONE);
        }

        /** For a native client. */
        public Request(int maxWaitMs, int minBytes, int maxBytes, List<Entry> entries) {
            this(maxWaitMs, minBytes, maxBytes, entries, false);
        }

        /** Whether {@link ReaderKind#skipsEmptyBatches} holds for the reader. */
        public boolean skipEmptyBatches() {
            return reader.skipsEmptyBatches();
        }

        public Request withMaxWaitMs(int newMaxWaitMs) {
            return new Request(newMaxWaitMs, minBytes, maxBytes, entries, reader, lease, isolation);
        }

        public Request withMaxBytes(int newMaxBytes) {
            return new Request(maxWaitMs, minBytes, newMaxBytes, entries, reader, lease, isolation);
        }

        public Request withEntries(List<Entry> newEntries) {
            return new Request(maxWaitMs, minBytes, maxBytes, newEntries, reader, lease, isolation);
        }
    }

    /**
     * @param currentLeaderEpoch that the client knows, or -1
     * @param lastFetchedEpoch epoch of the client's last record, or -1
     * @param topicId null to go by name alone
     * @param rack the consumer's, or empty. A follower serves only its own rack (KIP-392)
     * @param mayRedirect whether a leader may name a follower in that rack instead of returning batches
     */
    public record Entry(
            TopicPartition partition,
            int currentLeaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch,
            int maxBytes,
            @Nullable TopicId topicId,
            String rack,
            boolean mayRedirect) {
        /** Of a consumer without a rack. */
        public Entry(
                TopicPartition partition,
                int currentLeaderEpoch,
                long fetchOffset,
                int lastFetchedEpoch,
                int maxBytes,
                @Nullable TopicId topicId) {
            this(partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, maxBytes, topicId, "", false);
        }

        /** By name alone. */
        public Entry(
                TopicPartition partition,
                int currentLeaderEpoch,
                long fetchOffset,
                int lastFetchedEpoch,
                int maxBytes) {
            this(partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, maxBytes, null);
        }

        public Entry withMaxBytes(int newMaxBytes) {
            return new Entry(
                    partition,
                    currentLeaderEpoch,
                    fetchOffset,
                    lastFetchedEpoch,
                    newMaxBytes,
                    topicId,
                    rack,
                    mayRedirect);
        }

        /** The same of a consumer in that rack; unchanged if the rack is empty. */
        public Entry inRack(String newRack, boolean newMayRedirect) {
            return newRack.isEmpty()
                    ? this
                    : new Entry(
                            partition,
                            currentLeaderEpoch,
                            fetchOffset,
                            lastFetchedEpoch,
                            maxBytes,
                            topicId,
                            newRack,
                            newMayRedirect);
        }
    }

    /**
     * @param batches whole batches below the high watermark
     * @param diverging set when the log was truncated below what the client has read
     * @param leader better known leader, or -1. Also set by a follower that serves the read
     * @param aborted the aborted transactions that overlap {@code batches}, by first offset; only for a Kafka client with READ_COMMITTED
     * @param rangeBytes the size of the lease's file range that {@code batches} stands for; 0 if the batches are in that buffer
     * @param preferredReplica the follower to read from instead, or -1; there are no batches then
     */
    public record Result(
            TopicPartition partition,
            ErrorCode error,
            String message,
            long highWatermark,
            long logStartOffset,
            ByteBuffer batches,
            @Nullable EpochEnd diverging,
            int leader,
            int leaderEpoch,
            long lastStableOffset,
            List<AbortedTxn> aborted,
            int rangeBytes,
            int preferredReplica) {
        /** Without a preferred replica. */
        public Result(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long highWatermark,
                long logStartOffset,
                ByteBuffer batches,
                @Nullable EpochEnd diverging,
                int leader,
                int leaderEpoch,
                long lastStableOffset,
                List<AbortedTxn> aborted,
                int rangeBytes) {
            this(
                    partition,
                    error,
                    message,
                    highWatermark,
                    logStartOffset,
                    batches,
                    diverging,
                    leader,
                    leaderEpoch,
                    lastStableOffset,
                    aborted,
                    rangeBytes,
                    -1);
        }

        /** With the batches in memory. */
        public Result(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long highWatermark,
                long logStartOffset,
                ByteBuffer batches,
                @Nullable EpochEnd diverging,
                int leader,
                int leaderEpoch,
                long lastStableOffset,
                List<AbortedTxn> aborted) {
            this(
                    partition,
                    error,
                    message,
                    highWatermark,
                    logStartOffset,
                    batches,
                    diverging,
                    leader,
                    leaderEpoch,
                    lastStableOffset,
                    aborted,
                    0);
        }

        /** Without transactions. */
        public Result(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long highWatermark,
                long logStartOffset,
                ByteBuffer batches,
                @Nullable EpochEnd diverging,
                int leader,
                int leaderEpoch) {
            this(
                    partition,
                    error,
                    message,
                    highWatermark,
                    logStartOffset,
                    batches,
                    diverging,
                    leader,
                    leaderEpoch,
                    highWatermark,
                    List.of());
        }

        /** Of the batches, in memory or in a file. */
        public int sizeBytes() {
            return batches.remaining() + rangeBytes;
        }
    }
}
