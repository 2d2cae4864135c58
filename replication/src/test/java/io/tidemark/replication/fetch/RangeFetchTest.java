package io.tidemark.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.DiskIo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which fetches get ranges of a real file in place of bytes. */
@EnabledOnOs(OS.LINUX)
final class RangeFetchTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final String VALUE = "x".repeat(200_000);
    private static final int MAX_BYTES = 1 << 20;

    private final SlowDirectories rig = new SlowDirectories();
    private final ReadBufferPool pool = new ReadBufferPool(8 << 20);
    private LogDirectories directories;
    private Log log;
    private DiskIo.Directory disk;

    @BeforeEach
    void lead(@TempDir Path root) {
        directories = LogDirectories.load(
                new DiskFiles(),
                rig.loops.scheduler(),
                LogDirectories.Settings.of(List.of(root), LogConfig.DEFAULTS),
                Runnable::run,
                LoadProgress.SILENT);
        log = directories.open(P0, TestLogs.TOPIC_ID, LogConfig.DEFAULTS);
        disk = rig.io.of(root);
        rig.broker.add(log);
        rig.broker.become(TestStates.led(P0, 1, 1, 1, 1));
        rig.broker.produce(Acks.ALL, 1_000, P0, TestLogs.batch(VALUE));
    }

    @AfterEach
    void close() {
        rig.broker.assertNothingFailed();
        directories.closeAtOnce();
    }

    private List<ConsumerFetch.Result> fetch(ReaderKind reader, boolean acceptsRanges, int maxBytes, int entries) {
        ReadLease lease = pool.lease();
        if (acceptsRanges) {
            lease.acceptRanges();
        }
        List<ConsumerFetch.Entry> asked =
                Collections.nCopies(entries, new ConsumerFetch.Entry(P0, -1, 0, -1, MAX_BYTES));
        List<ConsumerFetch.Result> results = new ArrayList<>();
        rig.broker
                .fetchHandler()
                .fetch(
                        new ConsumerFetch.Request(0, 1, maxBytes, asked, reader, lease, Isolation.READ_COMMITTED),
                        results::addAll);
        rig.loops.runAll();
        assertThat(lease.ranges().isEmpty()).isTrue();
        return results;
    }

    private ConsumerFetch.Result fetch() {
        return fetch(ReaderKind.KAFKA, true, MAX_BYTES, 1).get(0);
    }

    private void assertCopied(ConsumerFetch.Result result) {
        assertThat(result.rangeBytes()).isZero();
        assertThat(result.batches().remaining()).isEqualTo(log.sizeBytes());
    }

    @Test
    void shouldGiveRangesOnlyToKafkasClientsWhoseTransportTakesThem() {
        assertThat(fetch().rangeBytes()).isEqualTo(log.sizeBytes());
        assertCopied(fetch(ReaderKind.KAFKA, false, MAX_BYTES, 1).get(0));
        assertCopied(fetch(ReaderKind.NATIVE, true, MAX_BYTES, 1).get(0));
    }

    @Test
    void shouldCountRangesAgainstTheLimitOfTheResponse() {
        int sizeBytes = (int) log.sizeBytes();

        assertThat(fetch(ReaderKind.KAFKA, true, 3 * sizeBytes - 1, 3))
                .extracting(ConsumerFetch.Result::sizeBytes)
                .containsExactly(sizeBytes, sizeBytes, 0);
    }

    @Test
    void shouldListTheAbortedTransactionsOfARangeAndEndItBeforeAnOpenOne() {
        new TestProducer(rig.broker, P0, 7).send(VALUE).abort();
        long stableBytes = log.sizeBytes();
        new TestProducer(rig.broker, P0, 8).send(VALUE);

        ConsumerFetch.Result result = fetch();

        assertThat(result.rangeBytes()).isEqualTo(stableBytes);
        assertThat(result.aborted()).extracting(AbortedTxn::producerId).containsExactly(7L);
    }

    @Test
    void shouldCopyWhileTheDirectoryReadsSlowly() {
        rig.slowDown(disk.reads().timer());
        assertCopied(fetch());

        rig.speedUp(disk.reads().timer());
        assertThat(fetch().rangeBytes()).isPositive();
    }

    @Test
    void shouldCopyForTenTimesAsLongAsATransferHasBlocked() {
        IntConsumer stop = disk.transfers().start();
        rig.pass(Duration.ofMillis(200));
        stop.accept(1);

        rig.pass(Duration.ofMillis(1_900));
        assertCopied(fetch());
        rig.pass(Duration.ofMillis(100));
        assertThat(fetch().rangeBytes()).isPositive();
    }
}
