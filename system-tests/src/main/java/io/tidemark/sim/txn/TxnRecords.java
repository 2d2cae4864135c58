package io.tidemark.sim.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.TxnMark;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * One history of a topic's records, without compaction or retention. A record is open until the next marker of its producer id, which commits
 * or aborts it. A loss begins another history.
 */
final class TxnRecords {
    final NavigableMap<Long, Entry> all = new TreeMap<>();
    final NavigableMap<Long, Entry> open = new TreeMap<>();
    final SortedMap<String, Entry> byValue = new TreeMap<>();
    int markers;
    long endOffset;

    /** The highest log start offset of any replica so far. */
    long startOffset;

    private final TxnTopic topic;
    private final SortedMap<String, Long> lastCommittedByKey = new TreeMap<>();
    private final SortedMap<Long, Last> lastByProducer = new TreeMap<>();
    private final LongPredicate excusesForgetting;

    private record Last(short epoch, long offset) {}

    enum Status {
        OPEN,
        COMMITTED,
        ABORTED
    }

    static final class Entry {
        final RecordMark record;
        final BatchMark batch;
        final ProducerIdAndEpoch producer;
        Status status = Status.OPEN;

        Entry(RecordMark record, BatchMark batch, ProducerIdAndEpoch producer) {
            this.record = record;
            this.batch = batch;
            this.producer = producer;
        }

        String key() {
            return Objects.requireNonNull(record.key());
        }

        String value() {
            return Objects.requireNonNull(record.value());
        }

        @Override
        public String toString() {
            return "the " + status.name().toLowerCase(Locale.ROOT) + " record " + value() + "@" + record.offset();
        }
    }

    /** @param excusesForgetting whether a leader may not know a producer whose last batch has that offset */
    TxnRecords(TxnTopic topic, LongPredicate excusesForgetting) {
        this.excusesForgetting = excusesForgetting;
        this.topic = topic;
    }

    /** Returns the records that the batch ends. */
    List<Entry> apply(BatchMark batch) {
        endOffset = batch.lastOffset() + 1;
        TxnMark mark = Objects.requireNonNull(batch.transaction());
        Last before = lastByProducer.put(
                mark.producer().id(), new Last(mark.producer().epoch(), batch.lastOffset()));
        if (before != null
                && before.epoch > mark.producer().epoch()
                && !(mark.isControl() && excusesForgetting.test(before.offset))) {
            throw TxnRule.T5.violation(topic.partition() + " has a batch of " + mark.producer() + " at "
                    + batch.baseOffset() + ", after one of epoch " + before.epoch);
        }
        if (mark.isControl()) {
            return end(Objects.requireNonNull(mark.marker()));
        }
        for (RecordMark record : batch.records()) {
            Entry entry = new Entry(record, batch, mark.producer());
            all.put(record.offset(), entry);
            open.put(record.offset(), entry);
            Entry twin = byValue.put(entry.value(), entry);
            if (twin != null) {
                throw TxnRule.T4.violation(topic.partition() + " has " + twin + " again at " + record.offset());
            }
        }
        return List.of();
    }

    private List<Entry> end(TxnMarker marker) {
        markers++;
        List<Entry> ended = open.values().stream()
                .filter(entry -> entry.producer.id() == marker.producer().id())
                .toList();
        for (Entry entry : ended) {
            open.remove(entry.record.offset());
            entry.status = marker.commit() ? Status.COMMITTED : Status.ABORTED;
            if (marker.commit()) {
                lastCommittedByKey.merge(entry.key(), entry.record.offset(), Math::max);
            }
        }
        return ended;
    }

    boolean has(RecordMark record) {
        Entry entry = all.get(record.offset());
        return entry != null && entry.record.equals(record);
    }

    boolean hasCommitted(RecordMark record) {
        Entry entry = all.get(record.offset());
        return entry != null && entry.record.equals(record) && entry.status == Status.COMMITTED;
    }

    /** Whether a READ_COMMITTED reader that got these records may have moved past the offset. */
    boolean mayPass(long offset, List<RecordMark> read) {
        Entry entry = all.get(offset);
        if (entry == null) {
            return offset < endOffset;
        }
        return entry.status == Status.ABORTED || read.contains(entry.record) || mayBeGone(entry);
    }

    private boolean mayBeGone(Entry entry) {
        long offset = entry.record.offset();
        return switch (topic) {
            case KEPT -> false;
            case COMPACTED ->
                entry.status == Status.COMMITTED && lastCommittedByKey.getOrDefault(entry.key(), offset) > offset;
            case EXPIRING -> offset < startOffset;
        };
    }
}
