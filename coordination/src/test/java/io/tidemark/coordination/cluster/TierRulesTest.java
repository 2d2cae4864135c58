package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.TierFixture.ENABLE;
import static io.tidemark.coordination.cluster.TierFixture.alter;
import static io.tidemark.coordination.cluster.TierFixture.assertRefused;
import static io.tidemark.coordination.cluster.TierFixture.create;
import static io.tidemark.coordination.cluster.TierFixture.settings;
import static io.tidemark.coordination.cluster.TierFixture.tiers;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicConfigOptions;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TierRulesTest {
    private final ClusterFixture cluster = ClusterFixture.ofBrokersWithStores(3);

    @Test
    void shouldNeedTheStorageFormat() {
        cluster.replaceState(cluster.state().withFormat(VersionedFormat.unread(StorageFormat.TIERING - 1)));

        assertRefused(create(cluster, ENABLE), ErrorCode.FORMAT_TOO_OLD, "upgrade-format");
        create(cluster, "remote.storage.enable=false", "local.retention.ms=5");
        assertRefused(alter(cluster, ENABLE), ErrorCode.FORMAT_TOO_OLD, "upgrade-format");
    }

    @Test
    void shouldNameTheBrokersWithoutAStore() {
        cluster.register(cluster.registration(4, 1, -1));

        assertRefused(create(cluster, ENABLE), ErrorCode.INVALID_CONFIG, "[4]", "remote.store.url");
    }

    @Test
    void shouldAdmitALaterBrokerWithoutAStoreAndStillAlterTheTopic() {
        create(cluster, ENABLE);

        cluster.register(cluster.registration(4, 1, -1));

        assertThat(cluster.state().registrations()).containsKey(4);
        assertThat(answer(alter(cluster, "retention.ms=5"))).isInstanceOf(Answer.TopicConfigs.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cleanup.policy=compact | cannot be compacted",
                "cleanup.policy=compact,delete | cannot be compacted",
                "retention.ms=5 local.retention.ms=6 | local.retention.ms (6) must not keep more than retention.ms (5)",
                "local.retention.ms=-1 | retention.ms (604800000)",
                "retention.bytes=0 local.retention.bytes=1 | retention.bytes (0)",
                "retention.bytes=9 local.retention.bytes=-1 | retention.bytes (9)",
                "remote.log.copy.disable=true local.retention.ms=5 | remote.log.copy.disable",
                "remote.log.copy.disable=true local.retention.bytes=5 | remote.log.copy.disable"
            })
    void shouldRefuseAConflictInEitherOrderAndInDryRuns(String texts, String reason) {
        String[] others = texts.split(" ", -1);
        SortedMap<String, String> both = settings(others);
        both.putAll(settings(ENABLE));
        for (Effect effect : Effect.values()) {
            assertRefused(
                    cluster.on(new ClusterEvent.TopicCreationRequested(
                            TOKEN, new TopicSpec("t", 1, 1, both), TOPIC_ID, 0, effect)),
                    ErrorCode.INVALID_CONFIG,
                    reason);
        }

        create(cluster, others);
        assertRefused(alter(cluster, ENABLE), ErrorCode.INVALID_CONFIG, reason);

        ClusterFixture tiered = ClusterFixture.ofBrokersWithStores(1);
        create(tiered, ENABLE);
        assertRefused(
                tiered.on(new ClusterEvent.TopicConfigsRequested(
                        TOKEN, "t", settings(others), new TreeSet<>(), Effect.SAID)),
                ErrorCode.INVALID_CONFIG,
                reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=-1 local.retention.ms=-1",
                "retention.ms=-1 local.retention.ms=9000000000000 local.retention.bytes=0",
                "remote.log.copy.disable=true retention.ms=5 local.retention.ms=5",
                "remote.log.copy.disable=true remote.copy.lag.ms=1"
            })
    void shouldAcceptWhatKafkaAccepts(String texts) {
        assertThat(answer(create(cluster, (ENABLE + " " + texts).split(" ", -1))))
                .isInstanceOf(Answer.TopicCreated.class);
    }

    @Test
    void shouldRefuseAnInternalTopic() {
        TopicSpec spec = new TopicSpec("__consumer_offsets", 1, 1, settings(ENABLE));

        assertRefused(
                cluster.on(new ClusterEvent.TopicCreationRequested(TOKEN, spec, TOPIC_ID, 0)),
                ErrorCode.INVALID_CONFIG,
                "internal");
    }

    @Test
    void shouldKeepTieringAndADefaultOfCompactionApart() {
        create(cluster, ENABLE);
        assertRefused(setDefault("log.cleanup.policy=compact"), ErrorCode.INVALID_CONFIG, "tiered topic t");

        alter(cluster, "cleanup.policy=delete");
        assertThat(answer(setDefault("log.cleanup.policy=compact"))).isInstanceOf(Answer.BrokerConfigs.class);
        assertRefused(unset("cleanup.policy"), ErrorCode.INVALID_CONFIG, "cannot be compacted");
    }

    @Test
    void shouldNotBlockOtherChangesByAConflictThatADefaultCaused() {
        create(cluster, ENABLE, "local.retention.ms=1000");
        setDefault("log.retention.ms=5");

        assertThat(answer(alter(cluster, "segment.ms=7"))).isInstanceOf(Answer.TopicConfigs.class);
        assertRefused(alter(cluster, "local.retention.ms=2000"), ErrorCode.INVALID_CONFIG, "retention.ms (5)");
    }

    @Test
    void shouldDisableOnlyWithConsentHoweverTheKeyGoes() {
        create(cluster, ENABLE);
        String consent = "remote.log.delete.on.disable=true";

        assertRefused(alter(cluster, "remote.storage.enable=false"), ErrorCode.INVALID_CONFIG, consent);
        assertRefused(unset("remote.storage.enable"), ErrorCode.INVALID_CONFIG, consent);
        alter(cluster, consent);
        TopicConfigOptions replaceAll = new TopicConfigOptions(true, true, new TreeMap<>(), new TreeMap<>());
        assertRefused(
                cluster.on(new ClusterEvent.TopicConfigsRequested(
                        TOKEN, "t", settings("retention.ms=5"), new TreeSet<>(), Effect.APPLIED, replaceAll)),
                ErrorCode.INVALID_CONFIG,
                consent);

        unset("remote.storage.enable");
        assertThat(tiers(cluster)).containsOnly(TierState.NONE);
    }

    private Decision unset(String key) {
        return cluster.on(new ClusterEvent.TopicConfigsRequested(
                TOKEN, "t", settings(), new TreeSet<>(List.of(key)), Effect.APPLIED));
    }

    private Decision setDefault(String setting) {
        return cluster.on(new ClusterEvent.BrokerConfigsRequested(
                TOKEN, new ConfigChange(BrokerPolicy.CLUSTER, settings(setting), new TreeSet<>()), Effect.APPLIED));
    }
}
