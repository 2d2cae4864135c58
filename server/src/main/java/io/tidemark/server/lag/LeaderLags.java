package io.tidemark.server.lag;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.TopicIdCheck;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.EmptyBatchSkipper;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures lag in the partitions that this broker leads. Offsets come from memory. An age costs a read of one batch, so ages are read for a
 * limited time, the largest lag first. Thread-safe; never blocks the caller.
 */
public final class LeaderLags {
    /** In one request. */
    public static final int MAX_POSITIONS = 2_000;

    /** Requests that run or wait; more are THROTTLED. */
    public static final int MAX_REQUESTS = 64;

    /** Counted from a request's arrival, so it bounds the wait of later requests too. */
    public static final Duration MAX_READ_TIME = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLags.class);

    private final LocalReplicas replicas;
    private final Clock clock;
    private final Executor disk;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);

    /** @param disk runs what may wait for a disk */
    public LeaderLags(LocalReplicas replicas, Clock clock, Executor disk) {
        this.replicas = replicas;
        this.clock = clock;
        this.disk = disk;
    }

    /**
     * @param readTime after which no further record is read
     * @param callback gets one lag for each position, in order, on any thread; not called after a stop
     */
    public void measure(List<Position> positions, Duration readTime, Consumer<List<Lag>> callback) {
        if (!requests.tryAcquire()) {
            callback.accept(Collections.nCopies(positions.size(), Lag.unknown(ErrorCode.THROTTLED)));
            return;
        }
        long deadlineNs =
                clock.monotonicNs() + (readTime.compareTo(MAX_READ_TIME) < 0 ? readTime : MAX_READ_TIME).toNanos();
        disk.execute(() -> {
            try {
                callback.accept(measureAll(positions, deadlineNs));
            } finally {
                requests.release();
            }
        });
    }

    private List<Lag> measureAll(List<Position> positions, long deadlineNs) {
        Lag[] lags = positions.stream()
                .map(each -> at(each, replica -> offsets(replica, each)))
                .toArray(Lag[]::new);
        List<Integer> behind = IntStream.range(0, lags.length)
                .filter(i -> lags[i].records() > 0)
                .boxed()
                .sorted(Comparator.comparingLong(i -> -lags[i].records()))
                .toList();
        for (int i : behind) {
            if (deadlineNs - clock.monotonicNs() <= 0) {
                break;
            }
            Lag lag = lags[i];
            lags[i] = at(positions.get(i), replica -> lag.withAge(ageMs(replica, lag.highWatermark() - lag.records())));
        }
        return List.of(lags);
    }

    private Lag at(Position position, Function<Partition, Lag> step) {
        try {
            return replicas.partition(position.partition())
                    .map(replica -> TopicIdCheck.fails(position.topicId(), replica)
                            ? Lag.unknown(ErrorCode.INCONSISTENT_TOPIC_ID)
                            : step.apply(replica))
                    .orElseGet(() -> Lag.unknown(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            return Lag.unknown(ErrorCode.KAFKA_STORAGE_ERROR);
        } catch (RuntimeException e) {
            LOG.error("cannot measure the lag in {}", position.partition(), e);
            return Lag.unknown(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private static Lag offsets(Partition replica, Position position) {
        // The start is read first, so that it is not above the high watermark.
        long start = replica.tier().logStartOffset();
        OffsetLookup latest = replica.consumerReads().lookup(OffsetLookup.Which.LATEST, -1);
        if (!(latest instanceof OffsetLookup.Found end)) {
            return Lag.unknown(((OffsetLookup.Refused) latest).error());
        }
        long records = Math.max(0, end.offset() - Math.max(start, position.offset()));
        return new Lag(
                ErrorCode.NONE,
                start,
                end.offset(),
                records,
                records == 0 ? 0 : Lag.UNKNOWN,
                copiedEnd(replica, end.offset()),
                epochEnd(replica, position.leaderEpoch()));
    }

    private static long epochEnd(Partition replica, int epoch) {
        return epoch >= 0 && replica.consumerReads().endOfEpoch(epoch, -1) instanceof OffsetLookup.Found found
                ? found.offset()
                : Lag.UNKNOWN;
    }

    /** The state is read after the high watermark, so that no own record counts as a copy. */
    private static long copiedEnd(Partition replica, long highWatermark) {
        MirrorState mirror = replica.state().map(PartitionState::mirror).orElse(MirrorState.NONE);
        if (!mirror.isSwitched()) {
            return mirror.isMirror() ? highWatermark : Lag.UNKNOWN;
        }
        return replica.consumerReads().endOfEpoch(mirror.firstOwnEpoch() - 1, -1) instanceof OffsetLookup.Found found
                ? Math.min(highWatermark, found.offset())
                : Lag.UNKNOWN;
    }

    /** The age of the first record at or after the offset. The skipper passes, within its budget, markers and what compaction has emptied.
     * A tiered record that is not cached has no known age; the read loads it for the next measurement. */
    private long ageMs(Partition replica, long offset) {
        ConsumerFetch.Entry entry = new ConsumerFetch.Entry(replica.partition(), -1, offset, -1, 1);
        ConsumerReads.Request request =
                ConsumerReads.Request.of(ReaderKind.KAFKA).withSkipper(EmptyBatchSkipper.skippingMarkers());
        ConsumerRead read = replica.consumerReads().read(request, entry, 1, ReadRequest.Minimum.ONE_BATCH);
        if (!(read instanceof ConsumerRead.Data data)) {
            return Lag.UNKNOWN;
        }
        for (RecordBatch batch : RecordBatches.of(data.batches())) {
            for (LogRecord record : batch.records()) {
                if (record.offset() >= offset && !batch.isControl()) {
                    return record.timestampMs() < 0 ? Lag.UNKNOWN : Math.max(0, clock.wallMs() - record.timestampMs());
                }
            }
        }
        return data.onlyEmpty() ? 0 : Lag.UNKNOWN;
    }
}
