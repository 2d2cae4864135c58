package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AutopilotKeysTest {
    @Test
    void shouldReadEachKey() {
        assertThat(LiveConfig.autopilot(BrokerPolicy.NONE)).isEqualTo(AutopilotSettings.DEFAULTS);
        assertThat(settings(Map.of(
                        "autopilot.mode", "repair",
                        "autopilot.broker.gone.ms", "1000",
                        "autopilot.settle.ms", "500",
                        "autopilot.disk.percent", "95",
                        "autopilot.throttle.bytes.per.second", "2000",
                        "autopilot.window", "22:00-06:00",
                        "broker.silence.timeout.ms", "0",
                        "broker.slow.threshold.ms", "10")))
                .isEqualTo(new AutopilotSettings(
                        Mode.REPAIR,
                        Duration.ofSeconds(1),
                        Duration.ofMillis(500),
                        95,
                        2000,
                        DailyWindow.parse("22:00-06:00"),
                        Duration.ZERO,
                        Duration.ofMillis(10)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            autopilot.mode                      | auto  | off.*advise.*repair.*on
            autopilot.broker.gone.ms            | 999   | 1000 .* 2592000000
            autopilot.settle.ms                 | 0     | 500 .* 86400000
            autopilot.disk.percent              | 96    | 20 .* 95
            autopilot.throttle.bytes.per.second | -1    | 1000 .* 1000000000000
            autopilot.window                    | night | always.*22:00-06:00
            autopilot.window                    | ''    | always.*22:00-06:00
            broker.silence.timeout.ms           | 299   | 300 to 60000, or 0 for off
            broker.slow.threshold.ms            | 60001 | 10 to 60000, or 0 for off
            """)
    void shouldRefuseABadValueWithItsRange(String key, String value, String range) {
        assertThat(LiveConfig.valueRefusal(Map.of(key, value)).orElseThrow())
                .contains(key)
                .containsPattern(range);
    }

    @Test
    void shouldOnlyAdviseWhileAStoredValueIsNotUnderstood() {
        assertThat(settings(Map.of("autopilot.mode", "on", "autopilot.window", "weekends"))
                        .mode())
                .isEqualTo(Mode.ADVISE);
        assertThat(settings(Map.of("autopilot.mode", "off", "autopilot.window", "weekends"))
                        .mode())
                .isEqualTo(Mode.OFF);
        assertThat(settings(Map.of("autopilot.mode", "eager")).mode()).isEqualTo(Mode.ADVISE);
    }

    @Test
    void shouldListTheKeysWithTheirDefaults() {
        List<ConfigEntry> entries = LiveConfig.ofBroker(1, Map.of(), BrokerPolicy.NONE);

        assertThat(entries).extracting(ConfigEntry::key).containsAll(AutopilotKeys.names());
        assertThat(entries)
                .extracting(ConfigEntry::key, ConfigEntry::value, ConfigEntry::scope)
                .contains(tuple("autopilot.mode", "advise", ConfigEntry.Source.CLUSTER));
    }

    @Test
    void shouldSayWhereAndHowAKeyIsSet() {
        assertThat(LiveConfig.keyRefusal(1, "autopilot.mode").orElseThrow()).endsWith("set it for the cluster");
        assertThat(LiveConfig.keyRefusal(BrokerPolicy.CLUSTER, "autopilot.mod").orElseThrow())
                .contains("\"autopilot.mode\"");
        assertThat(BrokerConfig.parse(Map.of("autopilot.mode", "on")))
                .asString()
                .contains("use tidemark config set cluster");
    }

    @Test
    void shouldTakeOnlyABooleanForAPin() {
        assertThat(StoredSettings.isTopicSetting(AutopilotSettings.PINNED, "true"))
                .isTrue();
        assertThat(StoredSettings.isTopicSetting(AutopilotSettings.PINNED, "yes"))
                .isFalse();
    }

    private static AutopilotSettings settings(Map<String, String> overrides) {
        return LiveConfig.autopilot(BrokerPolicy.NONE.withConfigs(BrokerPolicy.CLUSTER, new TreeMap<>(overrides)));
    }
}
