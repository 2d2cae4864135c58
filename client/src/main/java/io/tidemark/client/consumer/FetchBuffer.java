package io.tidemark.client.consumer;

import io.tidemark.client.group.CommittedOffset;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The positions of the assigned partitions, and the fetched records that are not consumed yet. Pure; not thread-safe.
 *
 * <p>A partition has two positions: the read position, and the fetch position, which follows the buffered records. A
 * seek sets both, and invalidates the responses in flight. Both belong to one topic id, which a seek keeps unless it
 * gives another.
 */
final class FetchBuffer {
    private static final long NO_END = Long.MAX_VALUE;

    private final SortedMap<TopicPartition, Assigned> assigned = new TreeMap<>();
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private long lastVersion;
    private long turns;
    private long heldBytes;
    /** Where {@link #isAtEnd} stopped last. */
    private @Nullable TopicPartition unfinished;

    private static final class Assigned {
        private long fetchOffset;
        private long readOffset;
        private long endOffset = NO_END;
        private int lastEpoch = -1;
        private int readEpoch = -1;
        private long version;
        private long lastTurn;
        private long bufferedBytes;
        private String topicId = "";
        private boolean fromStart;
        private boolean hasPosition = true;

        /** Without an end, even Long.MAX_VALUE is fetched, so that the leader rejects it. */
        private boolean isBeforeEnd(long offset) {
            return endOffset == NO_END || offset < endOffset;
        }
    }

    /** Records that wait to be taken. */
    private static final class Chunk {
        private final TopicPartition partition;
        private final long version;
        private final Iterator<RecordBatch> batches;
        private final int sizeBytes;
        private final long highWatermark;
        private final long endOffset;
        private long fromOffset;
        private @Nullable Iterator<LogRecord> records;
        private @Nullable LogRecord pending;
        private int epoch;
        private @Nullable InvalidBatchException broken;

        Chunk(TopicPartition partition, Assigned state, Fetched fetched, long endOffset) {
            this.partition = partition;
            this.version = state.version;
            this.batches = RecordBatches.of(fetched.batches()).iterator();
            this.sizeBytes = fetched.batches().remaining();
            this.highWatermark = fetched.highWatermark();
            this.fromOffset = state.fetchOffset;
            this.endOffset = endOffset;
        }
    }

    /**
     * Where a fetch starts.
     *
     * @param version changes with each seek
     * @param lastTurn when the partition last returned records. The one that has waited longest is listed first, so
     *     that a busy partition cannot fill every response
     * @param topicId the id of the topic that the offset belongs to; empty while it is unknown
     * @param fromStart whether the offset stands for the log start, wherever that is
     * @param bufferedBytes the bytes that are fetched but not fully consumed
     */
    record Position(
            long fetchOffset,
            int lastEpoch,
            long version,
            long lastTurn,
            String topicId,
            boolean fromStart,
            long bufferedBytes) {}

    /** What a leader sent for one partition. With READ_COMMITTED the last stable offset takes the place of the high watermark. */
    record Fetched(ByteBuffer batches, long highWatermark) {}

    /** Limits how many records are consumed at once. */
    @FunctionalInterface
    interface Budget {
        /** Whether this record is accepted. Called in offset order, and again later for a record that was refused. */
        boolean takes(LogRecord record);
    }

    /** Reads from {@code offset} on; what was buffered of the partition is dropped. */
    void seek(TopicPartition partition, long offset) {
        seek(partition, offset, topicId(partition));
    }

    /** @param topicId that the offset belongs to; empty until {@link #bind} knows one */
    void seek(TopicPartition partition, long offset, String topicId) {
        assigned.put(partition, at(offset, topicId));
    }

    /** As {@link #seek}, but the present position keeps its leader epoch, so that the leader still detects a truncation below it. */
    void seekKeepingEpoch(TopicPartition partition, long offset) {
        Assigned state = assigned.get(partition);
        int epoch = state != null && state.readOffset == offset ? state.readEpoch : -1;
        resume(partition, CommittedOffset.of(topicId(partition), offset, epoch));
    }

    /** Reads the partition from its log start, unless it is assigned already. */
    void addFromStart(TopicPartition partition, String topicId) {
        if (!assigned.containsKey(partition)) {
            seek(partition, 0, topicId);
            followLogStart(partition);
        }
    }

    /**
     * Lets the position of an assigned partition stand for the log start, until a fetch succeeds or a seek moves it.
     * Retention can delete the oldest records between the look-up of their offset and that fetch.
     */
    void followLogStart(TopicPartition partition) {
        Objects.requireNonNull(assigned.get(partition)).fromStart = true;
    }

    /** As {@link #seek}, for an assigned partition, which keeps its end offset and goes on following the log start. */
    void reset(TopicPartition partition, long offset) {
        Assigned before = Objects.requireNonNull(assigned.get(partition));
        Assigned state = at(offset, before.topicId);
        state.endOffset = before.endOffset;
        state.fromStart = before.fromStart;
        assigned.put(partition, state);
    }

    /** Reads from a committed offset on. Its leader epoch lets the leader detect a truncation below it. */
    void resume(TopicPartition partition, CommittedOffset committed) {
        Assigned state = at(committed.offset(), committed.topicId());
        state.lastEpoch = committed.leaderEpoch();
        state.readEpoch = committed.leaderEpoch();
        assigned.put(partition, state);
    }

    /** Assigns a partition that is not fetched before a seek. Returns its version. */
    long addWithoutPosition(TopicPartition partition, String topicId) {
        Assigned state = at(-1, topicId);
        state.hasPosition = false;
        assigned.put(partition, state);
        return state.version;
    }

    SortedSet<TopicPartition> partitions() {
        return new TreeSet<>(assigned.keySet());
    }

    boolean isAssigned(TopicPartition partition) {
        return assigned.containsKey(partition);
    }

    /** The offsets after the records that were taken, for the partitions that have a position. */
    SortedMap<TopicPartition, CommittedOffset> positions() {
        SortedMap<TopicPartition, CommittedOffset> positions = new TreeMap<>();
        assigned.forEach((partition, state) -> {
            if (state.readOffset >= 0) {
                positions.put(partition, CommittedOffset.of(state.topicId, state.readOffset, state.readEpoch));
            }
        });
        return positions;
    }

    private Assigned at(long offset, String topicId) {
        Assigned state = new Assigned();
        state.fetchOffset = offset;
        state.readOffset = offset;
        state.topicId = topicId;
        state.version = ++lastVersion;
        return state;
    }

    /** Ties positions without a topic id to the id that their topic's name has now. */
    void bind(UnaryOperator<String> idOfName) {
        assigned.forEach((partition, state) -> {
            if (state.topicId.isEmpty()) {
                state.topicId = idOfName.apply(partition.topic());
            }
        });
    }

    /** Empty if the partition is not assigned, or the id is not known yet. */
    String topicId(TopicPartition partition) {
        Assigned state = assigned.get(partition);
        return state == null ? "" : state.topicId;
    }

    /** Sets the exclusive end offset of an assigned partition. */
    void endAt(TopicPartition partition, long offset) {
        Assigned state = assigned.get(partition);
        if (state != null) {
            state.endOffset = offset;
        }
    }

    /** Whether all partitions are read to their ends. Called after each delivery, so it resumes its last search. */
    boolean isAtEnd() {
        return (unfinished == null || areAtEnd(assigned.tailMap(unfinished))) && areAtEnd(assigned);
    }

    private boolean areAtEnd(SortedMap<TopicPartition, Assigned> partitions) {
        for (Map.Entry<TopicPartition, Assigned> each : partitions.entrySet()) {
            if (each.getValue().isBeforeEnd(each.getValue().readOffset)) {
                unfinished = each.getKey();
                return false;
            }
        }
        return true;
    }

    /** The read position, which also skips offsets without records; -1 if the partition is not assigned. */
    long position(TopicPartition partition) {
        Assigned state = assigned.get(partition);
        return state == null ? -1 : state.readOffset;
    }

    /** Unassigns all other partitions. */
    void retain(Predicate<TopicPartition> kept) {
        assigned.keySet().removeIf(kept.negate());
    }

    /** Partitions to fetch: those with a position, and not at their end. */
    SortedMap<TopicPartition, Position> wanted() {
        SortedMap<TopicPartition, Position> wanted = new TreeMap<>();
        assigned.forEach((partition, state) -> {
            if (state.hasPosition && state.isBeforeEnd(state.fetchOffset)) {
                wanted.put(
                        partition,
                        new Position(
                                state.fetchOffset,
                                state.lastEpoch,
                                state.version,
                                state.lastTurn,
                                state.topicId,
                                state.fromStart,
                                state.bufferedBytes));
            }
        });
        return wanted;
    }

    /** Whether a response for this version is still valid: the partition is assigned, and there was no seek. */
    boolean isCurrent(TopicPartition partition, long version) {
        Assigned state = assigned.get(partition);
        return state != null && state.version == version;
    }

    /** Whether the position is current, and all that was fetched before it has been taken. */
    boolean isReached(TopicPartition partition, long version) {
        Assigned state = assigned.get(partition);
        return state != null && state.version == version && state.bufferedBytes == 0;
    }

    /**
     * Buffers a response's batches if they extend past the fetch position. After a leader change, two leaders may
     * respond for the same position.
     *
     * @throws InvalidBatchException if a batch header is malformed; the position is then unchanged
     */
    void fetched(TopicPartition partition, long version, Fetched fetched) {
        Assigned state = assigned.get(partition);
        if (state == null || state.version != version) {
            return;
        }
        state.fromStart = false;
        if (!fetched.batches().hasRemaining()) {
            return;
        }
        long end = state.fetchOffset;
        int epoch = state.lastEpoch;
        try {
            for (RecordBatch batch : RecordBatches.of(fetched.batches())) {
                if (batch.nextOffset() > end) {
                    end = batch.nextOffset();
                    epoch = batch.partitionLeaderEpoch();
                }
            }
        } catch (InvalidBatchException e) {
            throw naming(partition, e);
        }
        if (end > state.fetchOffset) {
            Chunk chunk = new Chunk(partition, state, fetched, end);
            chunks.add(chunk);
            heldBytes += chunk.sizeBytes;
            state.fetchOffset = end;
            state.lastEpoch = epoch;
            state.lastTurn = ++turns;
            state.bufferedBytes += chunk.sizeBytes;
        }
    }

    /**
     * Takes up to {@code max} records in order.
     *
     * @throws InvalidBatchException if the next batch is damaged or does not decode; thrown again by each poll until a seek, so that
     *     nothing is skipped
     */
    List<ConsumerRecord> poll(int max) {
        List<ConsumerRecord> polled = new ArrayList<>();
        int[] left = {max};
        while (left[0] > 0 && (polled.isEmpty() || !isNextBroken())) {
            RecordSlice slice = next(record -> left[0]-- > 0);
            if (slice == null) {
                break;
            }
            polled.addAll(slice.records());
        }
        return polled;
    }

    /**
     * Takes records of one partition, within the budget; null if nothing is buffered. A slice is empty if it only skips
     * offsets without records, or if the budget refused the next record.
     *
     * @throws InvalidBatchException as {@link #poll}
     */
    @Nullable
    RecordSlice next(Budget budget) {
        dropVoid();
        Chunk chunk = chunks.peekFirst();
        Assigned state = chunk == null ? null : assigned.get(chunk.partition);
        if (chunk == null || state == null) {
            return null;
        }
        InvalidBatchException broken = chunk.broken;
        if (broken != null) {
            throw broken;
        }
        List<ConsumerRecord> records = new ArrayList<>();
        boolean more = tryDrain(chunk, records, budget, state.endOffset);
        state.readOffset = more ? chunk.fromOffset : chunk.endOffset;
        if (!records.isEmpty()) {
            state.readEpoch = records.getLast().leaderEpoch();
        }
        if (!more) {
            state.readEpoch = chunk.epoch;
            remove(chunk);
            state.bufferedBytes -= chunk.sizeBytes;
        }
        return new RecordSlice(chunk.partition, records, state.readOffset, chunk.highWatermark);
    }

    /** The partition whose records {@link #next} gives, or null if nothing is buffered. */
    @Nullable
    TopicPartition nextPartition() {
        dropVoid();
        Chunk chunk = chunks.peekFirst();
        return chunk == null ? null : chunk.partition;
    }

    /** Drops the leading chunks that a seek has invalidated. */
    private void dropVoid() {
        Chunk chunk = chunks.peekFirst();
        while (chunk != null && !isCurrent(chunk.partition, chunk.version)) {
            remove(chunk);
            chunk = chunks.peekFirst();
        }
    }

    private void remove(Chunk first) {
        chunks.removeFirst();
        heldBytes -= first.sizeBytes;
    }

    private boolean isNextBroken() {
        Chunk chunk = chunks.peekFirst();
        return chunk != null && chunk.broken != null && isCurrent(chunk.partition, chunk.version);
    }

    /** Returns whether the chunk may have more records. A corrupt chunk is marked, and stays in the buffer. */
    private static boolean tryDrain(Chunk chunk, List<ConsumerRecord> target, Budget budget, long endOffset) {
        try {
            return drain(chunk, target, budget, endOffset);
        } catch (InvalidBatchException e) {
            chunk.broken = naming(chunk.partition, e);
            return true;
        }
    }

    /** The application has to seek in the partition of a corrupt batch, and poll has no other way to name it. */
    private static InvalidBatchException naming(TopicPartition partition, InvalidBatchException failure) {
        return new InvalidBatchException(failure.getMessage() + " (partition " + partition + ")", failure);
    }

    /** Whether the chunk has more. */
    private static boolean drain(Chunk chunk, List<ConsumerRecord> target, Budget budget, long endOffset) {
        while (true) {
            LogRecord record = chunk.pending == null ? advance(chunk) : chunk.pending;
            chunk.pending = record;
            if (record == null || record.offset() >= endOffset) {
                return false;
            }
            if (record.offset() >= chunk.fromOffset) {
                if (!budget.takes(record)) {
                    return true;
                }
                chunk.fromOffset = record.offset() + 1;
                target.add(new ConsumerRecord(chunk.partition, record, chunk.epoch));
            }
            chunk.pending = null;
        }
    }

    private static @Nullable LogRecord advance(Chunk chunk) {
        Iterator<LogRecord> records = chunk.records;
        while (records == null || !records.hasNext()) {
            if (!chunk.batches.hasNext()) {
                return null;
            }
            RecordBatch batch = chunk.batches.next();
            if (!batch.isCrcValid()) {
                throw new InvalidBatchException("CRC mismatch in " + batch);
            }
            chunk.epoch = batch.partitionLeaderEpoch();
            records = batch.isControl() ? null : batch.records().iterator();
            chunk.records = records;
        }
        return records.next();
    }

    /** Ignores chunks that a seek has invalidated. */
    boolean isEmpty() {
        return nextPartition() == null;
    }

    /** The bytes of the responses that are not fully consumed. */
    long heldBytes() {
        return heldBytes;
    }
}
