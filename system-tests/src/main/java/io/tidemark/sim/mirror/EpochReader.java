package io.tidemark.sim.mirror;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.EventLoop;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.check.AbortedList;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A model of Java's consumer (KIP-320), served by the Kafka handlers of the mirror's brokers. Its position has the epoch of the record
 * before it, and it validates that with each new leader.
 */
final class EpochReader {
    private static final Duration TIMEOUT = Duration.ofMillis(700);
    private static final int LAST_FETCH_BY_NAME = 12;
    private static final int MAX_WAIT_MS = 200;
    private static final int MAX_BYTES = 600;
    private static final int LONGEST_PAUSE_MS = 100;
    private static final int SEEK_ONE_IN = 4;
    private static final int AHEAD_ONE_IN = 4;

    private final CopiedLog log;
    private final TopicPartition partition;
    private final Isolation isolation;
    private final ReadChecks checks;
    private final Counts counts;
    private final ProcessThreads threads;
    private final EventLoop loop;
    private final SourceCluster brokers;
    private final List<RecordMark> read = new ArrayList<>();
    private BooleanSupplier mayJump = () -> false;
    private Optional<ClientHistory.Reader> recorded = Optional.empty();

    /** The time to look up if the offset is -1. */
    private long reset = OffsetQueries.EARLIEST;

    private long offset = -1;
    private int epoch = -1;
    private int validatedIn = -1;

    /** Whether the position is one of the source that the mirror lacked, and no batch has come since. */
    private boolean wasAhead;

    EpochReader(ProcessThreads threads, KafkaNetwork network, CopiedLog log, Isolation isolation, Counts counts) {
        this.log = log;
        this.partition = log.partition();
        this.isolation = isolation;
        this.checks = new ReadChecks(log);
        this.counts = counts;
        this.threads = threads;
        this.loop = threads.open("consumer");
        this.brokers = new SourceCluster(network.sourcesOf(threads), "mirror", "", loop, TIMEOUT);
    }

    /** Reads from the log start on, once. */
    void start() {
        loop.execute(this::locate);
    }

    /**
     * Now and then it begins again at the start, at the end, or at an offset that was committed at the source.
     *
     * @param areEpochsTrue whether the mirror was told the truth about the epochs of its gaps
     */
    void startJumping(BooleanSupplier areEpochsTrue, ClientHistory history) {
        recorded = Optional.of(history.newReader(log, isolation));
        mayJump = () -> areEpochsTrue.getAsBoolean() && threads.randomness().oneIn(SEEK_ONE_IN);
        start();
    }

    void stop() {
        threads.die();
    }

    /** -1 until it is known. */
    long position() {
        return offset;
    }

    /** What the application got since the position was last set. */
    List<RecordMark> read() {
        return read;
    }

    private void locate() {
        call(
                brokers.metadata(List.of(partition.topic())),
                metadata -> metadata.leader(partition)
                        .ifPresentOrElse(
                                leader -> call(
                                        brokers.shared(leader.brokerId()),
                                        connection -> poll(connection, leader.epoch())),
                                this::retry));
    }

    private void poll(SourceConnection leader, int leaderEpoch) {
        OffsetQueries queries = new OffsetQueries(brokers, leader);
        if (offset < 0) {
            call(
                    queries.offsets(one(leaderEpoch), reset, isolation),
                    found -> onFound(found, leader, leaderEpoch, start -> seek(start.offset(), start.epoch())));
        } else if (epoch > leaderEpoch) {
            if (log.leader()
                    .filter(current -> current.view().leaderEpoch() < epoch)
                    .isPresent()) {
                // A mirror's leader epoch is above only those of the source that it has seen.
                if (!wasAhead) {
                    checks.onFall(offset, "has epoch " + epoch + ", above the leader's");
                }
                seek(-1, -1);
            }
            retry();
        } else if (epoch >= 0 && validatedIn != leaderEpoch) {
            call(
                    queries.epochEnds(one(new OffsetQueries.EpochQuery(leaderEpoch, epoch))),
                    found -> onFound(found, leader, leaderEpoch, end -> validate(end, leaderEpoch)));
        } else {
            fetch(leader, leaderEpoch);
        }
    }

    private void onFound(
            SortedMap<TopicPartition, OffsetQueries.Found> all,
            SourceConnection leader,
            int leaderEpoch,
            Consumer<OffsetQueries.Found> step) {
        OffsetQueries.Found found = Objects.requireNonNull(all.get(partition));
        if (found.error() == KafkaError.NONE) {
            step.accept(found);
            poll(leader, leaderEpoch);
        } else {
            retry();
        }
    }

    private void validate(OffsetQueries.Found end, int leaderEpoch) {
        counts.add(MirrorCoverage.VALIDATIONS);
        validatedIn = leaderEpoch;
        if (end.offset() < offset) {
            onBeyondEnd(offset, "is told that its epoch " + epoch + " ends at " + end.offset());
            // The epoch may end in copies that are not committed yet, and that the next leader lacks.
            boolean staysAhead = wasAhead && log.wasSwitched() && !log.hasCopiedUpTo(end.offset());
            seek(end.offset(), end.epoch());
            wasAhead = staysAhead;
            validatedIn = leaderEpoch;
        }
    }

    private void onBeyondEnd(long position, String what) {
        if (!isCutOffBySwitch(position)) {
            checks.onFall(position, what);
        }
    }

    private boolean isCutOffBySwitch(long position) {
        return log.excuses(Excuse.UNCOPIED_AT_FAILOVER, wasAhead && log.wasSwitched() && !log.hasCopiedUpTo(position));
    }

    private void fetch(SourceConnection leader, int leaderEpoch) {
        FetchMessages.Topic topic = new FetchMessages.Topic(
                partition.topic(),
                Absent.TOPIC_ID,
                List.of(new FetchMessages.Partition(partition.partition(), leaderEpoch, offset, -1, -1, MAX_BYTES)));
        int level = isolation == Isolation.READ_COMMITTED ? 1 : 0;
        FetchMessages.Request request =
                new FetchMessages.Request(-1, MAX_WAIT_MS, 1, MAX_BYTES, level, 0, -1, List.of(topic), List.of(), "");
        call(leader.call(FetchMessages.API, LAST_FETCH_BY_NAME, request, TIMEOUT), response -> {
            FetchMessages.PartitionResult result =
                    response.responses().getFirst().partitions().getFirst();
            if (result.errorCode() == KafkaError.NONE) {
                counts.addIf(wasAhead && offset > result.highWatermark(), MirrorCoverage.POSITIONS_AHEAD);
                take(result);
                afterPause(() -> {
                    jumpSometimes();
                    poll(leader, leaderEpoch);
                });
                return;
            }
            if (result.errorCode() == KafkaError.OFFSET_OUT_OF_RANGE) {
                onBeyondEnd(offset, "is out of range");
                seek(-1, -1);
            }
            retry();
        });
    }

    private void take(FetchMessages.PartitionResult result) {
        List<BatchMark> batches = LogContents.marks(result.records());
        List<AbortedTxn> aborted =
                Objects.requireNonNullElse(result.abortedTransactions(), List.<FetchMessages.AbortedTransaction>of())
                        .stream()
                        .map(each -> new AbortedTxn(each.producerId(), each.firstOffset(), Long.MAX_VALUE))
                        .toList();
        List<RecordMark> visible = AbortedList.visible(batches, aborted, offset);
        if (isolation == Isolation.READ_COMMITTED) {
            visible.forEach(checks::checkVisible);
        }
        read.addAll(visible);
        recorded.ifPresent(reader -> reader.onPoll(visible));
        for (BatchMark batch : batches) {
            if (batch.epoch() < epoch) {
                checks.onFall(offset, "has epoch " + epoch + ", and gets a batch of epoch " + batch.epoch());
            }
            offset = batch.lastOffset() + 1;
            epoch = batch.epoch();
            wasAhead = false;
        }
    }

    private void jumpSometimes() {
        if (!mayJump.getAsBoolean()) {
            return;
        }
        SeededRandomness random = threads.randomness();
        long end =
                log.leader().map(leader -> leader.view().endOffset(isolation)).orElse(0L);
        List<BatchMark> consumed = log.wasSwitched()
                ? List.of()
                : log.history().current().stream()
                        .map(batch -> batch.mark)
                        .filter(batch -> batch.lastOffset() < end)
                        .toList();
        if (!log.wasSwitched() && log.history().endOffset() > end && random.oneIn(AHEAD_ONE_IN)) {
            // As a job that keeps its own offsets, and has read all that the source has.
            SourceHistory.Batch last = log.history().last();
            seekAhead(log.history().endOffset(), last == null || random.oneIn(2) ? -1 : last.mark.epoch());
        } else if (consumed.isEmpty() || random.oneIn(2)) {
            seek(-1, -1);
            reset = random.oneIn(2) ? OffsetQueries.EARLIEST : OffsetQueries.LATEST;
        } else {
            BatchMark batch = random.pick(consumed);
            seek(batch.lastOffset() + 1, batch.epoch());
        }
    }

    /** To a position of the source that the mirror lacks. */
    void seekAhead(long newOffset, int newEpoch) {
        seek(newOffset, newEpoch);
        wasAhead = true;
    }

    /** -1 for the offset to look up. */
    void seek(long newOffset, int newEpoch) {
        offset = newOffset;
        epoch = newEpoch;
        validatedIn = -1;
        wasAhead = false;
        read.clear();
        recorded.ifPresent(ClientHistory.Reader::onSeek);
    }

    private void retry() {
        brokers.distrustMetadata();
        afterPause(this::locate);
    }

    private void afterPause(Runnable task) {
        var _ = loop.schedule(Duration.ofMillis(threads.randomness().nextInt(LONGEST_PAUSE_MS)), task);
    }

    private <T> void call(CompletableFuture<T> future, Consumer<T> onValue) {
        SourceException.settle(future, loop, onValue, failure -> retry());
    }

    private <V> SortedMap<TopicPartition, V> one(V value) {
        SortedMap<TopicPartition, V> map = new TreeMap<>();
        map.put(partition, value);
        return map;
    }
}
