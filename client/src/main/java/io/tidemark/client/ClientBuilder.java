package io.tidemark.client;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.auth.Tokens;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metrics.ClientMetrics;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.settings.ClientSettings;
import io.tidemark.client.typed.Deserializer;
import io.tidemark.client.typed.Serializer;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.model.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects settings and opens any number of clients. Each client uses the settings that apply to it. A later value
 * replaces an earlier one, and does not affect open clients. Not thread-safe.
 *
 * <p>An unknown key or an invalid value throws {@link IllegalArgumentException} at once. Conflicting settings throw it
 * when a client is opened. Files that cannot be used cause an {@link java.io.UncheckedIOException}.
 */
public final class ClientBuilder {
    private final ClientSettings settings = new ClientSettings();
    private @Nullable ClientMetrics metrics;

    ClientBuilder() {}

    /** Sets {@code bootstrap.servers}: gRPC addresses of brokers, as {@code host:port,host:port}. */
    public ClientBuilder bootstrap(String addresses) {
        return set("bootstrap.servers", addresses);
    }

    /** Sets {@code client.id}, which names the application in the brokers' metrics and logs, in its group and in its own meters. */
    public ClientBuilder clientId(String id) {
        return set("client.id", id);
    }

    /** Sets {@code group.id}, the group that a consumer joins when it subscribes. */
    public ClientBuilder group(String id) {
        return set("group.id", id);
    }

    /** Enables TLS with these files, replacing all earlier TLS settings. */
    public ClientBuilder tls(TlsFiles files) {
        settings.setTls(files);
        return this;
    }

    /** Authenticates with bearer tokens, in place of those of the {@code sasl.*} settings. Clients may share them. */
    public ClientBuilder tokens(Tokens tokens) {
        settings.setTokens(tokens);
        return this;
    }

    /** Makes producers and consumers register meters, which they remove when they are closed. */
    public ClientBuilder metrics(ClientMetrics target) {
        metrics = target;
        return this;
    }

    /**
     * Sets one of the keys that docs/client.md lists.
     *
     * @param value text, a number, a boolean, a path, a collection of addresses, or a {@link Duration} for a key in milliseconds
     */
    public ClientBuilder set(String key, Object value) {
        Objects.requireNonNull(value, () -> "the value of " + key + " is null");
        if (value instanceof Collection<?> items) {
            settings.set(key, items.stream().map(String::valueOf).collect(Collectors.joining(",")));
        } else if (value instanceof Duration time && key.endsWith(".ms")) {
            settings.set(key, Long.toString(time.toMillis()));
        } else {
            settings.set(key, value.toString());
        }
        return this;
    }

    /** Sets all of these properties, including their defaults and values that are not strings. */
    public ClientBuilder properties(Properties properties) {
        for (String key : properties.stringPropertyNames()) {
            if (!properties.containsKey(key)) {
                set(key, properties.getProperty(key));
            }
        }
        properties.forEach((key, value) -> set(key.toString(), value));
        return this;
    }

    /** Sets all keys of a properties file; an error names the line. */
    public ClientBuilder properties(Path file) {
        settings.load(file);
        return this;
    }

    /** Opens a producer, which connects when it is first used. */
    public <K, V> TypedProducer<K, V> producer(Serializer<K> keys, Serializer<V> values) {
        Producer producer =
                Tidemark.producer(settings.producer(), settings.tls(), settings.tokens(), settings.clientId());
        return new TypedProducer<>(
                producer, keys, values, metrics == null ? null : metrics.forProducer(settings.clientId(), producer));
    }

    /** Opens a consumer, which reads nothing until it subscribes or is given partitions. */
    public <K, V> TypedConsumer<K, V> consumer(Deserializer<K> keys, Deserializer<V> values) {
        TypedConsumer.Settings typed = settings.typedConsumer();
        Consumer consumer =
                Tidemark.consumer(settings.consumer(), settings.tls(), settings.tokens(), settings.clientId());
        return new TypedConsumer<>(
                consumer,
                typed,
                keys,
                values,
                metrics == null ? null : metrics.forConsumer(settings.clientId(), consumer));
    }

    /** Opens a worker of the queue that {@link #group} names, which shares the records of these topics with the other workers. */
    public <K, V> QueueConsumer<K, V> queue(Deserializer<K> keys, Deserializer<V> values, String... topics) {
        return Tidemark.queue(settings.queue(List.of(topics)), keys, values, settings.tls(), settings.tokens());
    }

    /** Opens a client for topics, groups and the cluster. */
    public Admin admin() {
        return Tidemark.admin(settings.admin(), settings.tls(), settings.tokens(), settings.clientId());
    }
}
