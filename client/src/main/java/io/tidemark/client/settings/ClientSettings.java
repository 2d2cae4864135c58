package io.tidemark.client.settings;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.auth.Tokens;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerConfig.OnOutOfRange;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.consumer.StartAt;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerConfig.Idempotence;
import io.tidemark.client.producer.ProducerConfig.Limits;
import io.tidemark.client.producer.ProducerConfig.Times;
import io.tidemark.client.producer.ProducerConfig.Transactional;
import io.tidemark.client.queue.QueueConfig;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.model.Acks;
import io.tidemark.model.ClosestName;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import io.tidemark.record.Codec;
import io.tidemark.text.PropertiesFile;
import io.tidemark.text.internal.Escapes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Settings as text, checked one by one when they are set and together when they are used. Errors are {@link IllegalArgumentException}s. */
public final class ClientSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSettings.class);
    private static final int MAX_SHOWN_KEY = 50;

    private final Map<String, String> values = new HashMap<>();
    private Optional<Tokens> ownTokens = Optional.empty();

    /** Replaces an earlier value of the key. */
    public void set(String name, String value) {
        Optional<Key<?>> key = find(name);
        if (key.isPresent()) {
            var _ = key.get().parse(value.strip());
            values.put(name, value.strip());
        } else if (KafkaKeys.IGNORED.contains(name)) {
            LOG.warn("Kafka's setting {} has no effect in Tidemark's client", name);
        } else {
            throw new IllegalArgumentException(refusal(name));
        }
    }

    /** Replaces all TLS settings. */
    public void setTls(TlsFiles files) {
        values.keySet().removeIf(name -> name.startsWith("ssl."));
        set(Key.PROTOCOL.name(), usesSasl() ? "SASL_SSL" : "SSL");
        set(Key.TRUSTSTORE.name(), files.ca().toString());
        files.certificate().ifPresent(file -> set(Key.KEYSTORE.name(), file.toString()));
        files.key().ifPresent(file -> set(Key.PRIVATE_KEY.name(), file.toString()));
    }

    /** Outranks the {@code sasl.*} keys. */
    public void setTokens(Tokens tokens) {
        ownTokens = Optional.of(tokens);
    }

    /** Sets all keys of a properties file; errors name the file and the line. */
    public void load(Path path) {
        load(path, name -> true);
    }

    /** The same for some of its keys. */
    public void load(Path path, Predicate<String> wanted) {
        PropertiesFile file;
        try {
            // Quotes and trailing comments are part of no name or path, but a secret may have any character.
            file = PropertiesFile.read(path, (name, value) -> name.equals(TokenKeys.SECRET.name()));
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException ? "there is no such file" : e.getMessage();
            throw new UncheckedIOException("cannot read " + path + ": " + why, e);
        }
        file.warnings().forEach(warning -> LOG.warn("{}: {}", path, warning));
        file.values().forEach((name, value) -> {
            try {
                if (wanted.test(name)) {
                    set(name, value);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(path + ": line " + file.line(name) + ": " + e.getMessage());
            }
        });
    }

    private static Optional<Key<?>> find(String name) {
        return Stream.concat(Key.ALL.stream(), TokenKeys.ALL.stream())
                .filter(key -> key.name().equals(name))
                .findAny();
    }

    private static String refusal(String name) {
        // A line of a password or of a PEM block can end up as a key, so only what looks like a key is quoted.
        String shown = name.length() <= MAX_SHOWN_KEY && name.matches("[a-z]+|[^=:]*[a-zA-Z][._-][a-zA-Z][^=:]*")
                ? " \"" + Escapes.masked(name, MAX_SHOWN_KEY) + "\""
                : "";
        return KafkaKeys.refusal(name)
                .map(why -> "unsupported setting" + shown + ": " + why)
                .orElseGet(() -> "unknown setting" + shown + "; " + hint(name));
    }

    private static String hint(String name) {
        List<String> names = Stream.concat(Key.ALL.stream().map(Key::name), KafkaKeys.IGNORED.stream())
                .toList();
        return ClosestName.of(name.toLowerCase(Locale.ROOT), names)
                .map(key -> "did you mean \"" + key + "\"" + (key.endsWith(".ms") ? ", in milliseconds?" : "?"))
                .orElse("docs/client.md lists all settings");
    }

    <T> Optional<T> get(Key<T> key) {
        return Optional.ofNullable(values.get(key.name())).map(key::parse);
    }

    private int get(Key<Long> key, int otherwise) {
        return get(key).map(Long::intValue).orElse(otherwise);
    }

    private List<Endpoint> bootstrap() {
        return get(Key.BOOTSTRAP).orElseThrow(() -> new IllegalArgumentException("bootstrap.servers is not set"));
    }

    private Duration apiTimeout() {
        return get(Key.API_TIMEOUT).orElse(Duration.ofSeconds(60));
    }

    public String clientId() {
        return get(Key.CLIENT_ID).orElse("tidemark-java");
    }

    /**
     * Empty for plaintext. Any {@code ssl.*} key enables TLS, so that a forgotten {@code security.protocol} cannot lead
     * to plaintext.
     */
    public Optional<TlsFiles> tls() {
        boolean hasTlsKeys = values.keySet().stream().anyMatch(name -> name.startsWith("ssl."));
        if (!get(Key.PROTOCOL).map(protocol -> protocol.endsWith("SSL")).orElse(hasTlsKeys)) {
            require(
                    !hasTlsKeys,
                    "security.protocol is " + get(Key.PROTOCOL).orElse("") + ", but ssl.* settings are given");
            return Optional.empty();
        }
        Path ca = get(Key.TRUSTSTORE)
                .orElseThrow(
                        () -> new IllegalArgumentException("TLS needs ssl.truststore.location, the CA's PEM file"));
        return Optional.of(new TlsFiles(ca, get(Key.KEYSTORE), get(Key.PRIVATE_KEY)));
    }

    /** Empty if the client sends no token. Without TLS it sends one only with {@code security.protocol=SASL_PLAINTEXT}. */
    public Optional<Tokens> tokens() {
        Optional<Tokens> tokens = tokenSource();
        if (tokens.isEmpty()) {
            require(
                    !usesSasl() && values.keySet().stream().noneMatch(name -> name.startsWith("sasl.")),
                    "SASL needs " + TokenKeys.URL.name() + " or tokens(...): " + KafkaKeys.NO_PASSWORDS);
        } else {
            require(
                    usesSasl() || tls().isPresent(),
                    "a token needs TLS, or security.protocol=SASL_PLAINTEXT to send it unencrypted");
        }
        return tokens;
    }

    /** Where tokens would come from, whatever the protocol. */
    public Optional<Tokens> tokenSource() {
        return ownTokens.or(() -> TokenKeys.read(this));
    }

    private boolean usesSasl() {
        return get(Key.PROTOCOL).orElse("").startsWith("SASL");
    }

    public ProducerConfig producer() {
        Acks acks = get(Key.ACKS).orElse(Acks.ALL);
        boolean idempotent = get(Key.IDEMPOTENCE).orElse(acks == Acks.ALL);
        require(!idempotent || acks == Acks.ALL, "enable.idempotence=true needs acks=all");
        int batchBytes = Math.max(1, get(Key.BATCH_BYTES, Limits.DEFAULT.batchBytes()));
        long bufferBytes = get(Key.BUFFER_BYTES).orElse(Limits.DEFAULT.bufferBytes());
        require(bufferBytes >= batchBytes, "buffer.memory must be at least batch.size");
        Limits limits = new Limits(
                batchBytes,
                get(Key.MAX_BATCH_BYTES, Limits.DEFAULT.maxBatchBytes()),
                bufferBytes,
                get(Key.IN_FLIGHT, Limits.DEFAULT.inFlight()));
        Times times = new Times(
                get(Key.LINGER).orElse(Times.DEFAULT.linger()),
                get(Key.REQUEST_TIMEOUT).orElse(Times.DEFAULT.request()),
                get(Key.DELIVERY_TIMEOUT).orElse(Times.DEFAULT.delivery()),
                get(Key.MAX_BLOCK).orElse(Times.DEFAULT.maxBlock()));
        require(times.delivery().compareTo(times.linger()) > 0, "delivery.timeout.ms must be more than linger.ms");
        Codec codec = get(Key.CODEC).orElse(Codec.NONE);
        Duration transactionTimeout = get(Key.TRANSACTION_TIMEOUT).orElse(Transactional.DEFAULT_TIMEOUT);
        return new ProducerConfig(
                bootstrap(),
                acks,
                idempotent ? Idempotence.ON : Idempotence.OFF,
                codec,
                limits,
                times,
                get(Key.TRANSACTIONAL_ID).map(id -> new Transactional(id, transactionTimeout)));
    }

    public ConsumerConfig consumer() {
        ConsumerConfig defaults = ConsumerConfig.of(bootstrap());
        return new ConsumerConfig(
                defaults.bootstrap(),
                get(Key.RESETS_TO_LATEST)
                        .map(latest -> latest ? OnOutOfRange.LATEST : OnOutOfRange.EARLIEST)
                        .orElse(defaults.onOutOfRange()),
                get(Key.FETCH_BYTES, defaults.fetchMaxBytes()),
                get(Key.PARTITION_FETCH_BYTES, defaults.partitionMaxBytes()),
                get(Key.FETCH_WAIT).orElse(defaults.fetchMaxWait()),
                get(Key.REQUEST_TIMEOUT).orElse(defaults.request()),
                get(Key.ISOLATION).orElse(defaults.isolation()),
                get(Key.RACK).orElse(defaults.rack()));
    }

    public TypedConsumer.Settings typedConsumer() {
        return new TypedConsumer.Settings(
                get(Key.GROUP).map(this::group), get(Key.MAX_POLL_RECORDS, Consumer.MAX_POLL_RECORDS), apiTimeout());
    }

    private GroupConfig group(String name) {
        GroupConfig defaults = GroupConfig.of(name);
        return new GroupConfig(
                name,
                clientId(),
                get(Key.INSTANCE_ID),
                get(Key.RESETS_TO_LATEST).orElse(false) ? StartAt.Edge.LATEST : StartAt.Edge.EARLIEST,
                get(Key.AUTO_COMMIT).orElse(true)
                        ? get(Key.AUTO_COMMIT_INTERVAL).or(defaults::autoCommitInterval)
                        : Optional.empty(),
                get(Key.MAX_POLL_INTERVAL).orElse(defaults.rebalanceTimeout()),
                get(Key.ASSIGNOR).orElse(defaults.assignor()));
    }

    public QueueConfig queue(List<String> topics) {
        // Ignoring either would deliver other records than the application expects.
        for (Key<?> key : List.<Key<?>>of(Key.RESETS_TO_LATEST, Key.ISOLATION)) {
            require(
                    get(key).isEmpty(),
                    key.name() + " does not apply to a queue; set share." + key.name() + " on its group");
        }
        String name = get(Key.GROUP).orElseThrow(() -> new IllegalArgumentException("a queue needs group.id"));
        QueueConfig defaults = QueueConfig.of(bootstrap(), name, topics);
        return new QueueConfig(
                defaults.bootstrap(),
                name,
                topics,
                clientId(),
                get(Key.MAX_POLL_RECORDS, defaults.maxRecords()),
                get(Key.FETCH_BYTES, defaults.maxBytes()),
                get(Key.MAX_POLL_INTERVAL).orElse(defaults.maxHold()));
    }

    public Admin.Settings admin() {
        return new Admin.Settings(bootstrap(), apiTimeout());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
