package io.tidemark.client.settings;

import io.tidemark.model.Acks;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Isolation;
import io.tidemark.record.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A setting of the client.
 *
 * @param expected describes the valid values
 * @param parser throws {@link IllegalArgumentException} for any other
 */
record Key<T>(String name, String expected, Function<String, T> parser) {
    static final Key<List<Endpoint>> BOOTSTRAP = new Key<>(
            "bootstrap.servers",
            "host:port, or several separated by commas",
            text -> Arrays.stream(text.split("\\s*,\\s*", -1))
                    .map(each -> Endpoint.parse(matching(each, "[\\p{L}\\p{N}_.:%\\[\\]-]+")))
                    .toList());
    static final Key<String> CLIENT_ID =
            new Key<>("client.id", "1 to 255 printable ASCII characters", text -> matching(text, "[ -~]{1,255}"));
    static final Key<Duration> REQUEST_TIMEOUT = millis("request.timeout.ms", 1);
    static final Key<Duration> API_TIMEOUT = millis("default.api.timeout.ms", 1);

    static final Key<String> PROTOCOL = new Key<>(
            "security.protocol",
            "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
            text -> matching(text, "(?i)(sasl_)?(plaintext|ssl)").toUpperCase(Locale.ROOT));
    static final Key<Path> TRUSTSTORE = file("ssl.truststore.location");
    static final Key<Path> KEYSTORE = file("ssl.keystore.location");
    static final Key<Path> PRIVATE_KEY = file("ssl.key.location");

    static final Key<Acks> ACKS =
            choice("acks", Map.of("all", Acks.ALL, "-1", Acks.ALL, "1", Acks.LEADER, "0", Acks.NONE));
    static final Key<Boolean> IDEMPOTENCE = flag("enable.idempotence");
    static final Key<Codec> CODEC = new Key<>("compression.type", "none, gzip, snappy, lz4 or zstd", Codec::parse);
    static final Key<Long> BATCH_BYTES = number("batch.size", 0, Integer.MAX_VALUE);
    static final Key<Long> MAX_BATCH_BYTES = number("max.request.size", 1, Integer.MAX_VALUE);
    static final Key<Long> BUFFER_BYTES = number("buffer.memory", 1, Long.MAX_VALUE);
    static final Key<Long> IN_FLIGHT = number("max.in.flight.requests.per.connection", 1, 5);
    static final Key<Duration> LINGER = millis("linger.ms", 0);
    static final Key<Duration> DELIVERY_TIMEOUT = millis("delivery.timeout.ms", 1);
    static final Key<Duration> MAX_BLOCK = millis("max.block.ms", 0);
    static final Key<String> TRANSACTIONAL_ID = text("transactional.id");
    static final Key<Duration> TRANSACTION_TIMEOUT = millis("transaction.timeout.ms", 1);

    static final Key<String> GROUP = text("group.id");
    static final Key<String> INSTANCE_ID = text("group.instance.id");
    static final Key<String> ASSIGNOR = choice("group.remote.assignor", Map.of("uniform", "uniform", "range", "range"));
    static final Key<Boolean> RESETS_TO_LATEST = choice("auto.offset.reset", Map.of("earliest", false, "latest", true));
    static final Key<Boolean> AUTO_COMMIT = flag("enable.auto.commit");
    static final Key<Duration> AUTO_COMMIT_INTERVAL = millis("auto.commit.interval.ms", 1);
    static final Key<Duration> MAX_POLL_INTERVAL = millis("max.poll.interval.ms", 1);
    static final Key<Long> MAX_POLL_RECORDS = number("max.poll.records", 1, Integer.MAX_VALUE);
    static final Key<Long> FETCH_BYTES = number("fetch.max.bytes", 1, Integer.MAX_VALUE);
    static final Key<Long> PARTITION_FETCH_BYTES = number("max.partition.fetch.bytes", 1, Integer.MAX_VALUE);
    static final Key<Duration> FETCH_WAIT = millis("fetch.max.wait.ms", 0);
    static final Key<String> RACK =
            new Key<>("client.rack", "at most 255 characters", text -> matching(text, ".{0,255}"));
    static final Key<Isolation> ISOLATION = choice(
            "isolation.level",
            Map.of("read_uncommitted", Isolation.READ_UNCOMMITTED, "read_committed", Isolation.READ_COMMITTED));

    static final List<Key<?>> ALL = List.of(
            BOOTSTRAP,
            CLIENT_ID,
            REQUEST_TIMEOUT,
            API_TIMEOUT,
            PROTOCOL,
            TRUSTSTORE,
            KEYSTORE,
            PRIVATE_KEY,
            choice("ssl.truststore.type", Map.of("pem", true)),
            choice("ssl.keystore.type", Map.of("pem", true)),
            ACKS,
            IDEMPOTENCE,
            CODEC,
            BATCH_BYTES,
            MAX_BATCH_BYTES,
            BUFFER_BYTES,
            IN_FLIGHT,
            LINGER,
            DELIVERY_TIMEOUT,
            MAX_BLOCK,
            TRANSACTIONAL_ID,
            TRANSACTION_TIMEOUT,
            GROUP,
            INSTANCE_ID,
            ASSIGNOR,
            RESETS_TO_LATEST,
            AUTO_COMMIT,
            AUTO_COMMIT_INTERVAL,
            MAX_POLL_INTERVAL,
            MAX_POLL_RECORDS,
            FETCH_BYTES,
            PARTITION_FETCH_BYTES,
            FETCH_WAIT,
            RACK,
            ISOLATION);

    /** The error has neither the value nor a cause that quotes it: a secret may have been put under the wrong key. */
    T parse(String text) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid value of \"" + name + "\": expected " + expected);
        }
    }

    static Key<String> text(String name) {
        return new Key<>(name, "a name", text -> matching(text, ".+"));
    }

    static Key<Path> file(String name) {
        return new Key<>(name, "the path of a PEM file", text -> Path.of(matching(text, "(?!.*-----).+")));
    }

    static Key<Boolean> flag(String name) {
        return choice(name, Map.of("true", true, "false", false));
    }

    private static <T> Key<T> choice(String name, Map<String, T> choices) {
        return new Key<>(name, String.join(" or ", new TreeSet<>(choices.keySet())), text -> {
            String lower = text.toLowerCase(Locale.ROOT);
            require(choices.containsKey(lower));
            return Objects.requireNonNull(choices.get(lower));
        });
    }

    private static Key<Long> number(String name, long min, long max) {
        return new Key<>(name, "a whole number from " + min + " to " + max, text -> {
            long value = Long.parseLong(text);
            require(value >= min && value <= max);
            return value;
        });
    }

    /** Kafka's users write Long.MAX_VALUE for "no limit", which would overflow a deadline; so longer times count as 24 days. */
    private static Key<Duration> millis(String name, long min) {
        return new Key<>(
                name,
                "a whole number of milliseconds, at least " + min,
                number(name, min, Long.MAX_VALUE)
                        .parser()
                        .andThen(value -> Duration.ofMillis(
                                Math.min(value, Duration.ofDays(24).toMillis()))));
    }

    static String matching(String text, String pattern) {
        require(text.matches(pattern));
        return text;
    }

    static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException();
        }
    }
}
