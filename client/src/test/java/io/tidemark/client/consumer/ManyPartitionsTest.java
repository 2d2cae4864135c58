package io.tidemark.client.consumer;

import static io.tidemark.client.consumer.FakeLeaders.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The work and the requests that a topic of many partitions costs. */
final class ManyPartitionsTest {
    private static final ConsumerConfig CONFIG = ConsumerConfig.of(List.of(FakeLeaders.endpoint(1)));
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int PARTITIONS = 20 * OffsetFinder.MAX_SHARED;

    private static List<TopicPartition> partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
    }

    /** Counts work as allocated bytes. Four times the partitions cost 16 times as much if each of them causes a walk of all. */
    private static void assertLinear(IntConsumer run) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run.accept(10);
        long start = threads.getCurrentThreadAllocatedBytes();
        run.accept(PARTITIONS);
        long between = threads.getCurrentThreadAllocatedBytes();
        run.accept(4 * PARTITIONS);

        assertThat((double) (threads.getCurrentThreadAllocatedBytes() - between) / (between - start))
                .isLessThan(8);
    }

    // Fails if: each start offset or seek runs its own pump, or a seek copies the assignment
    @Test
    void shouldJoinAGroupAndSeekWithLinearWork() {
        assertLinear(count -> {
            ManualLoop loop = new ManualLoop();
            FakeLeaders brokers = new FakeLeaders(count);
            brokers.coordinator.assign(IntStream.range(0, count).boxed().toArray(Integer[]::new));
            Consumer consumer = new Consumer(CONFIG, new ClientRuntime(loop, loop, new NoJitter()), brokers, () -> {});
            consumer.subscribe(GroupConfig.of("g"), List.of(TOPIC));
            loop.advance(Duration.ofSeconds(1));
            consumer.poll(Duration.ZERO);
            loop.advance(Duration.ofSeconds(1));
            assertThat(consumer.positions()).hasSize(count);

            partitions(count).forEach(partition -> consumer.seek(partition, 0));
            loop.run();

            assertThat(brokers.asked).hasSize(1);
        });
    }

    // Fails if: each start offset runs its own pump
    @Test
    void shouldStartAStreamWithLinearWork() {
        assertLinear(count -> {
            ManualLoop loop = new ManualLoop();
            FakeLeaders brokers = new FakeLeaders(count);
            RecordStream stream = Streams.of(
                    loop,
                    brokers,
                    StartAt.Edge.EARLIEST,
                    RecordStream.Selection.Until.CLOSED,
                    record -> 1,
                    new FakeLeaders.Told());
            stream.demand(1_000);
            stream.start();
            loop.advance(Duration.ofSeconds(1));

            assertThat(brokers.asked).hasSize(1);
        });
    }

    @Test
    void shouldLookUpOffsetsInSharedRequests() {
        FakeLeaders brokers = new FakeLeaders(PARTITIONS);
        brokers.append(PARTITIONS - 1, 3, 10);
        ClientThread thread = new ClientThread("consumer");
        try (Consumer consumer = new Consumer(CONFIG, thread.runtime(), brokers, thread::close)) {
            List<TopicPartition> all = consumer.partitionsOf(TOPIC, TIMEOUT);

            SortedMap<TopicPartition, Long> ends = consumer.offsetsAt(all, LogPosition.LATEST, TIMEOUT);

            assertThat(ends).hasSize(PARTITIONS).containsEntry(all.get(0), 0L).containsEntry(ends.lastKey(), 3L);
            assertThat(brokers.offsetCalls).hasSize(PARTITIONS / OffsetFinder.MAX_SHARED);
            assertThat(consumer.highWatermarks(all, TIMEOUT)).isEqualTo(ends);
            assertThat(consumer.offsetsAt(List.of(), LogPosition.LATEST, TIMEOUT))
                    .isEmpty();
            assertThatThrownBy(() -> consumer.offsetsAt(partitions(PARTITIONS + 1), LogPosition.LATEST, Duration.ZERO))
                    .isInstanceOf(TidemarkException.class)
                    .hasMessageContaining(TOPIC + "-" + PARTITIONS);
        }
    }

    // Fails if: readFromStart asks for each partition alone
    @Test
    void shouldFindTheEndsOfATopicInSharedRequests() {
        FakeLeaders brokers = new FakeLeaders(PARTITIONS);
        ClientThread thread = new ClientThread("consumer");
        try (TypedConsumer<String, String> consumer = new TypedConsumer<>(
                new Consumer(CONFIG, thread.runtime(), brokers, thread::close),
                new TypedConsumer.Settings(Optional.empty(), 1, TIMEOUT),
                Serdes.string(),
                Serdes.string(),
                null)) {
            assertThat(consumer.readFromStart(TOPIC)).isEmpty();

            assertThat(brokers.offsetCalls).hasSize(PARTITIONS / OffsetFinder.MAX_SHARED);
        }
    }

    // Fails if: look-ups that wait behind requests to a frozen broker stay there
    @Test
    void shouldBoundTheRequestsToAFrozenLeaderAndMoveOnToTheNext() {
        ManualLoop loop = new ManualLoop();
        FakeLeaders brokers = new FakeLeaders(PARTITIONS);
        brokers.silentOffsets = true;
        OffsetFinder finder = new OffsetFinder(Streams.cluster(loop, brokers), Isolation.READ_UNCOMMITTED);
        List<Reply<Long>> replies = new ArrayList<>();
        partitions(PARTITIONS).forEach(each -> finder.find(each, "", LogPosition.LATEST, TIMEOUT, replies::add));
        loop.advance(Duration.ofSeconds(1));
        assertThat(brokers.offsetCalls).hasSize(OffsetFinder.MAX_IN_FLIGHT);

        IntStream.range(0, PARTITIONS).forEach(partition -> brokers.lead(partition, 2, 2));
        brokers.silentOffsets = false;
        brokers.offsetCalls.clear();
        brokers.silencedOffsets.forEach(each -> each.accept(Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "frozen")));
        loop.run();
        assertThat(brokers.offsetCalls).as("before new metadata").isEmpty();
        loop.advance(Duration.ofSeconds(2));

        assertThat(replies).hasSize(PARTITIONS).containsOnly(Reply.of(0L));
    }
}
