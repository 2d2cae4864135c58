package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker's file with Kafka's keys, Kafka's listeners and units. */
final class KafkaFileTest {
    private final Map<String, String> file =
            new TreeMap<>(Map.of("broker.id", "1", "log.dirs", "d", "zookeeper.connect", "z:1"));
    private final List<String> warnings = new ArrayList<>();

    private ConfigOutcome<BrokerConfig> parse(String settings) {
        Stream.of(settings.split(" +"))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> file.put(pair[0], pair[1]));
        return BrokerConfig.parse(file, () -> Optional.of("me"), warnings::add);
    }

    private BrokerConfig valid(String settings) {
        ConfigOutcome<BrokerConfig> outcome = parse(settings);
        assertThat(outcome).isInstanceOf(ConfigOutcome.Valid.class);
        return ((ConfigOutcome.Valid<BrokerConfig>) outcome).config();
    }

    private static String text(Object value) {
        return value instanceof Collection<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value instanceof Class<?> type ? type.getName() : value.toString();
    }

    // Fails if: a name is missing from KafkaBrokerKeys, or mistyped there
    @Test
    void shouldKnowEveryKeyOfKafkaAndAcceptItsDefault() {
        Map<String, ConfigKey> keys = kafka.server.KafkaConfig.configDef().configKeys();
        List<String> table = KafkaBrokerKeys.names();

        assertThat(keys.keySet())
                .hasSizeGreaterThan(300)
                .allMatch(name ->
                        table.contains(name) != BrokerKeys.ALL.find(name).isPresent());
        assertThat(table)
                .filteredOn(name -> !keys.containsKey(name) && !name.matches(".*\\*|confluent\\..*"))
                .as("those that Kafka 3.0 removed, and those of KIP-1139")
                .containsExactlyInAnyOrder(
                        "sasl.oauthbearer.jwt.retriever.class",
                        "sasl.oauthbearer.jwt.validator.class",
                        "quota.producer.default",
                        "quota.consumer.default",
                        "port",
                        "host.name",
                        "advertised.port",
                        "advertised.host.name");

        keys.values().stream()
                .filter(key -> key.hasDefault() && key.defaultValue != null)
                .filter(key -> !key.name.equals("sasl.enabled.mechanisms"))
                .forEach(key -> file.putIfAbsent(key.name, text(key.defaultValue)));
        assertThat(valid("").log().retention().maxAgeMs()).isEqualTo(604_800_000);
    }

    @Test
    void shouldTakeTheKeysOfKafkasAuthorizer() {
        file.put("super.users", "User:CN=Ann Lee,O=Shop; User:admin;Group:ops;");
        SecurityConfig config = valid("listeners=SSL://h:1 tls.cert.file=c tls.ca.file=a zookeeper.digest.file=d"
                        + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                        + " acl.super.users=admin,root allow.everyone.if.no.acl.found=True")
                .security();

        assertThat(config.aclsEnforced()).isTrue();
        assertThat(config.allowsEveryoneIfNoAclFound()).isTrue();
        assertThat(config.superUsers()).map(String::valueOf).containsExactly("admin", "root", "CN=Ann Lee,O=Shop");
        assertThat(config.certificateNames().rules()).isEqualTo("DEFAULT");
    }

    @Test
    void shouldTakeTheTransactionKeysOfKafkasStockFile() {
        BrokerConfig config = valid("transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1");

        assertThat(config.transactions())
                .isEqualTo(new TransactionsConfig(50, 1, 1, 16 << 20, 900_000, Duration.ofDays(7), 0));
        assertThat(warnings).noneMatch(warning -> warning.contains("transaction"));
    }

    @Test
    void shouldWarnOnceForEachKeyWithoutEffectAndKeepNoneOfThem() {
        BrokerConfig config = valid(
                "listeners=client://127.0.0.1:1 queued.max.requests=8 confluent.license=hunter2 delete.topic.enable=true");

        assertThat(warnings)
                .containsExactly(
                        "\"confluent.license\" has no effect: it belongs to Confluent's server",
                        "\"delete.topic.enable\" has no effect with this value",
                        "\"queued.max.requests\" has no effect: the broker sizes its own threads, queues and buffers");
        assertThat(config.texts()).containsOnlyKeys("broker.id", "log.dirs", "zookeeper.connect", "listeners");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.hours=168                        | log.retention.ms | 604800000 | 0
            log.retention.hours=-1                         | log.retention.ms | -1        | 0
            log.retention.hours=2d                         | log.retention.ms | 172800000 | 0
            log.retention.hours=1 log.retention.minutes=2  | log.retention.ms | 120000    | 1
            log.retention.minutes=2 log.retention.ms=5     | log.retention.ms | 5         | 1
            num.network.threads=3 listeners=client://localhost:1 | num.network.threads | 3 | 0
            log.roll.hours=1                               | log.roll.ms      | 3600000   | 0
            log.dir=other                                  | log.dirs         | d         | 1
            leader.imbalance.check.interval.seconds=2      | leader.imbalance.check.interval.ms | 2000 | 0
            log.retention.ms=7d                            | log.retention.ms | 604800000 | 0
            log.segment.bytes=512MiB                       | log.segment.bytes | 536870912 | 0
            log.segment.bytes=1GB                          | log.segment.bytes | 1000000000 | 0
            offsets.retention.minutes=2h                   | offsets.retention.minutes | 120 | 0
            broker.rack=7d                                 | broker.rack      | 7d        | 0
            auto.create.topics.enable=False                | auto.create.topics.enable | false | 0
            """)
    void shouldTranslate(String settings, String key, String value, int warningCount) {
        assertThat(valid(settings).texts()).containsEntry(key, value);
        assertThat(warnings).hasSize(warningCount);
    }

    /** The listeners are Kafka's, gRPC, peer and HTTP, as bound address>advertised address. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.hours=1 | off 127.0.0.1:9092 127.0.0.1:9093 127.0.0.1:9094
            num.io.threads=8 peer.listeners=peer://127.0.0.1:7 | off 127.0.0.1:9092 127.0.0.1:7 127.0.0.1:9094
            queued.max.requests=8 | 127.0.0.1:9092 127.0.0.1:10092 127.0.0.1:11092 127.0.0.1:12092
            num.network.threads=3 | 127.0.0.1:9092 127.0.0.1:10092 127.0.0.1:11092 127.0.0.1:12092
            num.io.threads=8 | 127.0.0.1:9092 127.0.0.1:10092 127.0.0.1:11092 127.0.0.1:12092
            listeners=PLAINTEXT://h:1 | h:1 h:1001 h:2001 127.0.0.1:3001
            listeners=PLAINTEXT://h:0 | h:0 h:0 h:0 127.0.0.1:0
            listeners=PLAINTEXT://:1 | 0.0.0.0:1>me:1 0.0.0.0:1001>me:1001 0.0.0.0:2001>me:2001 127.0.0.1:3001
            advertised.listeners=PLAINTEXT://a:5 | 0.0.0.0:9092>a:5 0.0.0.0:10092>a:10092 0.0.0.0:11092>a:11092 127.0.0.1:12092
            listeners=PLAINTEXT://h:1,client://h:2 peer.listeners=peer://h:3 http.listeners=http://h:4 | h:1 h:2 h:3 h:4
            listeners=client://h:1 listener.security.protocol.map=client:PLAINTEXT | h:1 h:1001 h:2001 127.0.0.1:3001
            listeners=SASL_SSL://h:1 tls.cert.file=c tls.ca.file=a | h:1 h:1001 h:2001 127.0.0.1:3001
            listeners=IN://i:1,OUT://o:2 advertised.listeners=in://a:3,out://b:4 inter.broker.listener.name=IN \
            listener.security.protocol.map=IN:PLAINTEXT,OUT:PLAINTEXT | o:2>b:4 i:1002>a:1002 i:2002>a:2002 127.0.0.1:3002
            """)
    void shouldDeriveTheListeners(String settings, String expected) {
        BrokerConfig config = valid(settings);

        Stream<Optional<Listener>> own = Stream.of(
                        config.clientListener(), config.peerListener(), config.httpListener())
                .map(Optional::of);
        assertThat(Stream.concat(Stream.of(config.kafka().listener()), own)
                        .map(listener -> listener.map(open -> open.bind()
                                        + open.advertised().map(at -> ">" + at).orElse(""))
                                .orElse("off")))
                .containsExactly(expected.split(" "));
        assertThat(config.kafka().protocol().name()).isEqualTo(settings.contains("SASL") ? "SASL_SSL" : "PLAINTEXT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            authorizer.class.name=hunter2                    | acl.enable=true
            authorizer.class.name=kafka.security.authorizer.AclAuthorizer | (from "authorizer.class.name") needs
            authorizer.class.name=kafka.security.authorizer.AclAuthorizer acl.enable=false | contradicts
            super.users=admin                                | User:NAME
            acl.super.users=CN=admin,O=Shop                  | use super.users
            ssl.principal.mapping.rules=DEFAULT,RULE:a/b     | rule 2
            ssl.keystore.password=hunter2                    | tls.cert.file
            listener.name.a.plain.sasl.jaas.config=hunter2   | tidemark user
            confluent.authorizer.access.rule.providers=ZK    | acl.enable=true
            process.roles=broker                             | no KRaft
            delete.topic.enable=false                        | to prevent deletion
            ssl.client.auth=required                         | security.protocol=mtls
            zookeeper.set.acl=true                           | zookeeper.digest.file
            sasl.enabled.mechanisms=NTLM                     | SCRAM-SHA-256
            listeners=SSL://localhost:1                      | need tls.cert.file
            listeners=SASL_PLAINTEXT://h:1                   | SASL protects only the Kafka listener
            listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2     | SASL protects only the Kafka listener
            listeners=PLAINTEXT://localhost:1 peer.listeners=peer://h:2 | to listen beyond loopback
            listeners=PLAINTEXT://h:1 tls.cert.file=c tls.ca.file=a     | (from "listeners") needs SSL
            listeners=PLAINTEXT://h:1 kafka.listeners=h:2    | already sets the Kafka listener
            listeners=PLAINTEXT://h:1 advertised.listeners=SSL://h:1 | SSL is not in listeners
            listeners=PLAINTXT://h:1                         | not PLAINTXT
            listeners=PLAINTEXT://h:65000                    | would be 66000
            listeners=PLAINTEXT://h:1 security.inter.broker.protocol=SSL | expected one of the listeners
            listeners=client://localhost:1 security.inter.broker.protocol=SSL | use security.protocol
            log.retention.hours=0                            | at least 1, or -1
            log.roll.hours=0                                 | (from "log.roll.hours")
            log.retention.ms=6M                              | ms, s, m, h or d
            log.retention.bytes=7d                           | KiB, MiB
            log.segment.bytes=1G                             | KiB, MiB
            log.retention.ms=9999999999999999999d            | expected an integer
            offsets.retention.minutes=90s                    | expected an integer
            num.io.thread=8                                  | did you mean "num.io.threads"?
            log.retention.hour=1                             | did you mean "log.retention.hours"?
            log.retention.days=7                             | use "log.retention.ms" with a unit
            log.retention.mbytes=7                           | use "log.retention.bytes" with a unit
            """)
    void shouldRefuse(String settings, String error) {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(settings)).errors())
                .singleElement()
                .asString()
                .contains(error)
                .doesNotContain("hunter2");
    }

    // Fails if: ConfigDef suggests the closest key whatever its unit
    @ParameterizedTest
    @CsvSource({"retention.hours", "retention.mb", "retention", "retention.size", "segment.s", "log.retention.hours"})
    void shouldSuggestNoKeyWithAnotherUnit(String key) {
        assertThat(TopicConfig.definition().unknown(key).orElseThrow()).doesNotContain("did you mean");
    }

    // Fails if: a unit reaches the stored overrides, where the first release cannot read it
    @Test
    void shouldStoreATopicsUnitsAsPlainNumbers() {
        assertThat(KafkaConfigs.nearest(Map.of("retention.ms", "7d", "segment.bytes", "1 MiB", "flush.messages", "5m")))
                .isEqualTo(Map.of("retention.ms", "604800000", "segment.bytes", "1048576", "flush.messages", "5m"));
    }
}
