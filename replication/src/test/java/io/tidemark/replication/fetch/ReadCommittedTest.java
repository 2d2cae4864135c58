package io.tidemark.replication.fetch;

import static io.tidemark.model.Isolation.READ_COMMITTED;
import static io.tidemark.model.Isolation.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.Log;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What consumers get from a log with transactions. A segment holds about six batches. */
final class ReadCommittedTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final TopicPartition P1 = new TopicPartition("t", 1);
    private static final int MAX_BYTES = 1 << 20;
    private static final boolean KAFKA = true;
    private static final boolean NATIVE = false;

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final TestLogs logs = new TestLogs(scheduler);
    private final ReadBufferPool buffers = new ReadBufferPool(8 << 20);
    private final Log log = logs.open(P0);
    private final Partition partition = lead(log);
    private final TestProducer first = new TestProducer(broker, P0, 1);
    private final TestProducer second = new TestProducer(broker, P0, 2);

    /** @param batches each as its value, "marker", or "-" for a placeholder */
    private record Seen(ConsumerFetch.Result result, List<String> batches, long nextOffset, int lastEpoch) {}

    @AfterEach
    void shouldHaveFailedNowhere() {
        broker.assertNothingFailed();
    }

    @Test
    void shouldStopAtTheOldestOpenTransaction() {
        plain("a");
        first.send("b");
        second.send("c").commit();

        Seen committed = read(0, READ_COMMITTED, NATIVE);
        assertThat(committed.batches).containsExactly("a");
        assertThat(committed.result.lastStableOffset()).isEqualTo(1);
        assertThat(committed.result.highWatermark()).isEqualTo(4);
        assertThat(partition.view().lastStablePosition()).isEqualTo(log.positionOf(1));
        assertThat(read(2, READ_COMMITTED, NATIVE).batches).isEmpty();
        assertThat(read(0, READ_UNCOMMITTED, NATIVE).batches).containsExactly("a", "b", "c", "-");
    }

    @Test
    void shouldWaitUntilTheMarkerIsCommitted() {
        broker.become(TestStates.led(P0, 1, 1, 1, 1, 2));
        first.send("a");
        List<Seen> responses = fetch(500, MAX_BYTES, READ_COMMITTED, NATIVE, entry(P0, 0, -1));

        replicate(1, 1);
        first.commit();
        assertThat(partition.view().lastStableOffset()).isZero();
        assertThat(responses).isEmpty();

        replicate(2, 1);
        assertThat(responses).extracting(Seen::batches).containsExactly(List.of("a", "-"));
    }

    @Test
    void shouldNotWakeAReaderThatIsAheadOfTheStableOffset() {
        first.send("a");
        second.send("b").send("c");
        List<Seen> responses = fetch(500, MAX_BYTES, READ_COMMITTED, NATIVE, entry(P0, 2, -1));

        first.commit();
        assertThat(responses).isEmpty();
        second.commit();
        assertThat(responses).extracting(Seen::batches).containsExactly(List.of("c", "-", "-"));
    }

    @Test
    void shouldNotReportAStableOffsetBelowTheLogStart() {
        first.send("a").send("b").send("c");

        // As retention does it: without a step of the partition.
        log.advanceStartOffset(2);

        assertThat(read(2, READ_COMMITTED, NATIVE).result.lastStableOffset()).isEqualTo(2);
        assertThat(offsetOf(partition.lookup(OffsetLookup.Which.LAST_STABLE, -1)))
                .isEqualTo(2);
        assertThat(partition.view().lastStableOffset()).isEqualTo(2);
        List<Seen> responses = fetch(500, MAX_BYTES, READ_COMMITTED, NATIVE, entry(P0, 2, -1));
        assertThat(responses).isEmpty();
        first.commit();
        assertThat(responses).extracting(Seen::batches).containsExactly(List.of("c", "-"));
    }

    @Test
    void shouldReopenATransactionWhoseMarkerIsTruncatedAndLeadWithIt() {
        plain("a");
        first.send("b").commit();
        broker.become(TestStates.led(P0, 2, 1, 1, 2));
        assertThat(partition.view().lastStableOffset()).isEqualTo(3);

        partition.truncateAsFollower(1, new EpochEnd(0, 2));
        assertThat(partition.view().lastStableOffset()).isEqualTo(1);

        broker.become(TestStates.led(P0, 1, 2, 2, 1));
        assertThat(partition.view().lastStablePosition()).isEqualTo(log.positionOf(1));
        assertThat(read(0, READ_COMMITTED, NATIVE).batches).containsExactly("a");
    }

    @Test
    void shouldKnowTheStableOffsetAfterARestart() {
        plain("a");
        first.send("b");
        logs.restart(scheduler);
        Partition restarted = broker.add(logs.open(P0), 0);

        broker.become(TestStates.led(P0, 1, 1, 1, 1, 2));
        assertThat(restarted.lookup(OffsetLookup.Which.LAST_STABLE, -1))
                .isEqualTo(new OffsetLookup.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, -1, 1));

        replicate(2, 1);
        assertThat(offsetOf(restarted.lookup(OffsetLookup.Which.LAST_STABLE, -1)))
                .isEqualTo(1);
        assertThat(restarted.view().lastStablePosition())
                .isEqualTo(restarted.log().positionOf(1));
    }

    @Test
    void shouldLookUpOffsetsBelowTheStableOffsetOnly() {
        first.send("a", 10).commit();
        first.send("b", 20).send("c", 30);

        assertThat(offsetOf(partition.lookup(OffsetLookup.Which.LATEST, -1))).isEqualTo(4);
        assertThat(offsetOf(partition.lookupTime(25, -1, () -> true))).isEqualTo(3);
        assertThat(partition.lookupTime(25, -1, READ_COMMITTED, () -> true)).isEqualTo(new OffsetLookup.Found(2, 0));
        assertThat(offsetOf(partition.lookupLargestTimestamp(-1, () -> true))).isEqualTo(3);
        assertThat(offsetOf(partition.lookupLargestTimestamp(-1, READ_COMMITTED, () -> true)))
                .isZero();
    }

    @Test
    void shouldListTheAbortedTransactionsOfTheReturnedRangeForKafkaClients() {
        first.send("a").abort();
        second.send("b").abort();

        Seen all = read(0, READ_COMMITTED, KAFKA);
        assertThat(all.batches).containsExactly("a", "marker", "b", "marker");
        assertThat(all.result.aborted()).containsExactly(new AbortedTxn(1, 0, 1), new AbortedTxn(2, 2, 3));
        assertThat(read(2, READ_COMMITTED, KAFKA).result.aborted()).containsExactly(new AbortedTxn(2, 2, 3));
        assertThat(fetch(0, 1, READ_COMMITTED, KAFKA, entry(P0, 0, -1))
                        .get(0)
                        .result
                        .aborted())
                .containsExactly(new AbortedTxn(1, 0, 1));
        assertThat(read(0, READ_UNCOMMITTED, KAFKA).result.aborted()).isEmpty();
    }

    @Test
    void shouldListWhatFollowsSkippedBatchesAndSkipNoFurtherThanTheStableOffset() {
        for (int i = 0; i < 20; i++) {
            log.appendAsLeader(Placeholder.unassigned().bytes(), 0);
        }
        first.send("a");
        Seen open = read(0, READ_COMMITTED, KAFKA);
        assertThat(open.batches).containsExactly("-");
        assertThat(open.nextOffset).isEqualTo(20);

        first.abort();
        Seen ended = read(0, READ_COMMITTED, KAFKA);
        assertThat(ended.batches).startsWith("a");
        assertThat(ended.result.aborted()).containsExactly(new AbortedTxn(1, 20, 21));
    }

    @Test
    void shouldKeepTheEpochOfAReplacedBatch() {
        first.send("a");
        broker.become(TestStates.led(P0, 1, 3, 3, 1));
        first.abort();

        Seen seen = read(0, READ_COMMITTED, NATIVE);
        assertThat(seen.batches).containsExactly("-", "-");
        assertThat(seen.lastEpoch).isEqualTo(3);
        assertThat(seen.result.aborted()).isEmpty();
        ConsumerFetch.Entry next = entry(P0, seen.nextOffset, seen.lastEpoch);
        assertThat(fetch(0, MAX_BYTES, READ_COMMITTED, NATIVE, next)
                        .get(0)
                        .result
                        .diverging())
                .isNull();
    }

    @Test
    void shouldCountReplacedBatchesTowardsTheLimit() {
        lead(logs.open(P1));
        first.send("x".repeat(300)).abort();
        new TestProducer(broker, P1, 2).send("y".repeat(300)).abort();

        List<Seen> both = fetch(0, 500, READ_COMMITTED, NATIVE, entry(P0, 0, -1), entry(P1, 0, -1));

        assertThat(both).filteredOn(seen -> !seen.batches.isEmpty()).hasSize(1);
    }

    @Test
    void shouldGiveNativeReadersExactlyTheCommittedRecordsAtAnyLimit() {
        long seed = Long.getLong("tidemark.seed", 33);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<TestProducer> producers = List.of(first, second);
        List<List<String>> open = List.of(new ArrayList<>(), new ArrayList<>());
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            int who = random.nextInt(2);
            String value = i + "x".repeat(random.nextInt(40));
            switch (random.nextInt(6)) {
                case 0 -> {
                    producers.get(who).abort();
                    expected.removeAll(open.get(who));
                    open.get(who).clear();
                }
                case 1 -> {
                    producers.get(who).commit();
                    open.get(who).clear();
                }
                case 2 -> expected.add(plain(value));
                default -> {
                    producers.get(who).send(value);
                    open.get(who).add(value);
                    expected.add(value);
                }
            }
        }
        producers.forEach(TestProducer::commit);

        List<String> values = new ArrayList<>();
        long offset = 0;
        for (int i = 0; i < 400 && offset < log.end().offset(); i++) {
            Seen seen = fetch(0, random.nextInt(600), READ_COMMITTED, NATIVE, entry(P0, offset, 0))
                    .get(0);
            seen.batches.stream().filter(value -> !value.equals("-")).forEach(values::add);
            offset = seen.nextOffset;
        }
        assertThat(values).isEqualTo(expected);
    }

    @Test
    void shouldNotReturnAbortedRecordsWhoseEntryRetentionRemovesDuringTheRead() {
        first.send("a").abort();
        first.send("x".repeat(600)).commit();
        interpose(new AtomicReference<>(log), () -> {
            log.advanceStartOffset(2);
            log.applyRetention(0);
        });

        assertThat(read(0, READ_COMMITTED, KAFKA).result.error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void shouldNotReturnAbortedRecordsWhoseEntryCompactionRemovesDuringTheRead() {
        first.send("a").abort();
        Log compacted = logs.open(P1);
        compacted.becomeFollower(0);
        compacted.appendAsFollower(new Placeholder(0, 1, 0, 0).bytes(), 0);
        AtomicReference<Log> current = new AtomicReference<>(log);
        interpose(current, () -> current.set(compacted));

        assertThat(read(0, READ_COMMITTED, KAFKA).batches).containsExactly("-");
    }

    /** Leads a log that passes calls to the current one and runs the step after each read. */
    private void interpose(AtomicReference<Log> current, Runnable afterRead) {
        InvocationHandler passing = (self, method, arguments) -> {
            Object result = method.invoke(current.get(), arguments);
            if (method.getName().equals("read")) {
                afterRead.run();
            }
            return result;
        };
        broker.add(
                (Log) Proxy.newProxyInstance(Log.class.getClassLoader(), new Class<?>[] {Log.class}, passing),
                log.end().offset());
        broker.become(TestStates.led(P0, 1, 1, 1, 1));
    }

    private Partition lead(Log led) {
        Partition added = broker.add(led);
        broker.become(TestStates.led(led.partition(), 1, 0, 0, 1));
        return added;
    }

    private String plain(String value) {
        broker.produce(Acks.LEADER, 0, P0, TestLogs.batch(value));
        return value;
    }

    private void replicate(long offset, int leaderEpoch) {
        FetchEntry entry = new FetchEntry(TestLogs.TOPIC_ID, P0, leaderEpoch, offset, -1, 0, MAX_BYTES);
        FollowerCount count = broker.partition(P0).countFollowerFetch(entry, new Follower(2, 20), broker.nowNs());
        broker.signals().advanced(P0, ((FollowerCount.Counted) count).advance());
    }

    private static long offsetOf(OffsetLookup lookup) {
        return ((OffsetLookup.Found) lookup).offset();
    }

    private static ConsumerFetch.Entry entry(TopicPartition name, long offset, int lastEpoch) {
        return new ConsumerFetch.Entry(name, -1, offset, lastEpoch, MAX_BYTES);
    }

    private Seen read(long offset, Isolation isolation, boolean isKafka) {
        return fetch(0, MAX_BYTES, isolation, isKafka, entry(P0, offset, -1)).get(0);
    }

    private List<Seen> fetch(
            int waitMs, int maxBytes, Isolation isolation, boolean isKafka, ConsumerFetch.Entry... entries) {
        List<Seen> responses = new ArrayList<>();
        broker.fetchHandler()
                .fetch(
                        new ConsumerFetch.Request(
                                waitMs, 1, maxBytes, Arrays.asList(entries), isKafka, buffers.lease(), isolation),
                        results -> results.forEach(result -> responses.add(seen(result))));
        return responses;
    }

    private static Seen seen(ConsumerFetch.Result result) {
        List<String> batches = new ArrayList<>();
        long nextOffset = -1;
        int lastEpoch = -1;
        for (RecordBatch batch : RecordBatches.of(result.batches())) {
            assertThat(batch.isCrcValid()).isTrue();
            if (batch.isControl() || Placeholder.in(batch).isPresent()) {
                batches.add(batch.isControl() ? "marker" : "-");
            } else {
                ByteBuffer value = batch.records().iterator().next().value();
                batches.add(StandardCharsets.UTF_8.decode(value).toString());
            }
            nextOffset = batch.nextOffset();
            lastEpoch = batch.partitionLeaderEpoch();
        }
        return new Seen(result, batches, nextOffset, lastEpoch);
    }
}
