package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ConfigEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class KafkaTopicValuesTest {
    /** Each topic key with the extremes that the LogConfig of Kafka 3.9 or 4.4 accepts. After an arrow is what is stored, if that differs. */
    private static final String EXTREMES =
            """
            cleanup.policy delete compact compact,delete delete,delete
            compression.gzip.level -1 1 9
            compression.lz4.level 1 17
            compression.type producer uncompressed gzip snappy lz4 zstd
            compression.zstd.level -131072 22
            delete.retention.ms 0 LONG->9000000000000
            errors.deadletterqueue.group.enable false TRUE->true
            file.delete.delay.ms 0 LONG->INT
            flush.messages 1 LONG
            flush.ms 0->1 LONG->INT
            follower.replication.throttled.replicas * *,->* 0:1,,2:3->0:1,2:3 ,->
            index.interval.bytes 0 INT
            leader.replication.throttled.replicas * 0:1
            local.retention.bytes -2 LONG
            local.retention.ms -2 LONG
            max.compaction.lag.ms 1 LONG->9000000000000
            max.decompressed.message.bytes 1 2147483639
            max.message.bytes 0->1 1 66060288 66060289->66060288 104857600->66060288 INT->66060288
            message.downconversion.enable false true
            message.format.version 0.8.0 4.0-IV1
            message.timestamp.after.max.ms 0 LONG->9000000000000
            message.timestamp.before.max.ms 0 LONG
            message.timestamp.difference.max.ms 0 LONG
            message.timestamp.type CreateTime LogAppendTime
            min.cleanable.dirty.ratio 0 1 1e-9 NaN->1
            min.compaction.lag.ms 0 LONG->9000000000000
            min.insync.replicas 1 100 101->100 INT->100
            preallocate false True->true
            read.only false True->true
            autopilot.pinned false True->true
            remote.copy.lag.bytes -1 LONG
            remote.copy.lag.ms -1 LONG
            remote.log.copy.disable false true
            remote.log.delete.on.disable false true
            remote.storage.enable false true
            remote.upload.interval.ms 1 2147483647
            retention.bytes -9223372036854775808->-1 0 LONG
            retention.ms -1 0 LONG
            segment.bytes 14->1024 1024 INT
            segment.index.bytes 4 INT
            segment.jitter.ms 0 LONG->9000000000000
            segment.ms 1 LONG->9000000000000
            unclean.leader.election.enable FALSE->false true
            """.replace("LONG", Long.toString(Long.MAX_VALUE)).replace("INT", Integer.toString(Integer.MAX_VALUE));

    static Stream<Arguments> extremes() {
        return EXTREMES.lines()
                .map(line -> line.split(" ", -1))
                .flatMap(row -> Arrays.stream(row)
                        .skip(1)
                        .map(value -> value.split("->", -1))
                        .map(value -> Arguments.of(row[0], value[0], value[value.length - 1])));
    }

    @ParameterizedTest
    @MethodSource("extremes")
    void shouldStoreEveryValueThatKafkaAccepts(String key, String given, String expected) {
        SortedMap<String, String> stored = KafkaConfigs.fromKafka(Map.of(key, "\t" + given + " "));

        assertThat(stored).isEqualTo(Map.of(key, expected));
        assertThat(isAccepted(stored)).isTrue();
        assertThat(KafkaConfigs.fromKafka(stored)).isEqualTo(stored);
        assertThat(KafkaConfigs.fromKafka(key, given)).isEqualTo(expected);
    }

    @Test
    void shouldHaveExtremesForEveryKey() {
        List<String> keys = Stream.concat(
                        TopicConfig.definition().keys().stream().map(ConfigKey::name),
                        KafkaConfigs.ofTopic(List.of()).stream().map(ConfigEntry::key))
                .distinct()
                .toList();

        assertThat(EXTREMES.lines().map(line -> line.split(" ", -1)[0])).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void shouldRemoveNoRecordWithoutACleanupPolicy() {
        SortedMap<String, String> stored =
                KafkaConfigs.fromKafka(Map.of("cleanup.policy", " ", "retention.ms", "5", "retention.bytes", "5"));

        assertThat(stored).isEqualTo(Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));
    }

    @ParameterizedTest
    @CsvSource({"-2147483648, 1024", "2048, 2048", "2147483647, 2147483647"})
    void shouldPreferTheInternalSegmentSizeAsKafkaDoes(String given, String stored) {
        assertThat(KafkaConfigs.fromKafka(Map.of("internal.segment.bytes", given, "segment.bytes", "5000000")))
                .isEqualTo(Map.of("segment.bytes", stored));
    }

    @Test
    void shouldStoreAllReplicasForAListThatIsTooLong() {
        String key = "leader.replication.throttled.replicas";
        String fits = "10:1,".repeat(11_999) + "10:11";

        assertThat(KafkaConfigs.fromKafka(key, fits)).isEqualTo(fits);
        assertThat(KafkaConfigs.fromKafka(key, fits + "1")).isEqualTo("*");
        assertThat(KafkaConfigs.fromKafka(key, fits + "x")).isEqualTo(fits + "x");
    }

    /** Kafka refuses these too. */
    @ParameterizedTest
    @CsvSource({
        "max.message.bytes, -1",
        "max.message.bytes, 2147483648",
        "min.insync.replicas, 0",
        "segment.bytes, 13",
        "internal.segment.bytes, small",
        "retention.ms, -2",
        "min.cleanable.dirty.ratio, 1.5",
        "cleanup.policy, ','",
        "leader.replication.throttled.replicas, '*,0:1'"
    })
    void shouldFindNoSubstitute(String key, String value) {
        assertThat(isAccepted(KafkaConfigs.fromKafka(Map.of(key, value)))).isFalse();
    }

    private static boolean isAccepted(Map<String, String> stored) {
        return TopicConfig.parse(stored) instanceof ConfigOutcome.Valid
                && BatchSizeLimit.refusal(stored).isEmpty();
    }
}
