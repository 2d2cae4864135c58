package io.tidemark.client.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of Kafka's clients that have no equivalent here. */
final class KafkaKeys {
    static final String NO_PASSWORDS = "only the Kafka listener takes passwords, and this client authenticates with"
            + " a certificate (ssl.keystore.location) or a token (docs/oauth.md)";

    /** Tuning settings that can be ignored safely. */
    static final List<String> IGNORED = List.of(
            "allow.auto.create.topics",
            "check.crcs",
            "client.dns.lookup",
            "connections.max.idle.ms",
            "enable.metrics.push",
            "fetch.min.bytes",
            "group.protocol",
            "heartbeat.interval.ms",
            "metadata.max.age.ms",
            "metadata.max.idle.ms",
            "receive.buffer.bytes",
            "reconnect.backoff.max.ms",
            "reconnect.backoff.ms",
            "retry.backoff.max.ms",
            "retry.backoff.ms",
            "sasl.login.connect.timeout.ms",
            "sasl.login.read.timeout.ms",
            "sasl.login.refresh.buffer.seconds",
            "sasl.login.refresh.min.period.seconds",
            "sasl.login.refresh.window.factor",
            "sasl.login.refresh.window.jitter",
            "sasl.login.retry.backoff.max.ms",
            "sasl.login.retry.backoff.ms",
            "sasl.oauthbearer.scope.claim.name",
            "sasl.oauthbearer.sub.claim.name",
            "send.buffer.bytes",
            "session.timeout.ms",
            "socket.connection.setup.timeout.max.ms",
            "socket.connection.setup.timeout.ms");

    /** Advice for unsupported keys, by key pattern. No key matches two patterns. */
    private static final Map<String, String> REFUSED = Map.of(
            "(key|value)\\.(de)?serializer", "pass serializers to producer(...) and deserializers to consumer(...)",
            "sasl\\.(?!oauthbearer\\.).*", NO_PASSWORDS,
            "sasl\\.oauthbearer\\..*", "docs/oauth.md lists the keys; pass tokens of another grant to tokens(...)",
            "ssl\\.(.*password|keystore\\.key|.*\\.certificate.*)",
                    "give unencrypted PEM files in ssl.truststore.location and ssl.keystore.location",
            "ssl\\.(endpoint.*|.*protocols?|cipher.*)",
                    "the client uses TLS 1.3 or 1.2 and always checks the host name",
            "retries", "a record is retried until delivery.timeout.ms is over",
            "partitioner\\..*", "keys are hashed as in Kafka; for another rule, pass the partition to send(...)",
            "partition\\.assignment\\.strategy", "the coordinator assigns partitions, by group.remote.assignor",
            "interceptor\\.classes", "the client has no interceptors",
            "metrics?\\..*", "pass a Micrometer registry to metrics(...)");

    private KafkaKeys() {}

    /** What to do instead, for a key that cannot be ignored safely. */
    static Optional<String> refusal(String key) {
        return REFUSED.entrySet().stream()
                .filter(each -> key.matches(each.getKey()))
                .map(Map.Entry::getValue)
                .findAny();
    }
}
