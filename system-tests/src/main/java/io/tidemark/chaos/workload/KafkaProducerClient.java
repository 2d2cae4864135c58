package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.history.Phase;
import io.tidemark.history.Step.Send;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.client.SendOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteBufferSerializer;
import org.jspecify.annotations.Nullable;

/** Kafka's producer. */
final class KafkaProducerClient implements ProducerClient {
    private final ProducerKind kind;
    private final Producer<ByteBuffer, ByteBuffer> producer;

    KafkaProducerClient(ProducerKind kind, List<Endpoint> bootstrap, Login login) {
        this.kind = kind;
        this.producer = new KafkaProducer<>(
                login.kafka(KafkaSettings.producer(kind, bootstrap)),
                new ByteBufferSerializer(),
                new ByteBufferSerializer());
    }

    @Override
    public void send(
            TopicPartition partition, @Nullable ByteBuffer key, ByteBuffer value, Consumer<SendOutcome> outcome) {
        Thread caller = Thread.currentThread();
        try {
            var _ = producer.send(
                    new ProducerRecord<>(partition.topic(), partition.partition(), key, value),
                    (written, failure) -> outcome.accept(
                            failure == null
                                    ? new SendOutcome(Phase.OK, written.offset(), "")
                                    : failed(
                                            kind,
                                            failure,
                                            Thread.currentThread().equals(caller))));
        } catch (KafkaException failure) {
            outcome.accept(failed(kind, failure, true));
        }
    }

    /**
     * A send has failed only if the record is certainly not in the log. A producer that retries reports its last attempt alone, and an
     * earlier one may have been written. Even {@code send} itself can throw after it has queued the record, except for a timeout,
     * which means that it had no metadata or no memory.
     *
     * @param duringSend whether {@code send} reported the failure, and not the producer's own thread
     */
    static SendOutcome failed(ProducerKind kind, Exception failure, boolean duringSend) {
        boolean neverQueued = duringSend && failure instanceof TimeoutException;
        boolean refused = kind == ProducerKind.NO_RETRIES
                && (failure instanceof NotLeaderOrFollowerException || failure instanceof NotEnoughReplicasException);
        return new SendOutcome(
                neverQueued || refused ? Phase.FAIL : Phase.INFO,
                Send.UNKNOWN_OFFSET,
                failure.getClass().getSimpleName() + ": " + failure.getMessage());
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
