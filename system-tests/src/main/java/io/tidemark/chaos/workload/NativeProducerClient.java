package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerConfig.Idempotence;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.history.Step.Send;
import io.tidemark.model.Acks;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.sim.client.SendOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tidemark's producer. */
final class NativeProducerClient implements ProducerClient {
    private final Producer producer;

    NativeProducerClient(ProducerKind kind, List<Endpoint> bootstrap, Login login) {
        producer = Tidemark.producer(
                new ProducerConfig(
                        bootstrap,
                        Acks.valueOf(kind.mode().acks().name()),
                        Idempotence.valueOf(kind.mode().idempotence().name()),
                        kind == ProducerKind.KEYED ? Codec.LZ4 : Codec.NONE,
                        new ProducerConfig.Limits(BATCH_BYTES, 1 << 20, BUFFER_BYTES, 5),
                        new ProducerConfig.Times(LINGER, REQUEST_TIMEOUT, DELIVERY_TIMEOUT, Duration.ofSeconds(3))),
                login.tls());
    }

    @Override
    public void send(
            TopicPartition partition, @Nullable ByteBuffer key, ByteBuffer value, Consumer<SendOutcome> outcome) {
        try {
            var _ = producer.trySend(
                    new ProducerRecord(partition.topic(), partition.partition(), null, key, value, List.of()),
                    (written, offset, failure) -> outcome.accept(SendOutcome.of(offset, failure)));
        } catch (TidemarkException notTaken) {
            outcome.accept(SendOutcome.of(Send.UNKNOWN_OFFSET, notTaken));
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
