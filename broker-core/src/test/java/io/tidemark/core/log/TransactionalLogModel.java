package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.CleanerConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.MarkerBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A log with transactions as the list of all batches that were appended, beside the real one, which may be compacted.
 *
 * <p>A consumer that filters as Kafka's does reads exactly the committed records below the last stable offset, from any offset. That
 * offset is exact, except for what a log may forget: where a transaction began below the log start, and that a marker which was once
 * committed lies above the high watermark after a restart.
 */
final class TransactionalLogModel implements ModelRun.Model {
    private static final int PRODUCERS = 3;
    private static final int KEYS = 5;
    private static final long OPEN = Long.MAX_VALUE;

    private final boolean compacted;
    private final LogRig rig;
    private final CleanerRig cleaner;
    private final NavigableMap<Long, Batch> batches = new TreeMap<>();

    /** By producer: how many transactions its coordinator has ended. */
    private final long[] ended = new long[PRODUCERS];

    private SegmentedLog log;
    private int leaderEpoch;
    private long end;
    private long highWatermark;
    private long everCommitted;
    private long highestStart;

    /** A marker, or records; the producer of ordinary records is -1. */
    private record Batch(long offset, int producer, int epoch, int sequence, List<String> entries, TxnMarker marker) {
        long nextOffset() {
            return offset + Math.max(1, entries.size());
        }

        ByteBuffer bytes() {
            String[] records = entries.toArray(String[]::new);
            if (marker != null) {
                return MarkerBatch.of(marker, TxnBatches.TIME_MS);
            }
            return producer < 0 ? CleanerRig.batch(records) : TxnBatches.data(producer, epoch, sequence, records);
        }
    }

    private record Txn(List<Batch> data, long markerOffset, boolean commit) {
        AbortedTxn range() {
            return new AbortedTxn(data.get(0).producer(), data.get(0).offset(), markerOffset);
        }
    }

    TransactionalLogModel(SeededRandomness random, boolean compacted) {
        this.compacted = compacted;
        int segmentBytes = 150 + random.nextInt(700);
        LogConfig config =
                compacted ? CleanerRig.compacted(segmentBytes) : LogConfig.DEFAULTS.withSegmentBytes(segmentBytes);
        config = config.with(config.compaction().withDeleteRetention(Duration.ofSeconds(random.nextInt(20))));
        this.rig = new LogRig(config.withIndex(1 + random.nextInt(200), 1 << 10)).witnessed();
        int mapBytes = random.oneIn(3) ? 24 * (2 + random.nextInt(5)) : 1 << 12;
        this.cleaner = new CleanerRig(rig, new CleanerConfig(1, mapBytes, 512, Long.MAX_VALUE, CleanerRig.BACKOFF));
        this.log = rig.leader();
    }

    @Override
    public String step(SeededRandomness random) {
        int dice = random.nextInt(100);
        if (dice < 48) {
            return dice < 36 ? lead(random) : follow(random);
        }
        if (dice < 53) {
            return repeatMarker(random);
        }
        if (dice < 68) {
            return commit(random);
        }
        if (dice < 80) {
            return pass(random);
        }
        if (dice < 85) {
            return truncate(random);
        }
        if (dice < 89) {
            return shorten(random);
        }
        return dice < 90 ? startAgain(random) : restart(random);
    }

    private String lead(SeededRandomness random) {
        Batch batch = next(random);
        LogTransactions real = log.transactions();
        AppendResult result;
        if (batch.marker() != null) {
            result = real.appendMarker(batch.marker(), TxnBatches.TIME_MS, leaderEpoch);
        } else if (batch.producer() < 0) {
            result = log.appendAsLeader(batch.bytes(), leaderEpoch);
        } else {
            long number = ended[batch.producer()] + 1;
            result = real.append(batch.bytes(), leaderEpoch, UnknownProducers.ANY_SEQUENCE, number);
        }
        assertThat(result).isInstanceOf(AppendResult.Appended.class);
        return "append " + batch;
    }

    private String follow(SeededRandomness random) {
        List<Batch> copied = new ArrayList<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            copied.add(next(random));
        }
        log.becomeFollower(++leaderEpoch);
        LogRig.copy(
                log,
                leaderEpoch,
                Batches.join(copied.stream()
                        .map(batch -> Batches.at(batch.offset(), leaderEpoch, batch.bytes()))
                        .toArray(ByteBuffer[]::new)));
        log.becomeLeader(++leaderEpoch);
        return "copy " + copied;
    }

    /** Adds a batch to the model. Producer 0 keeps its epoch, the markers of 1 raise it, and those of 2 sometimes do. */
    private Batch next(SeededRandomness random) {
        int producer = random.oneIn(8) ? -1 : random.nextInt(PRODUCERS);
        int epoch = 0;
        int sequence = 0;
        for (Batch earlier : batches.values()) {
            if (earlier.producer() == producer) {
                epoch = earlier.epoch();
                sequence = earlier.sequence() + earlier.entries().size();
            }
        }
        List<String> entries = new ArrayList<>();
        TxnMarker marker = null;
        if (producer >= 0 && random.nextInt(5) < 2) {
            boolean fences = producer == 1 || (producer == 2 && random.oneIn(2));
            epoch += fences ? 1 : 0;
            sequence = fences ? 0 : sequence;
            marker = TxnBatches.marker(producer, epoch, random.oneIn(2), ++ended[producer]);
        }
        for (int left = marker == null ? 1 + random.nextInt(3) : 0; left > 0; left--) {
            entries.add("k" + random.nextInt(KEYS) + "=" + random.nextInt(1_000));
        }
        Batch batch = new Batch(end, producer, epoch, sequence, entries, marker);
        batches.put(end, batch);
        end = batch.nextOffset();
        return batch;
    }

    /** Any marker that is certainly still in the log, whichever transaction is open now. */
    private String repeatMarker(SeededRandomness random) {
        List<TxnMarker> markers = batches.tailMap(compacted ? everCommitted : highestStart, true).values().stream()
                .filter(batch -> batch.marker() != null && batch.offset() >= highestStart)
                .map(Batch::marker)
                .toList();
        if (markers.isEmpty()) {
            return "no marker to repeat";
        }
        TxnMarker marker = random.pick(markers);
        assertThat(log.transactions().appendMarker(marker, TxnBatches.TIME_MS, leaderEpoch))
                .isEqualTo(new AppendResult.Duplicate(end - 1, end - 1, log.end()));
        return "repeat " + marker;
    }

    private String commit(SeededRandomness random) {
        log.force();
        setHighWatermark(random.oneIn(2) ? end : boundaryFrom(highWatermark, random));
        log.transactions().replicatedBound(highWatermark);
        return "commit up to " + highWatermark;
    }

    private void setHighWatermark(long offset) {
        highWatermark = offset;
        everCommitted = Math.max(everCommitted, offset);
        log.committedBound(offset);
    }

    private long boundaryFrom(long lowest, SeededRandomness random) {
        List<Long> boundaries = new ArrayList<>(batches.tailMap(lowest, true).keySet());
        boundaries.add(end);
        return random.pick(boundaries);
    }

    /** Time passes, or the cleaner takes a few steps and is left in the middle of a pass. */
    private String pass(SeededRandomness random) {
        if (random.oneIn(3)) {
            for (int left = random.nextInt(40); left > 0; left--) {
                cleaner.step(CleanerRig.BACKOFF);
            }
            return "some steps";
        }
        cleaner.advance(Duration.ofSeconds(random.nextInt(70)));
        return "wait";
    }

    /** Sometimes of committed batches, as after an unclean election. */
    private String truncate(SeededRandomness random) {
        long offset = boundaryFrom(!compacted && random.oneIn(3) ? highestStart : everCommitted, random);
        assertThat(log.truncateTo(offset).offset()).isEqualTo(offset);
        // A truncation that is not forced may be undone by a power loss.
        log.force();
        truncateModel(offset);
        log.becomeLeader(++leaderEpoch);
        return "truncate to " + offset;
    }

    private void truncateModel(long offset) {
        batches.tailMap(offset, true).clear();
        end = offset;
        highWatermark = Math.min(highWatermark, offset);
        everCommitted = Math.min(everCommitted, offset);
    }

    private String shorten(SeededRandomness random) {
        if (random.oneIn(2)) {
            log.advanceStartOffset(log.startOffset() + random.nextInt((int) (highWatermark - log.startOffset()) + 1));
        }
        log.reconfigure(rig.config.with(rig.config.retention().withLimits(-1, random.nextInt(3_000))));
        log.applyRetention(cleaner.clock().wallMs());
        highestStart = Math.max(highestStart, log.startOffset());
        return "start at " + log.startOffset();
    }

    private String startAgain(SeededRandomness random) {
        end += 1 + random.nextInt(10);
        log.truncateFullyAndStartAt(end);
        log.force();
        batches.clear();
        highestStart = end;
        setHighWatermark(end);
        return "start again at " + end;
    }

    private String restart(SeededRandomness random) {
        int kind = random.nextInt(3);
        if (kind == 0) {
            cleaner.stop();
            rig.directories.closeCleanly();
        } else if (kind == 1) {
            rig.disk.processCrash();
        } else {
            rig.disk.powerLossOutOfOrder(random);
            rig.bootId = rig.bootId.map(before -> before + "'");
        }
        String damaged = random.oneIn(2) ? damage(random) : "";
        rig.start();
        log = rig.log();
        cleaner.start();
        log.becomeLeader(++leaderEpoch);
        assertThat(log.end().offset()).isBetween(kind < 2 ? end : everCommitted, end);
        truncateModel(log.end().offset());
        long checkpointed = Math.min(highWatermark, boundaryFrom(log.startOffset(), random));
        setHighWatermark(Math.max(log.startOffset(), checkpointed));
        return List.of("restart", "kill", "power loss").get(kind) + damaged + "; high watermark " + highWatermark;
    }

    /** Deletes or shortens some abort indexes and snapshots. */
    private String damage(SeededRandomness random) {
        StringBuilder trace = new StringBuilder();
        try {
            for (String name : rig.io.list(rig.partitionDirectory())) {
                Path file = rig.partitionDirectory().resolve(name);
                boolean isDerived =
                        name.endsWith(SegmentFiles.ABORTS_SUFFIX) || name.endsWith(ProducerSnapshots.SUFFIX);
                if (isDerived && random.oneIn(4)) {
                    rig.io.delete(file);
                    trace.append(", without ").append(name);
                } else if (isDerived && random.oneIn(4)) {
                    try (FileHandle handle = rig.io.openForAppend(file)) {
                        handle.truncate(random.nextInt((int) handle.size() + 1));
                    }
                    trace.append(", short ").append(name);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return trace.toString();
    }

    @Override
    public void check(SeededRandomness random) {
        cleaner.requireHealthy();
        assertThat(log.damage()).isEmpty();
        assertThat(log.end().offset()).isEqualTo(end);
        List<Txn> transactions = transactions();
        long stable = checkStableOffset(transactions);
        long from = log.startOffset() + (random.oneIn(2) ? 0 : random.nextInt((int) (stable - log.startOffset()) + 1));
        NavigableMap<Long, String> read = TxnBatches.readCommitted(log, from, highWatermark, 1 + random.nextInt(1_500));
        NavigableMap<Long, String> committed = committed(transactions);
        if (compacted) {
            // The cleaner may have seen a higher last stable offset before a restart.
            NavigableMap<Long, String> all = TxnBatches.readCommitted(log, from, end, 1 << 12);
            TxnBatches.assertCompactionOf(
                    all, committed.headMap(TxnBatches.lastStableOffset(log, end), false), Math.max(from, highestStart));
            assertThat(read).isEqualTo(new TreeMap<>(all).headMap(stable, false));
        } else {
            assertThat(read).isEqualTo(committed.subMap(from, stable));
            checkAborted(transactions, Math.max(from, highestStart), stable);
        }
    }

    private long checkStableOffset(List<Txn> transactions) {
        long lowest = highWatermark;
        long highest = highWatermark;
        for (Txn txn : transactions) {
            lowest = txn.markerOffset() >= highWatermark
                    ? Math.min(lowest, txn.range().firstOffset())
                    : lowest;
            for (Batch batch : txn.data()) {
                boolean holdsBack = txn.markerOffset() >= everCommitted && batch.nextOffset() > log.startOffset();
                highest = holdsBack ? Math.min(highest, batch.offset()) : highest;
            }
        }
        long stable = TxnBatches.lastStableOffset(log, highWatermark);
        assertThat(stable)
                .as("last stable offset")
                .isBetween(Math.max(lowest, log.startOffset()), Math.max(highest, log.startOffset()));
        log.transactions()
                .firstUnstable(highWatermark)
                .filter(start -> start.offset() >= log.startOffset())
                .ifPresent(start -> assertThat(start.position()).isEqualTo(log.positionOf(start.offset())));
        return stable;
    }

    private void checkAborted(List<Txn> transactions, long from, long to) {
        List<AbortedTxn> expected = transactions.stream()
                .filter(txn -> !txn.commit() && txn.markerOffset() != OPEN)
                .map(Txn::range)
                .filter(txn -> txn.firstOffset() < to && txn.markerOffset() >= from)
                .sorted(Comparator.comparingLong(AbortedTxn::firstOffset))
                .toList();
        if (from < to && expected.stream().allMatch(txn -> txn.firstOffset() >= highestStart)) {
            assertThat(log.transactions().aborted(from, to)).isEqualTo(expected);
        }
    }

    private NavigableMap<Long, String> committed(List<Txn> transactions) {
        List<Batch> visible = new ArrayList<>();
        batches.values().stream().filter(batch -> batch.producer() < 0).forEach(visible::add);
        transactions.stream().filter(Txn::commit).forEach(txn -> visible.addAll(txn.data()));
        NavigableMap<Long, String> records = new TreeMap<>();
        for (Batch batch : visible) {
            for (int i = 0; i < batch.entries().size(); i++) {
                records.put(batch.offset() + i, batch.entries().get(i));
            }
        }
        return records;
    }

    /** Those that have records. */
    private List<Txn> transactions() {
        List<Txn> all = new ArrayList<>();
        Map<Integer, List<Batch>> open = new HashMap<>();
        for (Batch batch : batches.values()) {
            if (batch.marker() == null && batch.producer() >= 0) {
                open.computeIfAbsent(batch.producer(), any -> new ArrayList<>()).add(batch);
            } else if (open.containsKey(batch.producer())) {
                all.add(new Txn(
                        open.remove(batch.producer()),
                        batch.offset(),
                        batch.marker().commit()));
            }
        }
        open.values().forEach(data -> all.add(new Txn(data, OPEN, false)));
        return all;
    }
}
