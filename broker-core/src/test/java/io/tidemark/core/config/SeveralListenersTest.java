package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.PendingSetting;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SeveralListenersTest {
    private static final Map<String, String> ABBREVIATIONS = Map.of(
            "MTLS", "tls.cert.file=c tls.ca.file=a",
            "ACLS", "tls.cert.file=c tls.ca.file=a acl.enable=true zookeeper.digest.file=d",
            "TWO", "kafka.listeners=SSL://h:1,SASL_SSL://h:2");

    private final List<String> warnings = new ArrayList<>();

    private ConfigOutcome<BrokerConfig> parse(String text) throws IOException {
        Properties written = new Properties();
        written.load(new StringReader("broker.id=1\nlog.dirs=d\nzookeeper.connect=z:1\n" + text));
        Map<String, String> file = new TreeMap<>();
        written.stringPropertyNames().forEach(key -> file.put(key, written.getProperty(key)));
        return BrokerConfig.parse(file, () -> Optional.of("me"), warnings::add);
    }

    private BrokerConfig valid(String text) throws IOException {
        ConfigOutcome<BrokerConfig> outcome = parse(text);
        assertThat(outcome).isInstanceOf(ConfigOutcome.Valid.class);
        return ((ConfigOutcome.Valid<BrokerConfig>) outcome).config();
    }

    private static String lines(String settings) {
        List<String> lines = new ArrayList<>();
        for (String word : settings.split(" +", -1)) {
            lines.add(ABBREVIATIONS.getOrDefault(word, word).replace(' ', '\n'));
        }
        return String.join("\n", lines);
    }

    private static List<String> listeners(BrokerConfig config) {
        return config.kafka().listeners().stream()
                .map(each -> each.name() + "/" + each.protocol() + "/" + each.clientAuth() + "/"
                        + each.address().advertisedWith(each.address().bind().port()))
                .toList();
    }

    @Test
    void shouldOpenBothListenersOfAContainerButNotTheControllers() throws IOException {
        BrokerConfig config = valid("""
                listeners=PLAINTEXT://broker:29092,CONTROLLER://broker:29093,PLAINTEXT_HOST://0.0.0.0:9092
                advertised.listeners=PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092,CONTROLLER://broker:29093
                listener.security.protocol.map=CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
                inter.broker.listener.name=PLAINTEXT
                controller.listener.names=CONTROLLER
                listener.name.controller.ssl.keystore.password=hunter2
                """);

        assertThat(listeners(config))
                .containsExactly(
                        "PLAINTEXT_HOST/PLAINTEXT/NONE/localhost:9092", "PLAINTEXT/PLAINTEXT/NONE/broker:29092");
        assertThat(config.peerListener().bind()).hasToString("broker:11092");
        assertThat(config.texts().toString()).doesNotContain("hunter2");
        assertThat(warnings).anyMatch(warning -> warning.contains("CONTROLLER is not opened, because"));
    }

    @Test
    void shouldGiveEachListenerItsOwnSecurity() throws IOException {
        BrokerConfig config = valid("""
                listeners=INTERNAL://:9092,EXTERNAL://:9093,PARTNER://:9094
                advertised.listeners=INTERNAL://b1:9092,EXTERNAL://example.net:443,PARTNER://example.net:9094
                listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,EXTERNAL:SASL_SSL,PARTNER:SSL
                inter.broker.listener.name=INTERNAL
                tls.cert.file=c
                tls.key.file=k
                tls.ca.file=a
                listener.name.internal.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule \\
                  required username="broker" password="hunter2";
                listener.name.external.sasl.enabled.mechanisms=PLAIN
                listener.name.external.ssl.keystore.type=PEM
                listener.name.external.ssl.keystore.location=public.pem
                listener.name.PARTNER.tls.ca.file=theirs.pem
                listener.name.partner.max.connections=5
                """);

        assertThat(config.kafka().listeners())
                .extracting(
                        KafkaListenerConfig::name,
                        KafkaListenerConfig::saslMechanisms,
                        each -> each.tls().orElse(null))
                .containsExactly(
                        tuple("EXTERNAL", List.of("PLAIN"), TlsFiles.of(Path.of("a"), Path.of("public.pem"))),
                        tuple(
                                "PARTNER",
                                List.of(),
                                new TlsFiles(
                                        Path.of("theirs.pem"), Optional.of(Path.of("c")), Optional.of(Path.of("k")))),
                        tuple("INTERNAL", List.of("SCRAM-SHA-256", "SCRAM-SHA-512"), null));
        assertThat(config.security().tls().map(TlsFiles::ca)).contains(Path.of("a"));
        assertThat(config.texts() + " " + warnings).doesNotContain("hunter2");
        assertThat(LiveConfig.ofBroker(1, config.texts(), BrokerPolicy.NONE))
                .extracting(ConfigEntry::key)
                .contains("listener.name.external.tls.cert.file", "listener.name.partner.tls.ca.file");
        assertThat(LiveConfig.pending(Map.of(), config.texts()))
                .extracting(PendingSetting::key)
                .contains("listener.name.external.sasl.enabled.mechanisms");
    }

    @Test
    void shouldGiveAListenerAndItsMechanismsTheirOwnIssuerAndSessions() throws IOException {
        BrokerConfig config = valid(lines("MTLS") + """

                kafka.listeners=SASL_SSL://h:1,SASL_PLAINTEXT://h:2
                connections.max.reauth.ms=1h
                listener.name.sasl_ssl.sasl.enabled.mechanisms=OAUTHBEARER,PLAIN
                listener.name.sasl_ssl.connections.max.reauth.ms=2m
                listener.name.sasl_ssl.plain.connections.max.reauth.ms=3s
                listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.jwks.endpoint.url=https://issuer/keys
                listener.name.sasl_ssl.sasl.oauthbearer.expected.issuer=https://issuer
                listener.name.sasl_ssl.sasl.oauthbearer.expected.audience=kafka
                listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
                listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class=\\
                  org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
                """);

        Map<String, SaslConfig> first = config.kafka().listeners().get(0).sasl();
        assertThat(first.get("OAUTHBEARER").oauth().map(OAuthConfig::issuer)).contains("https://issuer");
        assertThat(first.get("OAUTHBEARER").maxSession()).hasMinutes(2);
        assertThat(first.get("PLAIN").maxSession()).hasSeconds(3);
        assertThat(config.kafka().listeners().get(1).sasl().values())
                .containsOnly(new SaslConfig(Duration.ofHours(1), Optional.empty()));
        assertThat(config.sasl().oauth()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MTLS TWO | SSL/SSL/REQUIRED/h:1 SASL_SSL/SASL_SSL/NONE/h:2 |
            MTLS TWO ssl.client.auth=none | SSL/SSL/REQUIRED/h:1 SASL_SSL/SASL_SSL/NONE/h:2 | no effect on SSL
            MTLS TWO security.protocol=tls | SSL/SSL/NONE/h:1 SASL_SSL/SASL_SSL/NONE/h:2 |
            MTLS TWO security.protocol=tls ssl.client.auth=required | SSL/SSL/REQUIRED/h:1 SASL_SSL/SASL_SSL/NONE/h:2 | no effect on SASL_SSL
            MTLS TWO listener.name.sasl_ssl.ssl.client.auth=REQUIRED | SSL/SSL/REQUIRED/h:1 SASL_SSL/SASL_SSL/REQUIRED/h:2 |
            ACLS TWO listener.name.ssl.ssl.client.auth=requested | SSL/SSL/REQUESTED/h:1 SASL_SSL/SASL_SSL/NONE/h:2 | principal ANONYMOUS
            ACLS kafka.listeners=h:1,PLAINTEXT://h:2 | KAFKA/SSL/REQUIRED/h:1 PLAINTEXT/PLAINTEXT/NONE/h:2 | principal ANONYMOUS
            MTLS kafka.listeners=h:1 kafka.advertised.listeners=SASL_SSL://a:2 | SASL_SSL/SASL_SSL/NONE/a:2 |
            MTLS kafka.listeners=kafka://h:1,out://h:2 kafka.advertised.listeners=OUT://a:3 kafka.security.protocol=SASL_SSL \
            listener.security.protocol.map=Out:ssl | KAFKA/SASL_SSL/NONE/h:1 OUT/SSL/REQUIRED/a:3 |
            listeners=PLAINTEXT://10.0.0.1:1,SASL_SSL://:2 listener.name.sasl_ssl.tls.cert.file=c \
            | SASL_SSL/SASL_SSL/NONE/me:2 PLAINTEXT/PLAINTEXT/NONE/10.0.0.1:1 | also opens 10.0.0.1:1002
            MTLS listeners=SSL://[::]:1,SASL_SSL://[::]:2 inter.broker.listener.name=SSL \
            | SASL_SSL/SASL_SSL/NONE/me:2 SSL/SSL/REQUIRED/me:1 | also opens
            ACLS listeners=PLAINTEXT://h:1,SSL://h:2 | SSL/SSL/REQUIRED/h:2 | PLAINTEXT is for brokers alone
            ACLS listeners=PLAINTEXT://h:1,SSL://h:2 peer.listeners=peer://h:3 | SSL/SSL/REQUIRED/h:2 PLAINTEXT/PLAINTEXT/NONE/h:1 | ANONYMOUS
            listeners=PLAINTEXT://h:1,B://h:2 listener.security.protocol.map=B:PLAINTEXT peer.listeners=peer://h:1 \
            | B/PLAINTEXT/NONE/h:2 | peer.listeners has its port
            """)
    void shouldRead(String settings, String expected, String warning) throws IOException {
        assertThat(listeners(valid(lines(settings)))).containsExactly(expected.split(" "));
        if (warning == null) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).anyMatch(each -> each.contains(warning));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MTLS TWO listener.name.sls.ssl.client.auth=required     | no Kafka listener SLS; the listeners are [SSL, SASL_SSL]
            MTLS TWO listener.name.ssl.ssl.client.auht=required     | did you mean "ssl.client.auth"
            MTLS TWO listener.name.ssl.ssl.client.auth=yes          | expected none, requested or required
            MTLS TWO listener.name.ssl.ssl.client.auth=none         | SSL would let clients bypass authentication
            MTLS TWO listener.name.ssl.ssl.client.auth=requested    | SSL would let clients bypass authentication
            MTLS TWO listener.name.ssl.ssl.keystore.password=hunter2 | use PEM files
            MTLS TWO listener.name.ssl.ssl.enabled.protocols=TLSv1.3 | ignoring it would not be safe
            MTLS TWO listener.name.ssl.acl.enable=true              | all listeners share "acl.enable"
            MTLS TWO listener.name.ssl.tls.key.file=k               | needs listener.name.ssl.tls.cert.file
            MTLS TWO listener.name.ssl.sasl.enabled.mechanisms=PLAIN | but SSL uses SSL
            MTLS TWO listener.name.ssl=hunter2                      | expected listener.name.NAME.KEY
            MTLS TWO listener.name.ssl.tls.ca.file=x listener.name.ssl.ssl.truststore.location=y | set the same
            MTLS TWO listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule\\u0020user_a=hunter2; | tidemark user
            MTLS TWO listener.name.sasl_ssl.sasl.enabled.mechanisms=OAUTHBEARER | unsigned tokens are never accepted
            MTLS TWO kafka.security.protocol=SASL_SSL               | must name the same protocol
            MTLS TWO kafka.advertised.listeners=h:3                 | to have the listener KAFKA
            MTLS TWO kafka.advertised.listeners=SSL://a:1,SASL_SSL://a:1 | SASL_SSL of "kafka.advertised.listeners" and SSL of "kafka.advertised.listeners" are both a:1
            MTLS kafka.listeners=SSL://h:1,ssl://h:2                | SSL occurs twice
            MTLS kafka.listeners=SSL://h:1,h:2                      | a NAME:// for each address but the first
            MTLS kafka.listeners=SSL://h:1,SASL_SSL://h:1           | are both h:1
            MTLS kafka.listeners=SSL://h:1,OUT://h:2                | maps to one, not OUT
            MTLS kafka.listeners=A://h:1 listener.security.protocol.map=A:SSL,a:SASL_SSL | one protocol for A
            kafka.listeners=PLAINTEXT://localhost:1 listener.name.plaintext.ssl.client.auth=required | but PLAINTEXT uses PLAINTEXT
            kafka.listeners=SASL_PLAINTEXT://h:1 listener.name.sasl_plaintext.tls.cert.file=c | needs SSL or SASL_SSL
            kafka.listeners=SSL://h:1 listener.name.ssl.tls.cert.file=c ssl.client.auth=required | needs tls.ca.file
            listeners=PLAINTEXT://:1,SSL://:2 listener.name.ssl.tls.cert.file=c | SSL protects only the Kafka listener
            listeners=PLAINTEXT://h:1,SASL_PLAINTEXT://h:2          | SASL protects only the Kafka listener
            MTLS listeners=SSL://h:1001,SASL_SSL://h:1 inter.broker.listener.name=SSL \
            | SSL of "kafka.listeners" (from "listeners") and "listeners" are both h:1001
            listeners=C://h:1 controller.listener.names=C           | besides those of controllers
            """)
    void shouldRefuse(String settings, String error) throws IOException {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(lines(settings))).errors())
                .singleElement()
                .asString()
                .contains(error)
                .doesNotContain("hunter2");
    }
}
