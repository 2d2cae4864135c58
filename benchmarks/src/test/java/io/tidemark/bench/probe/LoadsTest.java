package io.tidemark.bench.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.bench.probe.ProbeTarget.PartitionView;
import io.tidemark.core.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoadsTest {
    /** Two records fit into a batch. */
    private static final Produce.Shape SHAPE = new Produce.Shape(100, 300, false);

    private final ManualClock clock = new ManualClock();
    private final Window window = new Window(clock);
    /** As producer:partition. */
    private final List<String> sent = new ArrayList<>();

    private final List<Integer> rewound = new ArrayList<>();
    private int producers;

    /** @param broker gets the number of each record, from 1 */
    private void run(Produce load, BiConsumer<Integer, RecordSink.Answer> broker) {
        load.run(settings -> sink(producers++, broker), window, clock, ns -> clock.advance(Duration.ofNanos(ns)));
    }

    private RecordSink sink(int producer, BiConsumer<Integer, RecordSink.Answer> broker) {
        return new RecordSink() {
            @Override
            public void send(String topic, int partition, byte[] value, Answer answer) {
                sent.add(producer + ":" + partition);
                broker.accept(sent.size(), answer);
            }

            @Override
            public void close() {}
        };
    }

    /** Each of five polls returns one record of partition 0. */
    private RecordSource source(IntToLongFunction offsetOfPoll) {
        return new RecordSource() {
            private int polls;

            @Override
            public void poll(Handler handler) {
                if (polls == 5) {
                    window.end();
                } else {
                    handler.accept(0, offsetOfPoll.applyAsLong(polls++), 100);
                }
            }

            @Override
            public void rewind(int partition) {
                rewound.add(partition);
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void shouldCountOnlyWhatIsAcknowledgedWithinTheWindow() {
        run(new Produce("t", 0, 1, SHAPE, 0, 1_000), (number, answer) -> {
            if (number == 11) {
                window.begin();
            } else if (number == 31) {
                window.end();
            }
            clock.advance(Duration.ofMillis(100));
            answer.done(null);
        });

        assertThat(window.result()).isEqualTo(new Window.Result(20, 2, 0, 0, 0, 0));
        assertThat(sent).hasSize(31).containsOnly("0:" + RecordSink.ANY_PARTITION);
    }

    @Test
    void shouldTimeFromWhenARecordWasDueEvenIfTheSenderStallsPastTheEnd() {
        // One record is due each millisecond. The 51st blocks the sender for 80 ms, and the window ends after 50 of
        // them.
        window.begin();
        run(new Produce("t", 0, 1, SHAPE, 1_000, 1_000), (number, answer) -> {
            if (number == 51) {
                clock.advance(Duration.ofMillis(50));
                window.end();
                clock.advance(Duration.ofMillis(30));
            }
            answer.done(null);
        });

        assertThat(sent).hasSize(100);
        assertThat(window.result().p50Ms()).isZero();
        assertThat(window.result().p99Ms()).isCloseTo(79, within(0.1));
        assertThat(window.result().maxMs()).isCloseTo(80, within(0.1));
    }

    @Test
    void shouldFailAndStopAtTheFirstError() {
        run(
                new Produce("t", 0, 1, SHAPE, 0, 1_000),
                (number, answer) -> answer.done(number == 3 ? new Exception("refused") : null));

        assertThat(sent).hasSize(3);
        assertThatThrownBy(window::result).hasRootCauseMessage("refused");
    }

    @Test
    void shouldFailIfARecordGetsNoResponse() {
        run(new Produce("t", 0, 1, SHAPE, 0, 2), (number, answer) -> {});

        assertThatThrownBy(window::result).hasRootCauseMessage("0 of 2 records were acknowledged");
    }

    @Test
    void shouldFillABatchOfEachPartitionInTurnFromItsOwnProducer() {
        run(new Produce("t", 3, 2, SHAPE, 0, 7), (number, answer) -> answer.done(null));

        assertThat(sent).containsExactly("0:0", "0:0", "1:1", "1:1", "0:2", "0:2", "0:0");
    }

    @Test
    void shouldRewindAPartitionThatHasBeenRead() {
        window.begin();
        new Consume("t", 2, 100, 2).run(source(poll -> poll % 2), window);

        assertThat(rewound).containsExactly(0, 0);
        assertThat(window.result().records()).isEqualTo(5);
    }

    @Test
    void shouldCountNothingAfterAPauseAndStopOnlyAtTheEnd() {
        window.begin();
        window.received(3);
        clock.advance(Duration.ofSeconds(1));
        window.pause();
        window.received(4);
        clock.advance(Duration.ofSeconds(1));

        assertThat(window.isOver()).isFalse();
        window.end();
        assertThat(window.isOver()).isTrue();
        assertThat(window.result()).isEqualTo(new Window.Result(3, 1, 0, 0, 0, 0));
    }

    @Test
    void shouldGiveEachOfManyClientsOnePartitionOfEveryLeader() {
        List<PartitionView> views = IntStream.range(0, 6)
                .mapToObj(partition -> new PartitionView(partition, partition / 2, List.of()))
                .toList();

        assertThat(ManyClients.partitionsOf(0, views)).containsExactly(0, 2, 4);
        assertThat(ManyClients.partitionsOf(1, views)).containsExactly(1, 3, 5);
        assertThat(ManyClients.partitionsOf(2, views)).containsExactly(0, 2, 4);
    }

    @Test
    void shouldFailIfAConsumerSkipsARecord() {
        assertThatThrownBy(() -> new Consume("t", 1, 100, 99).run(source(poll -> 2L * poll), window))
                .hasMessage("partition 0 returned 100 bytes at offset 2, not 100 at 1");
    }
}
