package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaConfigsTest {
    /** The topic keys that the first release reads, with Kafka's type and default. */
    private static final String RELEASED = """
            cleanup.policy LIST delete
            delete.retention.ms LONG 86400000
            file.delete.delay.ms LONG 60000
            flush.messages LONG 9223372036854775807
            flush.ms LONG 9223372036854775807
            index.interval.bytes INT 4096
            max.compaction.lag.ms LONG 9223372036854775807
            max.message.bytes INT 1048588
            message.timestamp.after.max.ms LONG 9223372036854775807
            message.timestamp.type STRING CreateTime
            min.cleanable.dirty.ratio DOUBLE 0.5
            min.compaction.lag.ms LONG 0
            min.insync.replicas INT 1
            retention.bytes LONG -1
            retention.ms LONG 604800000
            segment.bytes INT 1073741824
            segment.jitter.ms LONG 0
            segment.ms LONG 604800000
            unclean.leader.election.enable BOOLEAN false
            """;

    /** The other topic keys of Kafka 3.9 and 4.4, with a value that Kafka accepts. */
    private static final String ADDED = """
            compression.gzip.level INT -1
            compression.lz4.level INT 9
            compression.type STRING zstd
            compression.zstd.level INT 3
            errors.deadletterqueue.group.enable BOOLEAN false
            follower.replication.throttled.replicas LIST *
            leader.replication.throttled.replicas LIST 0:1,1:2
            local.retention.bytes LONG -2
            local.retention.ms LONG -2
            max.decompressed.message.bytes INT 1000000
            message.downconversion.enable BOOLEAN true
            message.format.version STRING 3.0-IV1
            message.timestamp.before.max.ms LONG 9223372036854775807
            message.timestamp.difference.max.ms LONG 9223372036854775807
            preallocate BOOLEAN TRUE
            remote.copy.lag.bytes LONG -1
            remote.copy.lag.ms LONG 0
            remote.log.copy.disable BOOLEAN false
            remote.log.delete.on.disable BOOLEAN false
            remote.storage.enable BOOLEAN false
            segment.index.bytes INT 10485760
            """;

    private static SortedMap<String, String> column(String table, int column) {
        SortedMap<String, String> values = new TreeMap<>();
        table.lines().map(line -> line.split(" ", -1)).forEach(row -> values.put(row[0], row[column]));
        return values;
    }

    private static List<ConfigEntry> describe(Map<String, String> overrides) {
        return KafkaConfigs.ofTopic(LiveConfig.ofTopic(overrides, LiveConfig.ofBroker(1, Map.of(), BrokerPolicy.NONE)));
    }

    @Test
    void shouldAcceptEveryKeyAndShowTheReleaseOnlyItsOwn() {
        SortedMap<String, String> stored = KafkaConfigs.nearest(column(RELEASED + ADDED, 2));

        assertThat(TopicConfig.parse(stored)).isInstanceOf(ConfigOutcome.Valid.class);
        assertThat(StoredSettings.original(stored).keySet())
                .isEqualTo(column(RELEASED, 2).keySet());
        assertThat(describe(stored))
                .allSatisfy(entry -> assertThat(entry.value()).isEqualTo(stored.get(entry.key())));
    }

    @Test
    void shouldShowAKeyThatKafkaLacksOnlyOnceItIsSet() {
        String key = "remote.upload.interval.ms";

        assertThat(describe(Map.of())).extracting(ConfigEntry::key).doesNotContain(key);
        assertThat(describe(Map.of(key, "100"))).extracting(ConfigEntry::key).contains(key);
    }

    @Test
    void shouldDescribeEveryKeyWithKafkasTypeAndADefaultThatCanBeSetAgain() {
        SortedMap<String, String> types = new TreeMap<>();
        SortedMap<String, String> defaults = new TreeMap<>();
        for (ConfigEntry entry : describe(Map.of())) {
            assertThat(entry.doc()).isNotEmpty();
            types.put(entry.key(), KafkaConfigs.type(entry.key()).name());
            defaults.put(entry.key(), KafkaConfigs.text(entry.key(), entry.value()));
        }

        assertThat(types).isEqualTo(column(RELEASED + ADDED, 1));
        assertThat(TopicConfig.parse(KafkaConfigs.nearest(defaults))).isInstanceOf(ConfigOutcome.Valid.class);
        assertThat(KafkaConfigs.brokerKey("segment.ms")).contains("log.roll.ms");
    }

    /** The stored values are the bounds of the first release, which drops all overrides for one value beyond them. */
    @ParameterizedTest
    @CsvSource({
        "flush.ms, 0, 1",
        "flush.ms, 9223372036854775807, 2147483647",
        "file.delete.delay.ms, 9223372036854775807, 2147483647",
        "segment.ms, 9223372036854775807, 9000000000000",
        "delete.retention.ms, 9223372036854775807, 9000000000000",
        "delete.retention.ms, 0, 0",
        "retention.bytes, -5, -1",
        "retention.bytes, 5, 5",
        "max.message.bytes, 2147483647, 66060288",
        "unclean.leader.election.enable, True, true"
    })
    void shouldStoreTheNearestValue(String key, String given, String stored) {
        assertThat(KafkaConfigs.nearest(Map.of(key, given))).containsEntry(key, stored);
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.enable, yes, true or false",
        "compression.type, brotli, producer or uncompressed",
        "leader.replication.throttled.replicas, 1-2, PARTITION:BROKER",
        "flush.ms, -1, at least 1",
        "segment.ms, 9223372036854775808, expected an integer"
    })
    void shouldRefuseWithAReason(String key, String value, String reason) {
        var outcome = TopicConfig.parse(KafkaConfigs.nearest(Map.of(key, value)));
        assertThat(((ConfigOutcome.Invalid<TopicConfig>) outcome).message()).contains(key, reason);
    }

    @Test
    void shouldApplyTheTimestampDifferenceWhereNoNewerKeyIsSet() {
        Map<String, String> topic =
                Map.of("message.timestamp.difference.max.ms", "7", "message.timestamp.after.max.ms", "3");

        MessageConfig messages =
                StoredSettings.log(LogConfig.DEFAULTS, List.of(topic)).messages();

        assertThat(messages.timestampBeforeMax()).isEqualTo(Duration.ofMillis(7));
        assertThat(messages.timestampAfterMax()).isEqualTo(Duration.ofMillis(3));
    }

    @Test
    void shouldShowAThrottleRateOnceItIsSet() {
        String key = "follower.replication.throttled.rate";
        BrokerPolicy policy = BrokerPolicy.NONE.withConfigs(1, new TreeMap<>(Map.of(key, "9")));

        assertThat(LiveConfig.ofBroker(1, Map.of(), policy))
                .filteredOn(entry -> entry.key().equals(key))
                .extracting(ConfigEntry::value)
                .containsExactly("9");
        assertThat(LiveConfig.ofBroker(2, Map.of(), policy))
                .extracting(ConfigEntry::key)
                .doesNotContain(key);
        assertThat(StoredSettings.isBrokerSetting(key, "9")).isTrue();
    }
}
