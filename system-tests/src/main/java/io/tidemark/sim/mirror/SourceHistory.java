package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.model.TxnMarker;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.TxnMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that one partition of a source ever committed, whatever became of it. An unclean election or a new topic of the same name begins a
 * branch, so the batches form trees.
 */
public final class SourceHistory {
    private final NavigableMap<Long, List<Batch>> byOffset = new TreeMap<>();
    private final List<Life> lives = new ArrayList<>();
    private @Nullable Batch last;
    private long lowestLost = Long.MAX_VALUE;
    private boolean wasDeleted;
    private long deletedEnd;

    /** One of the topics that have had the name. */
    private static final class Life {
        /** All zeros if the source has no topic ids. */
        private final UUID topicId;

        private long startOffset;
        private long highestStart;

        Life(UUID topicId) {
            this.topicId = topicId;
        }
    }

    /** A batch as it was committed. */
    static final class Batch {
        final BatchMark mark;
        final @Nullable Batch previous;

        /** The offsets of the records that the source has compacted away. */
        final SortedSet<Long> compacted = new TreeSet<>();

        /** Whether a marker of its transaction said so. Both did, if the first one was lost. */
        boolean wasCommitted;

        boolean wasAborted;

        /** Those markers. */
        final List<BatchMark> markers = new ArrayList<>();

        Batch(BatchMark mark, @Nullable Batch previous) {
            this.mark = mark;
            this.previous = previous;
        }

        boolean isOriginalOf(BatchMark copy) {
            return mark.baseOffset() == copy.baseOffset()
                    && mark.lastOffset() == copy.lastOffset()
                    && mark.epoch() == copy.epoch()
                    && mark.details().producerId() == copy.details().producerId()
                    && mark.details().timestampsMs().containsAll(copy.details().timestampsMs())
                    && mark.records().containsAll(copy.records());
        }

        /** Whether read_committed has ever been free to show it. */
        boolean wasVisible() {
            return mark.transaction() == null || wasCommitted;
        }

        boolean isMarker() {
            return mark.transaction() != null && mark.transaction().isControl();
        }
    }

    /** A topic is created, the first time or anew. */
    public void created(UUID topicId) {
        lives.add(new Life(topicId));
        last = null;
    }

    /** It replaces what was committed from its offset on. */
    public void committed(BatchMark mark) {
        truncated(mark.baseOffset());
        Batch batch = new Batch(mark, last);
        byOffset.computeIfAbsent(mark.baseOffset(), first -> new ArrayList<>()).add(batch);
        last = batch;
        TxnMarker marker =
                mark.transaction() == null ? null : mark.transaction().marker();
        if (marker != null) {
            decide(batch, marker);
        }
    }

    private static void decide(Batch ending, TxnMarker marker) {
        for (Batch each = ending.previous; each != null; each = each.previous) {
            if (each.mark.details().producerId() == marker.producer().id()) {
                if (each.isMarker()) {
                    return;
                }
                each.wasCommitted |= marker.commit();
                each.wasAborted |= !marker.commit();
                each.markers.add(ending.mark);
            }
        }
    }

    /** The source has lost what it had committed from that offset on. */
    public void truncated(long offset) {
        while (last != null && last.mark.lastOffset() >= offset) {
            last = last.previous;
            lowestLost = Math.min(lowestLost, last == null ? 0 : last.mark.lastOffset() + 1);
        }
    }

    /** The topic is deleted. */
    public void deleted() {
        lowestLost = 0;
        wasDeleted = true;
        deletedEnd = all().mapToLong(batch -> batch.mark.lastOffset() + 1).max().orElse(0);
    }

    /** The source may delete the records below the offset. */
    public void trimmed(long offset) {
        life().startOffset = Math.max(life().startOffset, offset);
        life().highestStart = Math.max(life().highestStart, offset);
    }

    /** The log ends there for good. That is below its start if a disaster has taken a trim with the records. */
    void endsAt(long offset) {
        life().startOffset = Math.min(life().startOffset, offset);
    }

    /** The source has compacted that record away. */
    public void compacted(long offset) {
        current().stream()
                .filter(batch -> batch.mark.recordAt(offset) != null)
                .forEach(batch -> batch.compacted.add(offset));
    }

    /** The source is free to compact away the earlier records of that batch's keys. */
    void superseded(BatchMark batch) {
        for (Batch earlier : current()) {
            earlier.mark.records().stream()
                    .filter(record -> batch.records().stream()
                            .anyMatch(later ->
                                    later.offset() > record.offset() && Objects.equals(later.key(), record.key())))
                    .forEach(record -> earlier.compacted.add(record.offset()));
        }
    }

    /**
     * The history goes on in a topic that was a mirror of this one.
     *
     * @param committed there, in that order
     * @param isOwn whether an epoch is from after its switch
     */
    void takenOver(UUID topicId, List<BatchMark> committed, IntPredicate isOwn) {
        created(topicId);
        for (BatchMark batch : committed) {
            if (isOwn.test(batch.epoch())) {
                committed(batch);
            } else if (!batch.records().isEmpty()) {
                last = original(batch).orElseThrow();
            }
        }
    }

    /** The highest log start that a topic with this id has had. */
    long highestStart(UUID topicId) {
        return lives.stream()
                .filter(life -> life.topicId.equals(topicId))
                .mapToLong(life -> life.highestStart)
                .max()
                .orElse(0);
    }

    long startOffset() {
        return life().startOffset;
    }

    /** Behind the last batch that the source has now. */
    public long endOffset() {
        return Math.max(startOffset(), last == null ? 0 : last.mark.lastOffset() + 1);
    }

    UUID topicId() {
        return life().topicId;
    }

    /** Whether the source has ever lost committed records, other than by a trim or compaction. */
    boolean hasLost() {
        return hasLostBelow(Long.MAX_VALUE);
    }

    /** Whether that position may follow records that the source has lost. */
    boolean hasLostBelow(long position) {
        return lowestLost < position;
    }

    /** No deleted topic of the name had a batch from this offset on. */
    long deletedEnd() {
        return deletedEnd;
    }

    boolean wasDeleted() {
        return wasDeleted;
    }

    /** The source's last batch now. */
    @Nullable
    Batch last() {
        return last;
    }

    /** The keys of the records that are outside the branch which ends in that batch, or whose transaction has another outcome outside it. */
    SortedSet<String> keysOutside(@Nullable Batch tip) {
        List<RecordMark> visible = visible(tip);
        SortedSet<String> keys = new TreeSet<>();
        all().filter(batch -> !batch.isMarker())
                .forEach(batch -> batch.mark.records().stream()
                        .filter(record -> visible.contains(record) ? batch.wasAborted : batch.wasVisible())
                        .forEach(record -> keys.add(String.valueOf(record.key()))));
        return keys;
    }

    /** Whether two of its topics have had the same id, so that a client cannot always tell them apart. */
    boolean isAmbiguous() {
        return lives.size() > 1 && topicId().equals(Absent.TOPIC_ID);
    }

    /** What read_committed gives of the branch that ends in that batch, if open transactions abort and nothing is deleted. */
    static List<RecordMark> visible(@Nullable Batch tip) {
        List<RecordMark> records = new ArrayList<>();
        SortedSet<Long> committing = new TreeSet<>();
        for (Batch each = tip; each != null; each = each.previous) {
            TxnMark transaction = each.mark.transaction();
            TxnMarker marker = transaction == null ? null : transaction.marker();
            if (marker != null && marker.commit()) {
                committing.add(marker.producer().id());
            } else if (marker != null) {
                committing.remove(marker.producer().id());
            } else if (transaction == null
                    || committing.contains(transaction.producer().id())) {
                records.addAll(0, each.mark.records());
            }
        }
        return records;
    }

    /** The batches of the source's log now, also those below its start. */
    List<Batch> current() {
        List<Batch> batches = new ArrayList<>();
        for (Batch each = last; each != null; each = each.previous) {
            batches.add(each);
        }
        Collections.reverse(batches);
        return batches;
    }

    /** The batch of which that one is a copy, whole or compacted. It must have a record. */
    Optional<Batch> original(BatchMark copy) {
        return byOffset.getOrDefault(copy.baseOffset(), List.of()).stream()
                .filter(batch -> batch.isOriginalOf(copy))
                .reduce((earlier, later) -> later);
    }

    /** The batches that had this record at its offset. */
    List<Batch> holding(RecordMark record) {
        return all().filter(batch -> record.equals(batch.mark.recordAt(record.offset())))
                .toList();
    }

    Stream<Batch> all() {
        return byOffset.values().stream().flatMap(List::stream);
    }

    private Life life() {
        return lives.getLast();
    }
}
