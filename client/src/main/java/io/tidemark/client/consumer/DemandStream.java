package io.tidemark.client.consumer;

import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.TopicLookup;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Fetches and delivers on demand, as {@link RecordStream} describes. A subclass chooses the partitions. */
abstract class DemandStream implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofMillis(500);
    private static final Duration REQUEST = Duration.ofSeconds(10);
    static final Duration WITHOUT_LEADER = Duration.ofSeconds(30);

    final ClusterClient cluster;
    final TopicLookup topics;
    final OffsetFinder offsets;
    final Fetcher fetcher;
    final FetchBuffer buffer = new FetchBuffer();
    boolean closed;

    private final ToLongFunction<LogRecord> weigher;
    private final RecordStream.Listener listener;
    private long demandBytes;
    private boolean delivering;

    DemandStream(
            ClusterClient cluster,
            ToLongFunction<LogRecord> weigher,
            RecordStream.Listener listener,
            ConsumerConfig.OnOutOfRange onOutOfRange,
            Isolation isolation) {
        this.cluster = cluster;
        this.weigher = weigher;
        this.listener = listener;
        this.topics = new TopicLookup(cluster);
        this.offsets = new OffsetFinder(cluster, isolation);
        this.fetcher = new Fetcher(
                new Fetcher.Settings(onOutOfRange, MAX_WAIT, REQUEST, WITHOUT_LEADER, isolation, ""),
                cluster,
                new State());
    }

    /** Allows one delivery of at most {@code bytes}, or none with 0; replaces a demand that is not used up. */
    public void demand(long bytes) {
        demandBytes = bytes;
        deliver();
        fetcher.pump();
    }

    /** The bytes of the batches that are buffered. */
    public long heldBytes() {
        return buffer.heldBytes();
    }

    @Override
    public void close() {
        closed = true;
        topics.close();
        fetcher.close();
        offsets.close();
    }

    /** Whether there is nothing more to read. */
    boolean isAtEnd() {
        return false;
    }

    void readFailed(TopicPartition partition, RuntimeException failure) {
        fail(partition, failure);
    }

    /** Fails the stream if the offset cannot be found. */
    void findOffset(TopicPartition partition, String topicId, StartAt start, LongConsumer found) {
        if (start instanceof StartAt.Offset given) {
            found.accept(given.offset());
            return;
        }
        LogPosition edge = start == StartAt.Edge.EARLIEST ? LogPosition.EARLIEST : LogPosition.LATEST;
        LogPosition position = start instanceof StartAt.Timestamp time ? LogPosition.atTime(time.timestampMs()) : edge;
        offsets.find(partition, topicId, position, WITHOUT_LEADER, reply -> {
            if (closed) {
                return;
            }
            if (reply instanceof Reply.Failure<Long> failure) {
                fail(partition, failure.exception());
            } else if (reply instanceof Reply.Value<Long> offset) {
                found.accept(offset.value());
            }
        });
    }

    /** Delivers buffered records while there is demand. */
    void deliver() {
        if (delivering || closed) {
            return;
        }
        delivering = true;
        try {
            boolean more = true;
            while (more && !closed && demandBytes > 0) {
                more = deliverOne();
            }
        } catch (InvalidBatchException e) {
            fail(buffer.nextPartition(), e);
        } finally {
            delivering = false;
        }
        if (!closed && isAtEnd()) {
            close();
            listener.onEnd();
        }
    }

    private boolean deliverOne() {
        long allowedBytes = demandBytes;
        Allowance allowance = new Allowance(allowedBytes);
        RecordSlice slice = buffer.next(allowance);
        if (slice == null) {
            return false;
        }
        if (!slice.records().isEmpty()) {
            demandBytes = 0;
            listener.onRecords(slice);
            return true;
        }
        if (allowance.refusedBytes > 0) {
            listener.onTooHeavy(allowance.refusedBytes);
            return demandBytes != allowedBytes;
        }
        listener.onSkipped(slice);
        return true;
    }

    void fail(@Nullable TopicPartition partition, RuntimeException failure) {
        if (!closed) {
            close();
            listener.onFailure(partition, failure);
        }
    }

    /** One delivery's budget. */
    private final class Allowance implements FetchBuffer.Budget {
        private long leftBytes;
        private long refusedBytes;

        Allowance(long bytes) {
            leftBytes = bytes;
        }

        @Override
        public boolean takes(LogRecord record) {
            long weight = weigher.applyAsLong(record);
            if (weight > leftBytes) {
                refusedBytes = weight;
                return false;
            }
            leftBytes -= weight;
            return true;
        }
    }

    /** The fetcher's view of this stream. */
    private final class State implements Fetcher.Sink {
        @Override
        public SortedMap<TopicPartition, FetchBuffer.Position> wanted() {
            boolean nothing = demandBytes <= 0 || !buffer.isEmpty();
            return nothing ? new TreeMap<>() : buffer.wanted();
        }

        @Override
        public Fetcher.Limits limits(int leaders, long underWayBytes) {
            long freeBytes = demandBytes - buffer.heldBytes() - underWayBytes;
            int share = (int) Math.max(1, Math.min(Integer.MAX_VALUE, freeBytes / Math.max(1, leaders)));
            return new Fetcher.Limits(share, share);
        }

        @Override
        public void fetched(TopicPartition partition, long version, FetchBuffer.Fetched fetched) {
            buffer.fetched(partition, version, fetched);
            deliver();
        }

        @Override
        public void reset(TopicPartition partition, long version, long offset) {
            if (buffer.isCurrent(partition, version)) {
                buffer.reset(partition, offset);
                deliver();
            }
        }

        @Override
        public void failed(TopicPartition partition, long version, RuntimeException failure) {
            if (buffer.isCurrent(partition, version)) {
                readFailed(partition, failure);
            }
        }
    }
}
