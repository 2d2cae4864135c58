package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.ProducerStamp;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The logs of a broker with a heap of 1 MiB: 256 producer states, 64 segments and 8,192 index entries. */
final class LogLimitsTest {
    private static final long HEAP_BYTES = 1 << 20;
    private static final int LOGS = 4;
    private static final int MINIMUM = 16;
    private static final TopicId TOPIC_ID = new TopicId(1, 2);

    private final SimDisk disk = new SimDisk();
    private LogDirectories logs = load();

    private LogDirectories load() {
        LogDirectories.Settings settings = LogDirectories.Settings.of(List.of(Path.of("/data")), LogConfig.DEFAULTS)
                .withHeap(HEAP_BYTES);
        return LogDirectories.load(
                disk, new ManualScheduler(new ManualClock()), settings, Runnable::run, LoadProgress.SILENT);
    }

    private Log leader(int partition, LogConfig config) {
        Log log = logs.open(new TopicPartition("t", partition), TOPIC_ID, config);
        log.becomeLeader(0);
        return log;
    }

    private static ByteBuffer first(long producerId) {
        return Batches.of(new ProducerStamp(producerId, (short) 0, 0), "v");
    }

    /** Half of the logs lead and half follow; each gets the first batch of 300 producers. */
    private void fillWithProducers() {
        for (int partition = 0; partition < LOGS; partition++) {
            Log log = leader(partition, LogConfig.DEFAULTS);
            boolean follows = partition % 2 == 1;
            if (follows) {
                log.becomeFollower(0);
            }
            for (int id = 0; id < 300; id++) {
                AppendResult result = follows
                        ? log.appendAsFollower(Batches.at(id, 0, first(id)), 0)
                        : log.appendAsLeader(first(id), 0);
                assertThat(result).isInstanceOf(AppendResult.Appended.class);
            }
        }
    }

    private void assertBoundedAndNoRetryIsWrittenAgain() {
        SharedLimit producers = logs.limits().producers();
        assertThat(producers.used()).isBetween(producers.limit() / 2, producers.limit() + LOGS * MINIMUM);
        for (int partition = 0; partition < LOGS; partition++) {
            Log log = leader(partition, LogConfig.DEFAULTS);
            for (int id = 0; id < 300; id++) {
                assertThat(log.appendAsLeader(first(id), 0)).isNotInstanceOf(AppendResult.Appended.class);
            }
            assertThat(log.appendAsLeader(first(0), 0))
                    .isInstanceOfSatisfying(
                            AppendResult.Refused.class,
                            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID));
            assertThat(log.appendAsLeader(first(299), 0)).isInstanceOf(AppendResult.Duplicate.class);
            assertThat(log.appendAsLeader(first(300), 0)).isInstanceOf(AppendResult.Appended.class);
        }
    }

    @Test
    void shouldBoundProducersOfLeadersAndFollowersWithoutWritingARetryTwice() {
        fillWithProducers();

        assertThat(logs.limits().producers().hits())
                .isEqualTo(LOGS * 300 - logs.limits().producers().used());
        assertBoundedAndNoRetryIsWrittenAgain();
    }

    @Test
    void shouldRememberEvictionsThroughACleanStop() {
        fillWithProducers();

        logs.closeCleanly();
        logs = load();

        assertBoundedAndNoRetryIsWrittenAgain();
    }

    @Test
    void shouldStayBoundedWhenStatesAreRebuiltAfterACrash() {
        fillWithProducers();

        disk.processCrash();
        logs = load();

        assertBoundedAndNoRetryIsWrittenAgain();
    }

    @Test
    void shouldLeaveRoomForOtherLogsAndTakeBackWhatADeletedLogHeld() {
        Log greedy = leader(0, LogConfig.DEFAULTS);
        Log modest = leader(1, LogConfig.DEFAULTS);
        IntStream.range(0, 1_000).forEach(id -> greedy.appendAsLeader(first(id), 0));

        IntStream.range(0, 60).forEach(id -> modest.appendAsLeader(first(id), 0));
        logs.delete(greedy.partition(), TOPIC_ID);

        assertThat(logs.limits().producers().used()).isEqualTo(60);
        assertThat(logs.limits().segments().used()).isEqualTo(1);
    }

    @Test
    void shouldBoundTheSegmentsThatOneAppendOrTimestampsCanForce() {
        Log small = leader(0, LogConfig.DEFAULTS.withSegmentBytes(1_024));
        Log timed = leader(1, LogConfig.DEFAULTS);

        small.appendAsLeader(
                Batches.join(Collections.nCopies(500, Batches.ofSize(1_000)).toArray(ByteBuffer[]::new)), 0);
        for (int i = 0; i < 500; i++) {
            timed.appendAsLeader(Batches.timed(Duration.ofDays(8L * i).toMillis()), 0);
        }

        SharedLimit segments = logs.limits().segments();
        assertThat(segments.used()).isBetween(segments.limit() / 2, segments.limit() + 2 * MINIMUM);
        assertThat(segments.hits()).isPositive();
        assertThat(LogRig.outline(small)).hasSize(500);
        assertThat(LogRig.outline(timed)).hasSize(500);
    }

    @Test
    void shouldRollBeforeActiveIndexesFillTheHeap() {
        Log log = leader(0, LogConfig.DEFAULTS.withIndex(0, 10 << 20));
        SharedLimit entries = logs.limits().indexEntries();

        for (int count : new int[] {100, 100, 20_000, 100}) {
            log.appendAsLeader(
                    Batches.join(Collections.nCopies(count, Batches.of("v")).toArray(ByteBuffer[]::new)), 0);
            assertThat(entries.used()).isBetween(1L, entries.limit());
        }

        assertThat(entries.hits()).isPositive();
        assertThat(LogRig.outline(log)).hasSize(20_300);
    }
}
