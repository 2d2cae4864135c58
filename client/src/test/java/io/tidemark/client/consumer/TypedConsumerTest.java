package io.tidemark.client.consumer;

import static io.tidemark.client.consumer.FakeLeaders.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.client.metrics.ClientMetrics;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.client.typed.DeserializationException;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A typed member of a group with automatic commits; a value's length says whether it can be deserialized. */
final class TypedConsumerTest {
    private static final int GOOD = 1;
    private static final int BAD = 2;
    private static final int FATAL = 3;
    private static final int MAX_POLL_RECORDS = 6;
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);

    private final ManualLoop loop = new ManualLoop();
    private final FakeLeaders brokers = new FakeLeaders(2);
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final Consumer bytes = new Consumer(
            ConsumerConfig.of(List.of(FakeLeaders.endpoint(1))),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});
    private final TypedConsumer<String, String> consumer = new TypedConsumer<>(
            bytes,
            new TypedConsumer.Settings(Optional.of(GroupConfig.of("g")), MAX_POLL_RECORDS, Duration.ofSeconds(1)),
            Serdes.string(),
            TypedConsumerTest::deserialize,
            ClientMetrics.of(registry).forConsumer("shop", bytes));

    private static String deserialize(byte[] value) throws IOException {
        return switch (value.length) {
            case GOOD -> "good";
            case BAD -> throw new IOException("the record's secret");
            default -> throw new StackOverflowError();
        };
    }

    private void run(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            loop.advance(Duration.ofMillis(500));
            brokers.answer();
            loop.run();
        }
    }

    private List<String> poll() {
        return consumer.poll(Duration.ZERO).stream()
                .map(record -> record.partition().partition() + "@" + record.offset())
                .toList();
    }

    /** The first partition has these values, and the second a good one. */
    private void join(int... values) {
        for (int value : values) {
            brokers.append(0, 1, value);
        }
        brokers.append(1, 1, GOOD);
        brokers.coordinator.assign(0, 1);
        consumer.subscribe(List.of(TOPIC));
        run(1);
        assertThat(poll()).isEmpty();
        run(1);
    }

    @Test
    void shouldStopAtAnUnreadableRecordUntilItIsSkippedAndReadOtherPartitionsMeanwhile() {
        join(GOOD, BAD, GOOD);
        assertThat(poll()).containsExactlyInAnyOrder("0@0", "1@0");
        assertThatThrownBy(this::poll)
                .hasMessageContaining("the value at offset 1 of orders-0")
                .hasMessageNotContaining("secret")
                .hasCauseInstanceOf(IOException.class);

        brokers.append(1, 1, GOOD);
        run(6);
        assertThat(poll()).containsExactly("1@1");
        DeserializationException again = catchThrowableOfType(DeserializationException.class, this::poll);
        run(1);
        assertThat(brokers.coordinator.offset(0)).isEqualTo(1);
        assertThat(again.record().record().value().remaining()).isEqualTo(BAD);

        consumer.skip(again);
        run(1);
        assertThat(poll()).containsExactly("0@2");
        consumer.skip(again);
        assertThat(consumer.position(FIRST)).isEqualTo(3);
    }

    @Test
    void shouldForgetAFailureAfterASeek() {
        join(BAD, GOOD);
        assertThat(poll()).containsExactly("1@0");

        consumer.seek(FIRST, 1);
        run(1);

        assertThat(poll()).containsExactly("0@1");
    }

    @Test
    void shouldSkipWhatTheHandlerAcceptsAndStopWhereItThrows() {
        List<Long> handled = new ArrayList<>();
        consumer.onUnreadable(failure -> {
            if (!handled.isEmpty()) {
                throw new IllegalStateException("no room");
            }
            handled.add(failure.record().offset());
        });
        join(BAD, GOOD, BAD, GOOD);

        assertThat(poll()).containsExactlyInAnyOrder("0@1", "1@0");

        assertThatThrownBy(this::poll).hasMessage("no room");
        assertThat(handled).containsExactly(0L);
        assertThat(consumer.position(FIRST)).isEqualTo(2);
        assertThat(registry.get("tidemark.consumer.errors")
                        .tag("error", "INVALID_RECORD")
                        .counter()
                        .count())
                .isEqualTo(2);
    }

    @Test
    void shouldPassNoRecordOfAPollThatEndsInAnError() {
        join(GOOD, FATAL);

        assertThatThrownBy(this::poll).isInstanceOf(StackOverflowError.class);

        assertThat(consumer.assignment()).hasSize(2).allMatch(partition -> consumer.position(partition) == 0);
    }

    @Test
    void shouldLimitAPollAndReportTheRestAsLag() {
        brokers.append(0, 9, GOOD);
        join();

        assertThat(poll()).hasSize(MAX_POLL_RECORDS);

        assertThat(registry.get("tidemark.consumer.records")
                        .tag("topic", TOPIC)
                        .counter()
                        .count())
                .isEqualTo(6);
        assertThat(registry.get("tidemark.consumer.lag").gauge().value()).isEqualTo(4);
        assertThat(registry.get("tidemark.consumer.partitions").gauge().value()).isEqualTo(2);
    }
}
