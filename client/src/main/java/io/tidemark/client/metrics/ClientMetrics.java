package io.tidemark.client.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;

/** Where clients register their meters. It keeps Micrometer's types out of the builder, which must work without that library. */
public final class ClientMetrics {
    private final MeterRegistry registry;

    private ClientMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    public static ClientMetrics of(MeterRegistry registry) {
        return new ClientMetrics(registry);
    }

    /** Registers the meters of a producer. */
    public ProducerMeters forProducer(String clientId, Producer producer) {
        return new ProducerMeters(registry, clientId, producer);
    }

    /** Registers the meters of a consumer. */
    public ConsumerMeters forConsumer(String clientId, Consumer consumer) {
        return new ConsumerMeters(registry, clientId, consumer);
    }
}
