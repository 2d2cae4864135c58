package io.tidemark.bench.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.core.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class EndToEndTest {
    /** Two records fit into a batch. */
    private static final Produce.Shape SHAPE = new Produce.Shape(100, 300, false);

    private final ManualClock clock = new ManualClock();
    private final Window window = new Window(clock);
    /** What each of two groups has yet to get. */
    private final List<Queue<byte[]>> queues = List.of(new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>());
    /** As producer:partition. */
    private final List<String> sent = new ArrayList<>();

    private int producers;

    /** Two producers write to three of 100 partitions, so the first three records only open the connections. */
    private void run(int perSecond, BiConsumer<Integer, byte[]> broker, Runnable onPause) throws InterruptedException {
        var load = new EndToEnd.Load("t", 100, 3, 2, 2, queues.size(), SHAPE, perSecond);
        new EndToEnd(load, window, clock, ns -> onPause.run())
                .run(settings -> sink(producers++, broker), group -> subscriber(queues.get(group)));
    }

    private RecordSink sink(int producer, BiConsumer<Integer, byte[]> broker) {
        return new RecordSink() {
            @Override
            public void send(String topic, int partition, byte[] value, Answer answer) {
                sent.add(producer + ":" + partition);
                broker.accept(sent.size(), value);
                answer.done(null);
            }

            @Override
            public void close() {}
        };
    }

    private static Subscriber subscriber(Queue<byte[]> queue) {
        return new Subscriber() {
            @Override
            public void poll(Consumer<byte[]> handler) {
                for (byte[] value = queue.poll(); value != null; value = queue.poll()) {
                    handler.accept(value);
                }
                Thread.yield();
            }

            @Override
            public void close() {}
        };
    }

    private void deliver(byte[] value) {
        queues.forEach(queue -> queue.add(value));
    }

    @Test
    void shouldTimeEveryGroupFromWhenARecordWasDue() throws InterruptedException {
        // Records are due at 0, 1, ... 4 ms. The first blocks the sender for 50 ms, and the window ends after 5 of
        // them.
        window.begin();
        run(
                1_000,
                (number, value) -> {
                    if (number == 4) {
                        clock.advance(Duration.ofMillis(5));
                        window.end();
                        clock.advance(Duration.ofMillis(45));
                    }
                    deliver(value);
                },
                Thread::yield);

        assertThat(sent).containsExactly("0:0", "1:1", "0:2", "0:0", "0:0", "1:1", "1:1", "0:2");
        assertThat(window.completed()).isEqualTo(5);
        assertThat(window.result().p50Ms()).isCloseTo(48, within(0.1));
        assertThat(window.result().maxMs()).isCloseTo(50, within(0.1));
    }

    @Test
    void shouldWaitForTheSlowestGroupAtFullSpeedAndFailIfItGetsNothing() throws InterruptedException {
        run(
                0,
                (number, value) -> queues.subList(0, number <= 3 ? 2 : 1).forEach(queue -> queue.add(value)),
                () -> clock.advance(Duration.ofSeconds(sent.size() > 3 ? 10 : 0)));

        // Five batches of two records for each producer.
        assertThat(sent).hasSize(3 + 5 * 2 * 2);
        assertThatThrownBy(window::result).hasRootCauseMessage("waited 90 s for the consumers to catch up");
    }

    @Test
    void shouldFailIfAGroupGetsARecordTwice() throws InterruptedException {
        run(
                1_000,
                (number, value) -> {
                    deliver(value);
                    if (number == 3) {
                        queues.get(1).add(value);
                        while (!queues.get(1).isEmpty()) {
                            Thread.yield();
                        }
                        window.end();
                    }
                },
                Thread::yield);

        assertThatThrownBy(window::result).hasRootCauseMessage("a consumer got 4 of 3 records");
    }
}
