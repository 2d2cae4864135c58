package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.client.SendOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the workload needs of a client library's producer. */
interface ProducerClient extends AutoCloseable {
    /** A few records each, so that an operation often has several batches in flight. */
    int BATCH_BYTES = 256;

    int BUFFER_BYTES = 8 << 20;
    Duration LINGER = Duration.ofMillis(1);
    Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    Duration DELIVERY_TIMEOUT = Duration.ofSeconds(20);

    static ProducerClient open(ClientKind client, ProducerKind kind, List<Endpoint> bootstrap, Login login) {
        return client == ClientKind.KAFKA
                ? new KafkaProducerClient(kind, bootstrap, login)
                : new NativeProducerClient(kind, bootstrap, login);
    }

    /** Does not block. The outcome is reported on any thread, possibly before this returns. */
    void send(TopicPartition partition, @Nullable ByteBuffer key, ByteBuffer value, Consumer<SendOutcome> outcome);

    /** Does not wait for responses. */
    @Override
    void close();
}
