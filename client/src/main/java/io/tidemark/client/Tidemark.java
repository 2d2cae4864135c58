package io.tidemark.client;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.auth.Tokens;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.queue.QueueConfig;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.client.typed.Deserializer;
import io.tidemark.model.TlsFiles;
import java.util.Optional;

/**
 * Opens producers, consumers and admin clients that connect over gRPC. Each has its own thread and connections, which
 * are released when it is closed.
 */
public final class Tidemark {
    private Tidemark() {}

    /** Returns a builder for typed producers and consumers and for admin clients. It takes Kafka's setting names. */
    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /** Opens a producer without TLS. */
    public static Producer producer(ProducerConfig config) {
        return producer(config, Optional.empty());
    }

    /**
     * Opens a producer, with TLS if {@code tls} is present.
     *
     * @throws java.io.UncheckedIOException if the TLS files cannot be used
     */
    public static Producer producer(ProducerConfig config, Optional<TlsFiles> tls) {
        return producer(config, tls, Optional.empty());
    }

    /** The same, with bearer tokens if {@code tokens} is present. Without TLS they are sent unencrypted. */
    public static Producer producer(ProducerConfig config, Optional<TlsFiles> tls, Optional<Tokens> tokens) {
        return producer(config, tls, tokens, "");
    }

    static Producer producer(ProducerConfig config, Optional<TlsFiles> tls, Optional<Tokens> tokens, String clientId) {
        // Load the codec now: on the producer's thread, a failure would not reach the caller.
        config.codec().load();
        ClientThread thread = new ClientThread("tidemark-producer");
        GrpcTransport transport =
                new GrpcTransport(GrpcTransport.Settings.DEFAULT, tls.map(TlsContext::ofClient), clientId);
        tokens.ifPresent(transport::authenticateWith);
        return new Producer(config, thread.runtime(), transport, () -> release(thread, transport));
    }

    /** Opens a consumer without TLS. */
    public static Consumer consumer(ConsumerConfig config) {
        return consumer(config, Optional.empty());
    }

    /**
     * Opens a consumer, with TLS if {@code tls} is present.
     *
     * @throws java.io.UncheckedIOException if the TLS files cannot be used
     */
    public static Consumer consumer(ConsumerConfig config, Optional<TlsFiles> tls) {
        return consumer(config, tls, Optional.empty());
    }

    /** The same, with bearer tokens if {@code tokens} is present. Without TLS they are sent unencrypted. */
    public static Consumer consumer(ConsumerConfig config, Optional<TlsFiles> tls, Optional<Tokens> tokens) {
        return consumer(config, tls, tokens, "");
    }

    static Consumer consumer(ConsumerConfig config, Optional<TlsFiles> tls, Optional<Tokens> tokens, String clientId) {
        ClientThread thread = new ClientThread("tidemark-consumer");
        GrpcTransport transport =
                GrpcTransport.forConsumer(GrpcTransport.Settings.DEFAULT, tls.map(TlsContext::ofClient), clientId);
        tokens.ifPresent(transport::authenticateWith);
        return new Consumer(config, thread.runtime(), transport, () -> release(thread, transport));
    }

    /**
     * Opens a consumer of a queue, with TLS and bearer tokens if they are present.
     *
     * @throws java.io.UncheckedIOException if the TLS files cannot be used
     */
    public static <K, V> QueueConsumer<K, V> queue(
            QueueConfig config,
            Deserializer<K> keys,
            Deserializer<V> values,
            Optional<TlsFiles> tls,
            Optional<Tokens> tokens) {
        ClientThread thread = new ClientThread("tidemark-queue");
        GrpcTransport transport =
                new GrpcTransport(GrpcTransport.Settings.DEFAULT, tls.map(TlsContext::ofClient), config.clientId());
        tokens.ifPresent(transport::authenticateWith);
        return new QueueConsumer<>(config, keys, values, thread.runtime(), transport, () -> release(thread, transport));
    }

    /** Opens an admin client without TLS. */
    public static Admin admin(Admin.Settings settings) {
        return admin(settings, Optional.empty());
    }

    /**
     * Opens an admin client, with TLS if {@code tls} is present.
     *
     * @throws java.io.UncheckedIOException if the TLS files cannot be used
     */
    public static Admin admin(Admin.Settings settings, Optional<TlsFiles> tls) {
        return admin(settings, tls, Optional.empty());
    }

    /** The same, with bearer tokens if {@code tokens} is present. Without TLS they are sent unencrypted. */
    public static Admin admin(Admin.Settings settings, Optional<TlsFiles> tls, Optional<Tokens> tokens) {
        return admin(settings, tls, tokens, "");
    }

    static Admin admin(Admin.Settings settings, Optional<TlsFiles> tls, Optional<Tokens> tokens, String clientId) {
        ClientThread thread = new ClientThread("tidemark-admin");
        GrpcTransport transport = new GrpcTransport(
                new GrpcTransport.Settings(settings.timeout(), GrpcTransport.Settings.DEFAULT.maxMessageBytes()),
                tls.map(TlsContext::ofClient),
                clientId);
        tokens.ifPresent(transport::authenticateWith);
        return new Admin(settings, thread.runtime(), transport, () -> release(thread, transport));
    }

    private static void release(ClientThread thread, GrpcTransport transport) {
        thread.close();
        transport.close();
    }
}
