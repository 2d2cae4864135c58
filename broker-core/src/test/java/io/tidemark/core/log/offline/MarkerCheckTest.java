package io.tidemark.core.log.offline;

import static io.tidemark.core.log.offline.OfflineRig.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Batches;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.log.UnknownProducers;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In the last segment producer 1 aborts offset 6 at 7, producer 2 commits 8 at 9, and producer 3 leaves 10 open. */
final class MarkerCheckTest {
    private final OfflineRig rig = new OfflineRig();
    private final SegmentFiles last = new SegmentFiles(PARTITION, 4);

    MarkerCheckTest() {
        LogDirectories directories = LogDirectories.load(
                rig.disk,
                new ManualScheduler(new ManualClock()),
                LogDirectories.Settings.of(List.of(OfflineRig.DATA), LogConfig.DEFAULTS),
                Runnable::run,
                LoadProgress.SILENT);
        Log log = directories.open(new TopicPartition("t", 0), new TopicId(1, 2), LogConfig.DEFAULTS);
        log.becomeLeader(4);
        for (int producer = 1; producer <= 3; producer++) {
            ByteBuffer batch = Batches.ofSize(OfflineRig.BATCH_BYTES);
            RecordBatch.at(batch, 0).stampTransactional(new ProducerStamp(producer, (short) 0, 0));
            log.transactions().append(batch, 4, UnknownProducers.NEW_ONLY, 1);
            if (producer < 3) {
                log.transactions()
                        .appendMarker(
                                new TxnMarker(new ProducerIdAndEpoch(producer, (short) 1), producer == 2, 9, 1), 1, 4);
            }
        }
        directories.closeCleanly();
    }

    private List<String> findingsWith(AbortedTxn... entries) throws IOException {
        new AbortIndex(rig.disk, last)
                .append(Stream.of(entries)
                        .map(txn -> new AbortIndex.Entry(txn, 0))
                        .toList());
        rig.findings.clear();
        rig.verify(PARTITION);
        return rig.findings.stream().map(Finding::what).toList();
    }

    @Test
    void shouldAcceptTransactionsAndNameTheOpenOne() throws IOException {
        Verification result = rig.verify(PARTITION, LogVerifier.Depth.RECORDS);

        assertThat(rig.findings).isEmpty();
        assertThat(result.unknown()).singleElement().asString().contains("producer 3 and begins at offset 10");
    }

    @Test
    void shouldReadAMarker() throws IOException {
        FoundRecord found = new LogFinder(rig.disk, rig)
                .find(PARTITION, new Sought.AtOffset(7))
                .orElseThrow();

        assertThat(found.batch().marker()).contains(new TxnMarker(new ProducerIdAndEpoch(1, (short) 1), false, 9, 1));
    }

    @Test
    void shouldFindEachWayInWhichAnIndexDisagrees() throws IOException {
        AbortedTxn right = new AbortedTxn(1, 6, 7);

        assertThat(findingsWith()).singleElement().asString().contains("lacks the transaction of producer 1");
        assertThat(findingsWith(new AbortedTxn(1, 7, 7)))
                .singleElement()
                .asString()
                .contains("from offset 6");
        assertThat(findingsWith(right, new AbortedTxn(2, 8, 9)))
                .singleElement()
                .asString()
                .contains("offset 9 does not match");
        assertThat(findingsWith(right, new AbortedTxn(2, 8, 10)))
                .singleElement()
                .asString()
                .contains("no marker");
    }

    @Test
    void shouldReportADamagedIndexOnce() throws IOException {
        rig.flip(last.aborts(), 3);

        rig.verify(PARTITION);

        assertThat(rig.findings)
                .singleElement()
                .satisfies(found -> assertThat(found.what()).contains("damaged after 0 entries"));
    }
}
