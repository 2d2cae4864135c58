package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.FakeCluster;
import io.tidemark.client.producer.FakeCluster.Fetched;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whether a fetch after a seek names the epoch of the last record, by which the leader detects a truncation. */
final class SeekTest {
    private static final TopicPartition PARTITION = new TopicPartition(FakeCluster.TOPIC, 0);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final int EPOCH = 1;

    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster brokers = new FakeCluster();
    private final Consumer consumer = new Consumer(
            ConsumerConfig.of(List.of(FakeCluster.endpoint(1))),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});

    @BeforeEach
    void readOneRecord() {
        consumer.assign(new TreeMap<>(Map.of(PARTITION, 50L)));
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 20);
        builder.tryAppend(1, null, ByteBuffer.allocate(1), List.of());
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        RecordBatch.at(batch, 0).assign(50, EPOCH);
        respond(ErrorCode.NONE, batch, null);
        assertThat(consumer.poll(Duration.ZERO)).hasSize(1);
    }

    @Test
    void shouldKeepTheEpochForARetryAtThePosition() {
        failWithCorruption();

        consumer.seek(PARTITION, 51);

        assertThat(nextEpoch()).isEqualTo(EPOCH);
    }

    @Test
    void shouldNameNoEpochAtAnotherOffset() {
        failWithCorruption();

        consumer.seek(PARTITION, 52);

        assertThat(nextEpoch()).isEqualTo(-1);
    }

    @Test
    void shouldPassOverATruncationThatWasThrown() {
        respond(ErrorCode.NONE, NOTHING, 45L);
        assertThatThrownBy(() -> consumer.poll(Duration.ZERO)).isInstanceOf(LogTruncatedException.class);

        consumer.seek(PARTITION, 51);

        assertThat(nextEpoch()).isEqualTo(-1);
    }

    @Test
    void shouldNotPassOverATruncationThatWasNotThrownYet() {
        respond(ErrorCode.NONE, NOTHING, 45L);

        consumer.seek(PARTITION, 51);

        assertThat(nextEpoch()).isEqualTo(EPOCH);
    }

    private void failWithCorruption() {
        respond(ErrorCode.CORRUPT_MESSAGE, NOTHING, null);
        assertThatThrownBy(() -> consumer.poll(Duration.ZERO)).isInstanceOf(TidemarkException.class);
    }

    private void respond(ErrorCode error, ByteBuffer batches, Long divergingEnd) {
        Wire.FetchResult result = new Wire.FetchResult(PARTITION, error, "", 90, 40, batches, divergingEnd, -1, -1);
        nextFetch().answer().accept(Reply.of(List.of(result)));
        loop.run();
    }

    private int nextEpoch() {
        return nextFetch().call().parts().get(0).lastFetchedEpoch();
    }

    private Fetched nextFetch() {
        loop.advance(Duration.ofSeconds(1));
        List<Fetched> fetches = brokers.takeFetched();
        assertThat(fetches).hasSize(1);
        return fetches.get(0);
    }
}
