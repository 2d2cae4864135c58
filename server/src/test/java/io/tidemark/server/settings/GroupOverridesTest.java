package io.tidemark.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.groups.ConsumerTiming;
import io.tidemark.groups.QueueSettings;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.SettingsChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupOverridesTest {
    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

    private final GroupOverrides stock = new GroupOverrides(1, Map.of());

    private static SettingsChange set(String key, String value) {
        return new SettingsChange(new TreeMap<>(Map.of(key, value)), new TreeSet<>());
    }

    @ParameterizedTest
    @CsvSource({
        "consumer.session.timeout.ms, 44999, from 45000 to 60000",
        "consumer.session.timeout.ms, 60001, group.consumer.max.session.timeout.ms",
        "consumer.session.timeout.ms, 4295017296, must be an integer",
        "consumer.heartbeat.interval.ms, '', from 5000 to 15000",
        "share.auto.offset.reset, none, latest or by_duration:",
        "share.auto.offset.reset, by_duration:-PT1H, latest or by_duration:",
        "share.delivery.count.limit, 11, group.share.max.delivery.count.limit",
        "share.record.lock.duration.ms, 14s, from 15000 to 60000",
        "share.retry.backoff.ms, -1, from 0 to",
        "share.isolation.level, committed, read_committed or read_uncommitted",
        "errors.deadletterqueue.topic.name, orders, dlq.",
        "errors.deadletterqueue.principal, admin, is unknown",
        "streams.num.standby.replicas, 1, streams groups are not supported",
        "consumer.assignment.interval.ms, 1000, each assignment at once",
        "session.timeout.ms, 50000, a group's settings are consumer.heartbeat.interval.ms"
    })
    void shouldSayWhyItRefusesAValue(String key, String value, String reason) {
        assertThatThrownBy(() -> stock.checked(set(key, value)))
                .isInstanceOf(SettingRefusal.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shouldAcceptUnitsAndWidenTheBoundsToTheBrokersOwnValue() throws SettingRefusal {
        GroupOverrides patient = new GroupOverrides(1, Map.of("group." + SESSION, "5m"));

        assertThat(patient.checked(set(SESSION, " 5m"))).isEqualTo(set(SESSION, "300000"));
        assertThat(patient.timing("any")).isEqualTo(new ConsumerTiming(300_000, 5_000));
    }

    @Test
    void shouldOverrideOneGroupAndShowWhatItOverrides() {
        stock.adopt(Map.of("g", Map.of(SESSION, "50000", "of.a.newer.version", "x")));

        assertThat(stock.timing("g")).isEqualTo(new ConsumerTiming(50_000, 5_000));
        assertThat(stock.timing("h")).isEqualTo(new ConsumerTiming(45_000, 5_000));
        assertThat(stock.describe("g")).extracting(ConfigEntry::source).startsWith(Source.DEFAULT, Source.GROUP);
        assertThat(stock.describe("g").get(1).values().values()).containsExactly("50000", "45000");
    }

    @Test
    void shouldApplyItsOwnBoundsToWhatAnotherBrokerAllowed() {
        stock.adopt(Map.of("g", Map.of(SESSION, "900000", HEARTBEAT, "1"), "damaged", Map.of(SESSION, "soon")));

        assertThat(stock.timing("g")).isEqualTo(new ConsumerTiming(60_000, 5_000));
        assertThat(stock.describe("g")).extracting(ConfigEntry::value).startsWith("5000", "60000");
        assertThat(stock.timing("damaged")).isEqualTo(new ConsumerTiming(45_000, 5_000));
    }

    @Test
    void shouldGiveAQueueItsOwnSettingsWithinTheBounds() {
        stock.adopt(Map.of(
                "g",
                Map.of(
                        "share.record.lock.duration.ms", "1",
                        "share.delivery.count.limit", "3",
                        "share.partition.max.record.locks", "500",
                        "share.retry.backoff.ms", "10",
                        "share.retry.backoff.max.ms", "20",
                        "share.isolation.level", "read_committed",
                        "share.renew.acknowledge.enable", "false",
                        "share.session.timeout.ms", "50000")));

        assertThat(stock.share("g")).isEqualTo(new ShareSettings(15_000, 3, 500, 10, 20, true, false));
        assertThat(stock.queue("g").timing()).isEqualTo(new ConsumerTiming(50_000, 5_000));
        assertThat(stock.share("h")).isEqualTo(ShareSettings.DEFAULTS);
        assertThat(stock.queue("h")).isEqualTo(QueueSettings.DEFAULTS);
    }

    @Test
    void shouldTellARemovedDeadLetterTopicFromAnAbsentOne() throws SettingRefusal {
        String topic = "errors.deadletterqueue.topic.name";
        SettingsChange unsetAll = new SettingsChange(new TreeMap<>(), new TreeSet<>(GroupOverrides.KEYS));
        assertThat(stock.toStore("g", unsetAll, "ann", "10.0.0.1").set()).isEmpty();

        var named = stock.toStore("g", set(topic, "dlq.a"), "ann", "10.0.0.1").appliedTo(Map.of());
        for (SettingsChange removal :
                List.of(unsetAll, new SettingsChange(new TreeMap<>(), new TreeSet<>(List.of(topic))))) {
            stock.adopt(Map.of("g", named));
            stock.adopt(
                    Map.of("g", stock.toStore("g", removal, "ann", "10.0.0.1").appliedTo(named)));

            assertThat(stock.queue("g").choices())
                    .isEqualTo(new QueueSettings.Choices(null, "", null, null, null, null, null));
            assertThat(stock.groups()).isEmpty();
            assertThat(stock.describe("g")).isEqualTo(stock.describe("h"));
        }
    }

    @Test
    void shouldTellARemovedIsolationLevelAndDeliveryLimitFromAbsentOnes() throws SettingRefusal {
        Map<String, String> chosen =
                Map.of("share.isolation.level", "read_committed", "share.delivery.count.limit", "9");
        stock.adopt(Map.of("g", chosen));
        assertThat(stock.queue("g").choices())
                .isEqualTo(new QueueSettings.Choices(null, null, null, null, null, true, 9));

        SettingsChange removal = new SettingsChange(new TreeMap<>(), new TreeSet<>(chosen.keySet()));
        stock.adopt(Map.of("g", stock.toStore("g", removal, "ann", "10.0.0.1").appliedTo(chosen)));

        assertThat(stock.queue("g").choices())
                .isEqualTo(new QueueSettings.Choices(null, null, null, null, null, false, 0));
        assertThat(stock.share("g")).isEqualTo(stock.share("h"));
        assertThat(stock.describe("g")).isEqualTo(stock.describe("h"));
    }

    /** KAFKA-17618. */
    @Test
    void shouldKeepHeartbeatsWithinTheSession() {
        GroupOverrides hasty = new GroupOverrides(1, Map.of("group." + SESSION, "9000"));

        assertThat(hasty.conflict(Map.of(HEARTBEAT, "8999"))).isEmpty();
        assertThat(hasty.conflict(Map.of(HEARTBEAT, "9000"))).get().asString().contains("must be less than");

        hasty.adopt(Map.of("g", Map.of(HEARTBEAT, "15000")));
        assertThat(hasty.timing("g")).isEqualTo(new ConsumerTiming(9_000, 3_000));
    }

    @Test
    void shouldRefuseABackoffThatItsMaximumWouldShorten() {
        String first = "share.retry.backoff.ms";
        String longest = "share.retry.backoff.max.ms";

        assertThat(stock.conflict(Map.of(first, "3600000"))).get().asString().contains(longest + " (900000)");
        assertThat(stock.conflict(Map.of(first, "3600000", longest, "3600000"))).isEmpty();
    }
}
