package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the application's thread wakes the fetcher. */
final class ReadStateTest {
    private static final TopicPartition PARTITION = new TopicPartition(FakeLeaders.TOPIC, 0);
    private static final int PARTITION_MAX_BYTES = 1_000;

    private final ManualLoop loop = new ManualLoop();
    private final ConsumerConfig config = new ConsumerConfig(
            List.of(FakeLeaders.endpoint(1)),
            ConsumerConfig.OnOutOfRange.FAIL,
            10_000,
            PARTITION_MAX_BYTES,
            Duration.ofMillis(500),
            Duration.ofSeconds(10));
    private int pumps;
    private final ReadState state = new ReadState(
            config,
            new ClusterClient(
                    new ClusterClient.Settings(config.bootstrap(), Duration.ofSeconds(30), RetryRules.DEFAULT),
                    new ClientRuntime(loop, loop, new NoJitter()),
                    new FakeLeaders(1)),
            () -> pumps++);

    /** Two responses of two records each, which exceed the limit only together. */
    @BeforeEach
    void fill() {
        state.update(() -> state.seek(PARTITION, 0));
        for (int offset = 0; offset < 4; offset += 2) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 10);
            builder.tryAppend(1, null, ByteBuffer.allocate(300), List.of());
            builder.tryAppend(1, null, ByteBuffer.allocate(300), List.of());
            ByteBuffer batch = builder.build(ProducerStamp.NONE);
            RecordBatch.at(batch, 0).assign(offset, 1);
            state.fetched(PARTITION, state.wanted().get(PARTITION).version(), new FetchBuffer.Fetched(batch, 4));
        }
    }

    private int pumpsAfterTakingOne() {
        assertThat(state.read(() -> state.take(1))).hasSize(1);
        loop.run();
        return pumps;
    }

    @Test
    void shouldWakeTheFetcherOnlyWhenASkippedLeaderMayHaveRoom() {
        assertThat(pumpsAfterTakingOne()).as("nothing is released").isZero();
        assertThat(pumpsAfterTakingOne()).as("the first response is released").isOne();
        assertThat(pumpsAfterTakingOne()).isOne();
        assertThat(pumpsAfterTakingOne())
                .as("no leader was skipped for the second")
                .isOne();
    }

    @Test
    void shouldWakeTheFetcherWhenPartitionsAreRevoked() {
        state.update(() -> state.retain(partition -> false));
        loop.run();

        assertThat(pumps).isOne();
    }
}
