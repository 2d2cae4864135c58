package io.tidemark.sim.mirror.kafka;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.mirror.ProducedBatch;
import io.tidemark.sim.mirror.SourceHistory;
import io.tidemark.sim.mirror.kafka.KafkaLog.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One pass of Kafka's cleaner. It removes superseded and aborted records, and whole batches without a trace, except each producer's last one.
 * A tombstone, or a marker whose batches are gone, stays for {@code delete.retention.ms} from the first pass that keeps it.
 */
final class KafkaCleaner {
    /** They stand for the active segment. */
    private static final int SPARED_BATCHES = 2;

    private final KafkaLog log;
    private final SourceHistory history;
    private final long nowMs;
    private final long retentionMs;
    private final SortedMap<String, Long> latestByKey = new TreeMap<>();
    private final SortedSet<Long> aborted = new TreeSet<>();
    private final SortedSet<Long> lastOfProducers = new TreeSet<>();

    /** Producers with a batch left of the transaction that the pass is in. An empty one would open it too. */
    private final SortedSet<Long> withBatches = new TreeSet<>();

    KafkaCleaner(KafkaLog log, SourceHistory history, long nowMs, long retentionMs) {
        this.log = log;
        this.history = history;
        this.nowMs = nowMs;
        this.retentionMs = retentionMs;
    }

    void clean() {
        List<Stored> all = log.batches();
        long stable = log.lastStableOffset();
        List<Stored> cleanable = all.stream()
                .limit(Math.max(0, all.size() - SPARED_BATCHES))
                .filter(stored -> stored.nextOffset() <= stable)
                .toList();
        survey(all, cleanable.size());
        List<Stored> kept = new ArrayList<>();
        for (Stored stored : cleanable) {
            ProducedBatch left = clean(stored);
            if (!left.records().isEmpty() || lastOfProducers.contains(stored.baseOffset())) {
                kept.add(new Stored(stored.baseOffset(), stored.epoch(), left));
            }
        }
        all.subList(0, cleanable.size()).clear();
        all.addAll(0, kept);
    }

    private void survey(List<Stored> all, int cleanable) {
        SortedMap<Long, ProducedBatch.Kind> nextMarker = new TreeMap<>();
        SortedSet<Long> producers = new TreeSet<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            Stored stored = all.get(i);
            if (stored.batch().isMarker()) {
                nextMarker.put(stored.producerId(), stored.batch().kind());
                continue;
            }
            if (stored.producerId() >= 0 && producers.add(stored.producerId())) {
                lastOfProducers.add(stored.baseOffset());
            }
            if (nextMarker.get(stored.producerId()) == ProducedBatch.Kind.ABORT) {
                aborted.add(stored.baseOffset());
            } else if (i < cleanable) {
                stored.batch()
                        .records()
                        .forEach(record -> latestByKey.merge(
                                String.valueOf(record.key()), stored.baseOffset() + record.offset(), Math::max));
            }
        }
    }

    private ProducedBatch clean(Stored stored) {
        ProducedBatch batch = stored.batch();
        boolean isSpentMarker = batch.isMarker() && !withBatches.remove(stored.producerId());
        boolean isDue = batch.deleteHorizonMs() >= 0 && nowMs >= batch.deleteHorizonMs();
        boolean hasHorizon = batch.deleteHorizonMs() >= 0;
        List<RecordMark> kept = new ArrayList<>();
        for (RecordMark record : batch.records()) {
            long offset = stored.baseOffset() + record.offset();
            boolean expires = isSpentMarker || record.value() == null;
            if ((expires && isDue) || (!batch.isMarker() && isObsolete(stored, record))) {
                history.compacted(offset);
            } else {
                kept.add(record);
                hasHorizon |= expires;
            }
        }
        if (batch.kind() == ProducedBatch.Kind.TRANSACTIONAL
                && (!kept.isEmpty() || lastOfProducers.contains(stored.baseOffset()))) {
            withBatches.add(stored.producerId());
        }
        long horizonMs = batch.deleteHorizonMs() < 0 ? nowMs + retentionMs : batch.deleteHorizonMs();
        return batch.keeping(kept, hasHorizon && !kept.isEmpty() ? horizonMs : -1);
    }

    private boolean isObsolete(Stored stored, RecordMark record) {
        return aborted.contains(stored.baseOffset())
                || latestByKey.getOrDefault(String.valueOf(record.key()), -1L) > stored.baseOffset() + record.offset();
    }
}
