package io.tidemark.client.settings;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.consumer.StartAt;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.model.Acks;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Isolation;
import io.tidemark.model.TlsFiles;
import io.tidemark.record.Codec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientSettingsTest {
    private static final List<Endpoint> BROKERS = List.of(new Endpoint("a", 1), new Endpoint("::1", 2));

    private static ClientSettings with(String pairs) {
        ClientSettings settings = new ClientSettings();
        settings.set("bootstrap.servers", " a:1, [::1]:2 ");
        for (String pair : pairs.split("\\s+")) {
            settings.set(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return settings;
    }

    @Test
    void shouldHaveTheDefaultsOfTheRecordsAndIgnoreKafkasTuning() {
        ClientSettings settings = with("group.id=g fetch.min.bytes=1 session.timeout.ms=9");

        assertThat(settings.producer()).isEqualTo(ProducerConfig.of(BROKERS));
        assertThat(settings.consumer()).isEqualTo(ConsumerConfig.of(BROKERS));
        assertThat(settings.typedConsumer().group()).contains(GroupConfig.of("g"));
        assertThat(settings.tls()).isEmpty();
    }

    @Test
    void shouldApplyEveryProducerKey() {
        ClientSettings settings = with("""
                acks=1 compression.type=lz4 batch.size=11 max.request.size=12 buffer.memory=13 linger.ms=21
                max.in.flight.requests.per.connection=2 request.timeout.ms=22 delivery.timeout.ms=23
                max.block.ms=9223372036854775807""");

        assertThat(settings.producer())
                .isEqualTo(new ProducerConfig(
                        BROKERS,
                        Acks.LEADER,
                        ProducerConfig.Idempotence.OFF,
                        Codec.LZ4,
                        new ProducerConfig.Limits(11, 12, 13, 2),
                        new ProducerConfig.Times(ofMillis(21), ofMillis(22), ofMillis(23), Duration.ofDays(24))));
        assertThat(with("enable.idempotence=false").producer().idempotence()).isEqualTo(ProducerConfig.Idempotence.OFF);
    }

    @Test
    void shouldApplyEveryConsumerKey() {
        ClientSettings settings = with("""
                client.id=c group.id=g group.instance.id=i group.remote.assignor=range auto.offset.reset=LATEST
                auto.commit.interval.ms=1 max.poll.interval.ms=2 max.poll.records=3 default.api.timeout.ms=4
                fetch.max.bytes=5 max.partition.fetch.bytes=6 fetch.max.wait.ms=7 request.timeout.ms=8""");
        GroupConfig group = new GroupConfig(
                "g", "c", Optional.of("i"), StartAt.Edge.LATEST, Optional.of(ofMillis(1)), ofMillis(2), "range");

        assertThat(settings.typedConsumer()).isEqualTo(new TypedConsumer.Settings(Optional.of(group), 3, ofMillis(4)));
        assertThat(settings.consumer())
                .isEqualTo(new ConsumerConfig(
                        BROKERS, ConsumerConfig.OnOutOfRange.LATEST, 5, 6, ofMillis(7), ofMillis(8)));
        settings.set("enable.auto.commit", "false");
        assertThat(settings.typedConsumer().group()).contains(group.withoutAutoCommit());
    }

    @Test
    void shouldApplyTheKeysOfTransactions() {
        ClientSettings settings = with("transactional.id=t transaction.timeout.ms=7 isolation.level=read_committed");

        assertThat(settings.producer()).isEqualTo(ProducerConfig.of(BROKERS).withTransactions("t", ofMillis(7)));
        assertThat(settings.consumer()).isEqualTo(ConsumerConfig.of(BROKERS).withIsolation(Isolation.READ_COMMITTED));
    }

    @Test
    void shouldApplyTheRack() {
        assertThat(with("client.rack=eu-1a").consumer())
                .isEqualTo(ConsumerConfig.of(BROKERS).withRack("eu-1a"));
    }

    @Test
    void shouldUseTlsAsSoonAsAFileIsNamed() {
        ClientSettings settings = with("ssl.truststore.location=ca ssl.keystore.location=crt ssl.key.location=key");
        assertThat(settings.tls())
                .contains(new TlsFiles(Path.of("ca"), Optional.of(Path.of("crt")), Optional.of(Path.of("key"))));

        settings.setTls(TlsFiles.of(Path.of("other"), Path.of("pem")));
        assertThat(settings.tls()).contains(TlsFiles.of(Path.of("other"), Path.of("pem")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bootstrap.server=sesame | unknown setting "bootstrap.server"; did you mean "bootstrap.servers"?
            GROUP_ID=sesame | did you mean "group.id"?
            linger.s=1 | did you mean "linger.ms", in milliseconds?
            MIIEsesame0BAQEFAASC= | unknown setting; docs/client.md lists all settings
            sasl.jaas.config=sesame | only the Kafka listener takes passwords
            sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever | another grant
            sasl.mechanism=PLAIN | expected OAUTHBEARER
            sasl.kerberos.service.name=sesame | unsupported setting "sasl.kerberos.service.name": only the Kafka listener
            security.protocol=TLS | expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
            security.protocol=SASL_PLAINTEXT | SASL needs sasl.oauthbearer.token.endpoint.url
            sasl.oauthbearer.client.credentials.client.secret=sesame | SASL needs sasl.oauthbearer.token.endpoint.url
            sasl.oauthbearer.token.endpoint.url=file:/token | a token needs TLS
            sasl.oauthbearer.token.endpoint.url=sesame | expected a URL
            sasl.oauthbearer.token.endpoint.url=https://a/?sesame | needs sasl.oauthbearer.client.credentials.client.id
            ssl.key.password=sesame | unencrypted PEM files
            ssl.keystore.location=-----BEGIN-sesame | expected the path of a PEM file
            ssl.truststore.type=JKS | expected pem
            bootstrap.servers=user:sesame@a:1 | expected host:port
            bootstrap.servers=PLAINTEXT://a:1 | expected host:port
            linger.ms=sesame | invalid value of "linger.ms": expected a whole number of milliseconds
            max.in.flight.requests.per.connection=6 | from 1 to 5
            transactional.id=t acks=1 | transactional.id needs acks=all
            isolation.level=serializable | read_committed or read_uncommitted
            acks=1 enable.idempotence=true | needs acks=all
            buffer.memory=1 | at least batch.size
            delivery.timeout.ms=5 | more than linger.ms
            security.protocol=SSL | TLS needs ssl.truststore.location
            ssl.keystore.location=pem | TLS needs ssl.truststore.location
            security.protocol=PLAINTEXT ssl.truststore.location=ca | is PLAINTEXT, but
            """)
    void shouldNameTheMistakeAndQuoteNoValue(String pairs, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> {
                    with(pairs).producer();
                    with(pairs).tls();
                    with(pairs).tokens();
                })
                .withMessageContaining(message)
                .withMessageNotContaining("sesame")
                .withNoCause();
    }

    @Test
    void shouldReadAFileAsPeopleSaveItAndNameTheLineOfAMistake(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("client.properties");
        ClientSettings settings = new ClientSettings();

        Files.writeString(file, "client.id=\"shop\" # ours\r\n", StandardCharsets.UTF_16);
        settings.load(file);
        assertThat(settings.clientId()).isEqualTo("shop");

        Files.writeString(file, "client.id=shop\nakcs=1\n");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings.load(file))
                .withMessage(file + ": line 2: unknown setting \"akcs\"; did you mean \"acks\"?");
    }

    @Test
    void shouldListEveryKeyInTheManual() throws IOException {
        assertThat(Files.readString(Path.of("..", "docs", "client.md")))
                .contains(Key.ALL.stream().map(key -> "`" + key.name() + "`").toList());
        assertThat(Files.readString(Path.of("..", "docs", "oauth.md")))
                .contains(TokenKeys.ALL.stream().map(Key::name).toList());
    }

    @Test
    void shouldTakeKafkasOwnRetrieverAndValidator() {
        String kafkas = ".class=org.apache.kafka.common.security.oauthbearer.";
        ClientSettings settings = with("sasl.oauthbearer.token.endpoint.url=file:/token"
                + " sasl.oauthbearer.jwt.retriever" + kafkas + "FileJwtRetriever"
                + " sasl.oauthbearer.jwt.validator" + kafkas + "ClientJwtValidator");

        assertThat(settings.tokenSource().orElseThrow()).hasToString("the token file /token");
    }
}
