package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KafkaConfigTest {
    private static final String MTLS = "tls.cert.file=c tls.ca.file=a ";
    private static final String ACLS = MTLS + "acl.enable=true zookeeper.digest.file=d ";

    private static ConfigOutcome<BrokerConfig> parse(String settings) {
        return BrokerConfig.parse(Stream.of(("broker.id=1 log.dirs=d zookeeper.connect=z:1/t " + settings).split(" "))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    private static KafkaConfig valid(String settings) {
        return ((ConfigOutcome.Valid<BrokerConfig>) parse(settings)).config().kafka();
    }

    @Test
    void shouldBeOffByDefault() {
        assertThat(valid(""))
                .isEqualTo(new KafkaConfig(
                        Optional.empty(), KafkaConfig.Protocol.PLAINTEXT, List.of(), Duration.ofMinutes(10), true));
    }

    @ParameterizedTest
    @CsvSource({
        "kafka.listeners=localhost:1, localhost:1, PLAINTEXT",
        "kafka.listeners=kafka://[::1]:0, [::1]:0, PLAINTEXT",
        "kafka.listeners=PLAINTEXT://:1 kafka.advertised.listeners=h:1 security.protocol=plaintext, 0.0.0.0:1, PLAINTEXT",
        "kafka.listeners=h:1 kafka.security.protocol=sasl_plaintext, h:1, SASL_PLAINTEXT",
        "kafka.listeners=SASL_PLAINTEXT://h:1 sasl.enabled.mechanisms=PLAIN sasl.plain.allow.plaintext=true, h:1, SASL_PLAINTEXT",
        MTLS + "kafka.listeners=PLAINTEXT://h:1 security.protocol=tls, h:1, PLAINTEXT",
        ACLS + "kafka.listeners=h:1, h:1, SSL",
        ACLS + "kafka.listeners=h:1 kafka.security.protocol=PLAINTEXT, h:1, PLAINTEXT",
        ACLS + "kafka.listeners=SASL_SSL://h:1 sasl.enabled.mechanisms=PLAIN, h:1, SASL_SSL"
    })
    void shouldReadAddressAndProtocol(String settings, String bind, KafkaConfig.Protocol protocol) {
        KafkaConfig kafka = valid(settings);

        assertThat(kafka.listener().map(Listener::bind)).contains(Endpoint.parse(bind));
        assertThat(kafka.protocol()).isEqualTo(protocol);
        assertThat(kafka.saslMechanisms().isEmpty()).isNotEqualTo(protocol.usesSasl());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kafka.listeners=localhost | expected host:port",
                "kafka.listeners=INTERNAL://h:1 | expected the protocol PLAINTEXT",
                "kafka.listeners=0.0.0.0:1 | \"kafka.advertised.listeners\" is needed",
                "kafka.listeners=127.0.0.1:9092 | are both 127.0.0.1:9092",
                "kafka.listeners=:9094 kafka.advertised.listeners=h:1 | both need port 9094",
                "kafka.advertised.listeners=h:1 | needs kafka.listeners",
                "kafka.listeners=10.0.0.1:1 | security.protocol=plaintext",
                "kafka.listeners=SSL://h:1 | needs tls.cert.file",
                "kafka.listeners=SSL://h:1 kafka.security.protocol=SASL_SSL | the same protocol",
                "kafka.listeners=SASL_PLAINTEXT://h:1 sasl.enabled.mechanisms=PLAIN | sasl.plain.allow.plaintext",
                "sasl.enabled.mechanisms=NTLM | one or more of PLAIN",
                "kafka.listeners=SASL_PLAINTEXT://h:1 sasl.enabled.mechanisms= | needs a mechanism for SASL_PLAINTEXT",
                MTLS + "kafka.listeners=a_b:1 | TLS cannot verify",
                MTLS + "kafka.listeners=PLAINTEXT://localhost:1 | bypass authentication",
                "acl.enable=true kafka.listeners=SASL_PLAINTEXT://h:1 | needs security.protocol=mtls"
            })
    void shouldRefuse(String settings, String reason) {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(settings)).message())
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "kafka.listeners=localhost:1, []",
        "kafka.listeners=SASL_PLAINTEXT://h:1 listener.name.sasl_plaintext.sasl.enabled.mechanisms=SCRAM-SHA-512, [SCRAM-SHA-512]"
    })
    void shouldTakeAnEmptyListOfMechanismsThatNoListenerUses(String settings, String mechanisms) {
        assertThat(valid("sasl.enabled.mechanisms= " + settings).saslMechanisms())
                .hasToString(mechanisms);
    }
}
