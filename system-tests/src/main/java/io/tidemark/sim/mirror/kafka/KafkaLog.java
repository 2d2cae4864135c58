package io.tidemark.sim.mirror.kafka;

import io.tidemark.sim.mirror.ProducedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A partition as its leader has it. The followers are only the delay with which the high watermark rises. */
final class KafkaLog {
    private final List<Stored> batches;
    private final List<Stored> trimmed = new ArrayList<>();

    /** Kafka's leader epoch cache: where each epoch starts. */
    private final NavigableMap<Integer, Long> epochs;

    private int leader;
    private long startOffset;
    private long endOffset;
    private long highWatermark;

    /** A batch in the log. */
    record Stored(long baseOffset, int epoch, ProducedBatch batch) {
        long nextOffset() {
            return baseOffset + batch.lastOffsetDelta() + 1;
        }

        long producerId() {
            return batch.stamp().producerId();
        }

        ByteBuffer bytes() {
            return batch.bytes(baseOffset, epoch);
        }
    }

    /** Both are -1 if the epoch is not known. */
    record EpochEnd(int epoch, long offset) {}

    KafkaLog(int leader, int epoch) {
        this.batches = new ArrayList<>();
        this.epochs = new TreeMap<>();
        this.leader = leader;
        epochs.put(epoch, 0L);
    }

    /** What a broker keeps that hears nothing more. */
    KafkaLog(KafkaLog other) {
        this.batches = new ArrayList<>(other.batches);
        this.trimmed.addAll(other.trimmed);
        this.epochs = new TreeMap<>(other.epochs);
        this.leader = other.leader;
        this.startOffset = other.startOffset;
        this.endOffset = other.endOffset;
        this.highWatermark = other.highWatermark;
    }

    int leader() {
        return leader;
    }

    int epoch() {
        return epochs.lastKey();
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    long highWatermark() {
        return highWatermark;
    }

    /** A new leader does not know it at first (KIP-207). */
    boolean knowsItsEnd() {
        return highWatermark >= epochs.lastEntry().getValue();
    }

    /** In offset order; the cleaner changes it in place. */
    List<Stored> batches() {
        return batches;
    }

    /** Those whose retry it recognizes. A producer outlives its trimmed batches (KIP-360), so that no duplicate is the source's own. */
    Stream<Stored> remembered() {
        return Stream.concat(trimmed.stream(), batches.stream());
    }

    /** @param skipped offsets before it that stand for records that are compacted away */
    Stored append(ProducedBatch batch, long skipped) {
        Stored stored = new Stored(endOffset + skipped, epoch(), batch);
        batches.add(stored);
        endOffset = stored.nextOffset();
        return stored;
    }

    void commitTo(long offset) {
        highWatermark = Math.max(highWatermark, Math.min(offset, endOffset));
    }

    /** The new leader's log ends at {@code end}, and its high watermark may be behind. */
    void elect(int newLeader, long end, long newHighWatermark) {
        int next = epoch() + 1;
        batches.removeIf(stored -> stored.nextOffset() > end);
        epochs.values().removeIf(start -> start >= end);
        epochs.put(next, end);
        leader = newLeader;
        endOffset = end;
        highWatermark = newHighWatermark;
    }

    /** That broker leads the whole log, in an epoch that is not below the last. */
    void lead(int newLeader, int newEpoch) {
        epochs.values().removeIf(start -> start >= endOffset);
        epochs.put(newEpoch, endOffset);
        leader = newLeader;
    }

    /** The offset may lie inside a batch. */
    void trim(long offset) {
        startOffset = Math.max(startOffset, offset);
        batches.stream().filter(stored -> stored.nextOffset() <= startOffset).forEach(trimmed::add);
        batches.removeIf(stored -> stored.nextOffset() <= startOffset);
        int first = epochAt(startOffset);
        epochs.headMap(first).clear();
        epochs.put(first, startOffset);
    }

    /** The log start and the ends of batches, within both bounds. */
    List<Long> boundaries(long from, long to) {
        return Stream.concat(Stream.of(startOffset), batches.stream().map(Stored::nextOffset))
                .filter(offset -> offset >= from && offset <= to)
                .toList();
    }

    int epochAt(long offset) {
        return epochs.entrySet().stream()
                .filter(entry -> entry.getValue() <= offset)
                .mapToInt(Map.Entry::getKey)
                .max()
                .orElse(-1);
    }

    /** As OffsetForLeaderEpoch gives it (KIP-279). */
    EpochEnd endOf(int asked) {
        Map.Entry<Integer, Long> next = epochs.higherEntry(asked);
        if (asked == epoch()) {
            return new EpochEnd(asked, endOffset);
        }
        return next == null || asked < 0
                ? new EpochEnd(-1, -1)
                : new EpochEnd(Objects.requireNonNullElse(epochs.floorKey(asked), asked), next.getValue());
    }

    long lastStableOffset() {
        SortedMap<Long, Long> open = new TreeMap<>();
        for (Stored stored : batches) {
            if (stored.batch.isMarker() && stored.nextOffset() <= highWatermark) {
                open.remove(stored.producerId());
            } else if (stored.batch.kind() == ProducedBatch.Kind.TRANSACTIONAL) {
                open.putIfAbsent(stored.producerId(), Math.max(startOffset, stored.baseOffset));
            }
        }
        return open.values().stream().reduce(highWatermark, Math::min);
    }

    /** The committed batches from the one that has the offset, or the next. The last one is torn at the limit. */
    ByteBuffer read(long offset, int maxBytes, boolean atLeastOne) {
        List<ByteBuffer> found = new ArrayList<>();
        int bytes = 0;
        for (Stored stored : batches) {
            if (stored.nextOffset() > offset
                    && stored.nextOffset() <= highWatermark
                    && (bytes < maxBytes || bytes == 0)) {
                found.add(stored.bytes());
                bytes += found.getLast().remaining();
            }
        }
        int leastBytes = atLeastOne && bytes > 0 ? found.getFirst().remaining() : 0;
        ByteBuffer all = ByteBuffer.allocate(bytes);
        found.forEach(all::put);
        return all.flip().limit(Math.min(bytes, Math.max(leastBytes, maxBytes)));
    }
}
