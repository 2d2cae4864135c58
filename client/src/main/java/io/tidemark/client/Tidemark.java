package io.tidemark.client;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.TlsFiles;
import java.util.Optional;

/** Opens producers, consumers and admins over gRPC, each with a thread and connections of its own that its close ends. */
public final class Tidemark {
    private Tidemark() {}

    /** For typed producers and consumers, and for settings under Kafka's names. */
    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /** In plaintext. */
    public static Producer producer(ProducerConfig config) {
        return producer(config, Optional.empty());
    }

    /** Over TLS if there are files for it; throws {@link java.io.UncheckedIOException} if they cannot be used. */
    public static Producer producer(ProducerConfig config, Optional<TlsFiles> tls) {
        return producer(config, tls, "");
    }

    static Producer producer(ProducerConfig config, Optional<TlsFiles> tls, String clientId) {
        // Fails here if it cannot be loaded, not on the producer's thread, where nobody would see it.
        config.codec().load();
        ClientThread thread = new ClientThread("tidemark-producer");
        GrpcTransport transport =
                new GrpcTransport(GrpcTransport.Settings.DEFAULT, tls.map(TlsContext::ofClient), clientId);
        return new Producer(config, thread.runtime(), transport, () -> release(thread, transport));
    }

    /** In plaintext. */
    public static Consumer consumer(ConsumerConfig config) {
        return consumer(config, Optional.empty());
    }

    /** Over TLS if there are files for it; throws {@link java.io.UncheckedIOException} if they cannot be used. */
    public static Consumer consumer(ConsumerConfig config, Optional<TlsFiles> tls) {
        return consumer(config, tls, "");
    }

    static Consumer consumer(ConsumerConfig config, Optional<TlsFiles> tls, String clientId) {
        ClientThread thread = new ClientThread("tidemark-consumer");
        GrpcTransport transport =
                new GrpcTransport(GrpcTransport.Settings.DEFAULT, tls.map(TlsContext::ofClient), clientId);
        return new Consumer(config, thread.runtime(), transport, () -> release(thread, transport));
    }

    /** In plaintext. */
    public static Admin admin(Admin.Settings settings) {
        return admin(settings, Optional.empty());
    }

    /** Over TLS if there are files for it; throws {@link java.io.UncheckedIOException} if they cannot be used. */
    public static Admin admin(Admin.Settings settings, Optional<TlsFiles> tls) {
        return admin(settings, tls, "");
    }

    static Admin admin(Admin.Settings settings, Optional<TlsFiles> tls, String clientId) {
        ClientThread thread = new ClientThread("tidemark-admin");
        GrpcTransport transport = new GrpcTransport(
                new GrpcTransport.Settings(settings.timeout(), GrpcTransport.Settings.DEFAULT.maxMessageBytes()),
                tls.map(TlsContext::ofClient),
                clientId);
        return new Admin(settings, thread.runtime(), transport, () -> release(thread, transport));
    }

    private static void release(ClientThread thread, GrpcTransport transport) {
        thread.close();
        transport.close();
    }
}
