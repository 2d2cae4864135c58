package io.tidemark.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.SettingsChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogbackLevelsTest {
    private static final String FETCHER = "io.tidemark.replication.Fetcher";
    private static final String NETTY = "io.grpc.netty.NettyServerHandler";
    private static final String ZOOKEEPER = "org.apache.zookeeper";

    private final LoggerContext context = new LoggerContext();
    private final LogLevels levels = new LogbackLevels(context);

    @BeforeEach
    void configure() {
        context.getLogger("ROOT").setLevel(Level.INFO);
        context.getLogger(ZOOKEEPER).setLevel(Level.WARN);
        List.of(FETCHER, NETTY, "io.tidemarket").forEach(context::getLogger);
    }

    private static SettingsChange change(Map<String, String> set, String... unset) {
        return new SettingsChange(new TreeMap<>(set), new TreeSet<>(List.of(unset)));
    }

    private Level level(String logger) {
        return context.getLogger(logger).getEffectiveLevel();
    }

    private Map<String, String> shown() throws SettingRefusal {
        return levels.describe().stream().collect(Collectors.toMap(ConfigEntry::key, ConfigEntry::value));
    }

    @Test
    void shouldGiveAFinerRootToNoLibraryNotEvenOneThatLoadsLater() throws SettingRefusal {
        levels.alter(change(Map.of("root", "trace")), false);

        assertThat(level(FETCHER)).isEqualTo(Level.TRACE);
        assertThat(List.of(level(NETTY), level("com.nimbusds.Later"))).containsOnly(Level.INFO);
        assertThat(shown())
                .containsAllEntriesOf(Map.of("root", "TRACE", FETCHER, "TRACE", NETTY, "INFO", ZOOKEEPER, "WARN"));

        levels.alter(change(Map.of("root", "FATAL")), false);
        assertThat(List.of(level(FETCHER), level(NETTY))).containsOnly(Level.ERROR);
        assertThat(shown()).containsEntry("root", "FATAL");
    }

    /** KAFKA-10469, KAFKA-18831. */
    @Test
    void shouldInheritFromTheNearestAncestorAndResetToTheConfiguration() throws SettingRefusal {
        Map<String, String> before = shown();
        levels.alter(change(Map.of("io.tidemark.replication", "DEBUG", FETCHER, "ERROR", ZOOKEEPER, "INFO")), false);
        levels.alter(change(Map.of("root", "TRACE", "io", "WARN")), false);
        assertThat(List.of(level(FETCHER), level("io.tidemark"))).containsExactly(Level.ERROR, Level.WARN);

        levels.alter(change(Map.of(), FETCHER, ZOOKEEPER), false);
        assertThat(List.of(level(FETCHER), level(ZOOKEEPER))).containsExactly(Level.DEBUG, Level.WARN);

        assertThat(levels.alter(change(Map.of(), "root", "io", "io.tidemark.replication"), false))
                .isEmpty();
        assertThat(shown()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "io.grpc.netty.NettyServerHandler, DEBUG, credentials and records",
        "org.apache.zookeeper, TRACE, credentials and records",
        "io, DEBUG, credentials and records",
        "io.tidemarket, DEBUG, credentials and records",
        "io.tidemark.Unknown, INFO, there is no logger",
        "ROOT, DEBUG, there is no logger",
        "root, ALL, must be one of",
        "root, OFF, must be one of"
    })
    void shouldChangeNoLevelAndCreateNoLoggerIfOneIsRefused(String logger, String level, String reason)
            throws SettingRefusal {
        Map<String, String> before = shown();

        assertThatThrownBy(() -> levels.alter(change(Map.of(FETCHER, "ERROR", logger, level)), false))
                .isInstanceOf(SettingRefusal.class)
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> levels.alter(change(Map.of(), "unknown"), false))
                .isInstanceOf(SettingRefusal.class);
        assertThat(shown()).isEqualTo(before);
    }

    @Test
    void shouldChangeNothingInADryRun() throws SettingRefusal {
        assertThat(levels.alter(change(Map.of(FETCHER, "DEBUG")), true)).isEqualTo(Map.of(FETCHER, "DEBUG"));
        assertThat(shown()).containsEntry(FETCHER, "INFO");
    }

    @Test
    void shouldForgetItsOverridesWhenLogbackReloads() throws SettingRefusal {
        levels.alter(change(Map.of(FETCHER, "DEBUG")), false);

        context.reset();
        context.getLogger("ROOT").setLevel(Level.ERROR);

        assertThat(shown()).containsEntry(FETCHER, "ERROR").containsEntry("root", "ERROR");
    }
}
