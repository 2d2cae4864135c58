package io.tidemark.server.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.Codec;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.status.States;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lag in a real log. */
final class LeaderLagsTest {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final long NOW_MS = 1_000_000;

    private final ManualClock clock = new ManualClock(NOW_MS, 0);
    private final Queue<Runnable> disk = new ArrayDeque<>();
    private final List<KafkaStorageException> storageFailures = new ArrayList<>();
    private Log log;
    private Partition replica;
    private Runnable onLookup = () -> {};
    private final LeaderLags leader = new LeaderLags(
            new LocalReplicas(
                    name -> {
                        onLookup.run();
                        return Optional.of(replica).filter(each -> name.equals(NAME));
                    },
                    null,
                    new StorageLatch(storageFailures::add)),
            clock,
            disk::add);

    @BeforeEach
    void openLog() throws IOException {
        SimDisk files = new SimDisk();
        Path directory = Path.of("/logs");
        files.createDurableDirectory(directory);
        log = LogDirectories.load(
                        files,
                        new ManualScheduler(clock),
                        LogDirectories.Settings.of(List.of(directory), LogConfig.DEFAULTS),
                        Runnable::run,
                        LoadProgress.SILENT)
                .open(NAME, States.TOPIC_ID, LogConfig.DEFAULTS);
        log.becomeFollower(0);
    }

    // Fails if: the age is taken from the batch's header, or from its first record
    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldTakeTheAgeOfTheRecordInTheMiddleOfABatch(Codec codec) {
        lead(batch(codec, 0, 900, 500, 700), batch(codec, 3, 100));

        assertThat(measure(0, 1, 2, 3, 4, 99))
                .containsExactly(lag(4, 900), lag(3, 500), lag(2, 700), lag(1, 100), lag(0, 0), lag(0, 0));
    }

    // Fails if: a placeholder, or a batch whose remaining records were all read, counts as an unread record
    @Test
    void shouldSkipWhatCompactionHasRemoved() {
        RecordBatch thinned = RecordBatch.at(batch(Codec.NONE, 0, 900, 800, 700), 0);
        lead(
                BatchCompactor.retain(thinned, thinned.select((key, offset) -> offset == 0), OptionalLong.empty()),
                new Placeholder(3, 9, 0, NOW_MS - 600).bytes(),
                batch(Codec.NONE, 10, 50),
                new Placeholder(11, 19, 0, NOW_MS - 40).bytes());

        assertThat(measure(0, 1, 5, 11)).containsExactly(lag(20, 900), lag(19, 50), lag(15, 50), lag(9, 0));
    }

    // Fails if: a marker has an age, so that a group that has read every record looks further behind each day
    @Test
    void shouldCountAMarkerAsKafkaDoesButGiveItNoAge() {
        lead(batch(Codec.NONE, 0, 900), marker(1), batch(Codec.NONE, 2, 50), marker(3));

        assertThat(measure(1, 3, 4)).containsExactly(lag(3, 50), lag(1, 0), lag(0, 0));
    }

    private static ByteBuffer marker(long offset) {
        ByteBuffer bytes =
                MarkerBatch.of(new TxnMarker(new ProducerIdAndEpoch(7, (short) 0), true, 0, offset), NOW_MS - 800);
        RecordBatch.at(bytes, 0).assign(offset, 0);
        return bytes;
    }

    @Test
    void shouldCountFromTheLogStartIfRecordsWereDeleted() {
        lead(batch(Codec.NONE, 0, 900, 800, 700));
        replica.deleteRecords(2);
        assertThat(measure(0)).containsExactly(new Lag(ErrorCode.NONE, 2, 3, 1, 700));

        replica.deleteRecords(3);
        assertThat(measure(0)).containsExactly(new Lag(ErrorCode.NONE, 3, 3, 0, 0));
    }

    @Test
    void shouldGiveNoAgeWithoutATimestampAndZeroForOneInTheFuture() {
        lead(batch(Codec.NONE, 0, NOW_MS - RecordBatchBuilder.NO_TIMESTAMP), batch(Codec.NONE, 1, -5_000));

        assertThat(measure(0, 1)).containsExactly(lag(2, Lag.UNKNOWN), lag(1, 0));
    }

    // Fails if: a position without lag is read, reads ignore the deadline, or the largest lag does not go first
    @Test
    void shouldReadTheLargestLagFirstAndStopInTime() {
        lead(batch(Codec.NONE, 0, 900, 800));
        AtomicInteger lookups = new AtomicInteger();
        onLookup = () -> {
            if (lookups.incrementAndGet() == 5) {
                clock.advanceMonotonicTo(LeaderLags.MAX_READ_TIME.toNanos());
            }
        };

        assertThat(measure(2, 2, 2)).containsOnly(lag(0, 0));
        assertThat(lookups).hasValue(3);
        lookups.set(2);
        assertThat(measure(1, 0))
                .containsExactly(lag(1, Lag.UNKNOWN), lag(2, 900 + LeaderLags.MAX_READ_TIME.toMillis()));
    }

    @Test
    void shouldGiveNoFiguresForAnotherTopicOrAsAFollowerOrAfterADiskFailure() {
        lead(batch(Codec.NONE, 0, 900));
        assertThat(measure(List.of(
                        new Position(NAME, new TopicId(7, 7), 0),
                        new Position(new TopicPartition("orders", 1), States.TOPIC_ID, 0))))
                .containsExactly(
                        Lag.unknown(ErrorCode.INCONSISTENT_TOPIC_ID),
                        Lag.unknown(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));

        replica.become(States.partition(0, 2, 2, 1, 2), 0);
        assertThat(measure(0)).containsExactly(Lag.unknown(ErrorCode.NOT_LEADER_OR_FOLLOWER));

        onLookup = () -> {
            throw new KafkaStorageException("the disk is gone");
        };
        assertThat(measure(0)).containsExactly(Lag.unknown(ErrorCode.KAFKA_STORAGE_ERROR));
        assertThat(storageFailures).hasSize(1);
    }

    @Test
    void shouldThrottleOnlyWhileTheQueueIsFull() {
        lead(batch(Codec.NONE, 0, 900));
        for (int i = 0; i < LeaderLags.MAX_REQUESTS; i++) {
            leader.measure(List.of(), Duration.ZERO, lags -> {});
        }

        assertThat(measure(0)).containsExactly(Lag.unknown(ErrorCode.THROTTLED));
        assertThat(measure(0)).containsExactly(lag(1, 900));
    }

    @Test
    void shouldSayWhereTheCommittedEpochEnds() {
        lead(batch(Codec.NONE, 0, 900, 800));
        List<Position> sent = List.of(
                new Position(NAME, States.TOPIC_ID, 5, 0),
                new Position(NAME, States.TOPIC_ID, 5, 9),
                new Position(NAME, States.TOPIC_ID, 5));

        assertThat(measure(LagMapper.positions(LagMapper.toWire(sent, Duration.ZERO))))
                .extracting(Lag::epochEnd)
                .containsExactly(2L, Lag.UNKNOWN, Lag.UNKNOWN);
    }

    private void lead(ByteBuffer... batches) {
        for (ByteBuffer batch : batches) {
            log.appendAsFollower(batch, 0);
        }
        replica = new Partition(
                log, 1, () -> 1, ReplicaSettings.DEFAULTS, log.end().offset());
        replica.become(States.partition(0, 1, 1, 1, 2), 0);
    }

    private static ByteBuffer batch(Codec codec, long baseOffset, long... agesMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(codec, 1 << 16, 1 << 16);
        for (long ageMs : agesMs) {
            builder.tryAppend(NOW_MS - ageMs, ByteBuffer.allocate(1), ByteBuffer.allocate(1), List.of());
        }
        ByteBuffer bytes = builder.build(ProducerStamp.NONE);
        RecordBatch.at(bytes, 0).assign(baseOffset, 0);
        return bytes;
    }

    private Lag lag(long records, long ageMs) {
        return new Lag(ErrorCode.NONE, 0, log.end().offset(), records, ageMs);
    }

    private List<Lag> measure(long... offsets) {
        return measure(LongStream.of(offsets)
                .mapToObj(offset -> new Position(NAME, States.TOPIC_ID, offset))
                .toList());
    }

    private List<Lag> measure(List<Position> positions) {
        List<Lag> lags = new ArrayList<>();
        leader.measure(positions, Duration.ofDays(1), lags::addAll);
        while (!disk.isEmpty()) {
            disk.remove().run();
        }
        return lags;
    }
}
