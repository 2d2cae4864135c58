package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.AbortedTxn;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.sweep.SwallowsStorageFailures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lost, stale or damaged abort index never passes for a complete one. Segments hold about twelve batches. */
final class AbortIndexesTest {
    private LogRig rig = new LogRig(LogRig.CONFIG.withSegmentBytes(1_000));

    private void fill(int batches) {
        SegmentedLog log = rig.leader();
        for (int i = 0; i < batches; i++) {
            ScriptedTransactions.appendNext(log, 0);
        }
    }

    private List<Path> indexes() throws Exception {
        return rig.filesWith(SegmentFiles.ABORTS_SUFFIX).stream()
                .map(rig.partitionDirectory()::resolve)
                .toList();
    }

    private byte[] read(Path file) throws IOException {
        try (FileHandle handle = rig.io.openForRead(file)) {
            return handle.content(Integer.MAX_VALUE);
        }
    }

    private void write(Path file, byte[] content) throws IOException {
        try (FileHandle handle = rig.io.openForAppend(file)) {
            handle.truncate(0);
            handle.append(ByteBuffer.wrap(content));
        }
    }

    private void startAndCheck() {
        rig.start();
        ScriptedTransactions.check(rig.log(), false);
        rig.directories.closeCleanly();
    }

    @Test
    void shouldRebuildAnIndexThatIsMissingShortenedOrChangedAfterACleanStop() throws Exception {
        fill(32);
        rig.directories.closeCleanly();
        assertThat(indexes()).hasSize(3);

        for (Path file : indexes()) {
            byte[] whole = read(file);
            rig.io.delete(file);
            startAndCheck();
            for (int at = 0; at < whole.length; at += 4) {
                byte[] changed = whole.clone();
                changed[at + 3] ^= 1;
                for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
                    write(file, damaged);
                    startAndCheck();
                    assertThat(read(file)).isEqualTo(whole);
                }
            }
        }
    }

    @Test
    void shouldRebuildAnIndexOfAnEarlierStopOrOfAnotherSegment() throws Exception {
        fill(5);
        rig.restartCleanly();
        byte[] earlier = read(indexes().get(0));
        fill(27);
        rig.directories.closeCleanly();

        write(indexes().get(1), read(indexes().get(2)));
        write(indexes().get(0), earlier);

        startAndCheck();
    }

    @Test
    void shouldKeepTheSnapshotFromWhichTheActiveSegmentsIndexIsRebuilt() throws Exception {
        fill(26);
        List<String> segments = rig.filesWith(SegmentFiles.LOG_SUFFIX);

        for (int i = 0; i < 4; i++) {
            fill(1);
            rig.restartCleanly();
        }

        assertThat(rig.filesWith(ProducerSnapshots.SUFFIX))
                .hasSize(3)
                .contains(segments.get(2).replace(SegmentFiles.LOG_SUFFIX, ProducerSnapshots.SUFFIX));
    }

    @Test
    @SwallowsStorageFailures
    void shouldFailRatherThanAnswerFromAnIndexThatIsDamagedWhileInUse() throws Exception {
        fill(32);
        byte[] content = read(indexes().get(0));
        content[10] ^= 1;
        write(indexes().get(0), content);

        assertThatThrownBy(() -> rig.log().transactions().aborted(0, 32)).isInstanceOf(KafkaStorageException.class);

        rig.crash();
        ScriptedTransactions.check(rig.log(), false);
    }

    @Test
    void shouldTakeADamagedMarkerForAnAbortOnlyIfTheIndexIsLostToo() throws Exception {
        fill(32);
        long commitOffset = 7;
        int lastByte = (int) rig.log().positionOf(commitOffset + 1) - 1;
        rig.directories.closeCleanly();
        Path segment = new SegmentFiles(rig.partitionDirectory(), 0).log();
        byte[] content = read(segment);
        content[lastByte] ^= 1;
        write(segment, content);

        rig.start();
        assertThat(rig.log().transactions().aborted(0, 8)).containsExactly(new AbortedTxn(1, 0, 4));
        rig.directories.closeCleanly();
        rig.io.delete(indexes().get(0));
        rig.start();

        assertThat(rig.log().transactions().aborted(0, 8))
                .containsExactly(new AbortedTxn(1, 0, 4), new AbortedTxn(2, 1, commitOffset));
    }

    @Test
    @Tag("slow")
    @SwallowsStorageFailures
    void shouldComeBackRightWhicheverFileOperationFails() {
        LogConfig config = CleanerRig.compacted(500);
        config = config.with(config.compaction().withDeleteRetention(Duration.ZERO));
        boolean wasHit = true;
        for (long call = 1; wasHit; call++) {
            SimDisk disk = new SimDisk();
            FaultPlan plan = FaultPlan.failCall(call);
            try {
                rig = new LogRig(config, disk, new FaultFiles(disk, plan, delay -> {}));
                fill(22);
                rig.log().truncateTo(11);
                fill(18);
                rig.restartCleanly();
                fill(3);
                cleanAll();
            } catch (KafkaStorageException e) {
                assertThat(plan.hits()).as("the cause of %s", e).isNotEmpty();
            }
            wasHit = !plan.hits().isEmpty();
            if (call % 2 == 0) {
                disk.processCrash();
            } else {
                disk.powerLossOutOfOrder(new SeededRandomness(call));
            }
            SegmentedLog healed = new LogRig(config, disk).log();
            assertThatCode(() -> ScriptedTransactions.check(healed, true))
                    .as("after %s of operation and seed %d", plan.hits(), call)
                    .doesNotThrowAnyException();
        }
    }

    // Fails if: LogCleaning.deleteOutdatedSnapshots deletes nothing.
    @Test
    void shouldNotRebuildFromASnapshotThatAwaitsAMarkerWhichWasCleanedAway() throws Exception {
        LogConfig config = CleanerRig.compacted(100);
        rig = new LogRig(config.with(config.compaction().withDeleteRetention(Duration.ZERO)));
        LogTransactions transactions = rig.leader().transactions();
        transactions.append(TxnBatches.data(7, 0, 0, "k=aborted"), 0, UnknownProducers.NEW_ONLY, 1);
        transactions.appendMarker(TxnBatches.marker(7, 1, false, 1), TxnBatches.TIME_MS, 0);
        CleanerRig.write(rig.log(), CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, 0), 1_000, "k=v"));
        CleanerRig.write(rig.log(), "x=1");
        cleanAll();
        assertThat(CleanerRig.records(rig.log())).containsExactly("2:k=v", "3:x=1");

        for (String name : rig.filesWith(ProducerSnapshots.SUFFIX)) {
            if (SegmentFiles.offsetIn(name, ProducerSnapshots.SUFFIX).orElseThrow() > 1) {
                rig.io.delete(rig.partitionDirectory().resolve(name));
            }
        }
        rig.crash();

        assertThat(rig.log().transactions().firstUnstable(4)).isEmpty();
    }

    private void cleanAll() {
        SegmentedLog log = rig.log();
        log.committedBound(log.force().offset());
        log.transactions().replicatedBound(log.end().offset());
        new CleanerRig(rig).advance(CleanerRig.BACKOFF.multipliedBy(2));
    }

    @Test
    void shouldDeleteAnIndexWithItsSegment() throws Exception {
        fill(32);
        SegmentedLog log = rig.log();
        log.committedBound(32);
        log.advanceStartOffset(20);

        log.applyRetention(0);
        assertThat(indexes()).hasSize(2);
        log.truncateFullyAndStartAt(100);

        assertThat(indexes()).isEmpty();
        assertThat(log.transactions().aborted(0, 100)).isEmpty();
    }

    @Test
    void shouldFindARangeInALargeIndexAndShowItToOfflineTools() throws Exception {
        rig = new LogRig();
        fill(12_000);
        rig.crash();

        assertThat(rig.log().transactions().aborted(6_002, 6_010))
                .containsExactly(new AbortedTxn(1, 6_000, 6_004), new AbortedTxn(2, 6_009, 6_015));
        List<AbortIndex.Entry> entries = new ArrayList<>();
        assertThat(AbortIndex.read(rig.io, indexes().get(0), 0, entries::add))
                .isEqualTo(new AbortIndex.Content(1_250, OptionalLong.of(12_000), false));
        assertThat(entries.get(0)).isEqualTo(new AbortIndex.Entry(new AbortedTxn(1, 0, 4), 1));
    }
}
