package io.tidemark.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.internal.CleanupPause;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes of settings ask for confirmation, and what the question says. */
final class CleanupChangeTest {
    private static final String UNSET = "unset";
    private static final String DOWN = "down";
    private static final CleanupChange END = change(Source.CLUSTER, CleanupPause.KEY, UNSET);
    private static final List<ConfigEntry> DEFAULTS = List.of(
            entry("log.cleanup.policy", "DEFAULT=delete"),
            entry("log.retention.bytes", "DEFAULT=-1"),
            entry("log.retention.ms", "DEFAULT=700"));

    private record Fixed(List<Optional<List<ConfigEntry>>> settings) implements CleanupChange.Brokers {
        @Override
        public Optional<List<ConfigEntry>> first() {
            return settings.get(0);
        }

        @Override
        public Stream<Optional<List<ConfigEntry>>> all() {
            return settings.stream();
        }
    }

    // Fails if: -1 is compared as a number; an unset is not compared with the value beneath; only one broker is asked
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TOPIC   | retention.ms        | 6       | TOPIC=5 DEFAULT=9                 | false
            TOPIC   | retention.ms        | 5       | TOPIC=5 DEFAULT=9                 | false
            TOPIC   | retention.ms        | 4       | TOPIC=5 DEFAULT=1                 | true
            TOPIC   | retention.ms        | 2s      | DEFAULT=2000                      | false
            TOPIC   | retention.ms        | 1s      | DEFAULT=2000                      | true
            TOPIC   | retention.ms        | 6       | TOPIC=soon DEFAULT=1              | true
            TOPIC   | retention.ms        | -1      | down                              | false
            TOPIC   | retention.ms        | 6       | down                              | true
            TOPIC   | retention.ms        | 6       | DEFAULT=5;down                    | true
            TOPIC   | retention.ms        | 6       | TOPIC=5 DEFAULT=5;down            | false
            TOPIC   | retention.ms        | 6       | DEFAULT=5;BROKER=7 DEFAULT=5      | true
            TOPIC   | retention.ms        | unset   | TOPIC=5 CLUSTER=4 DEFAULT=9       | true
            TOPIC   | retention.ms        | unset   | TOPIC=5 CLUSTER=6 DEFAULT=1       | false
            TOPIC   | retention.ms        | unset   | TOPIC=-1 DEFAULT=9                | true
            TOPIC   | retention.ms        | unset   | DEFAULT=9                         | false
            TOPIC   | retention.ms        | unset   | TOPIC=5 FILE=9;TOPIC=5 FILE=4     | true
            TOPIC   | retention.bytes     | 1TiB    | DEFAULT=-1                        | true
            TOPIC   | retention.bytes     | unset   | TOPIC=5 DEFAULT=-1                | false
            BROKER  | log.retention.bytes | 6       | BROKER=5 DEFAULT=-1               | false
            BROKER  | log.retention.ms    | unset   | BROKER=5 CLUSTER=4                | true
            CLUSTER | log.retention.ms    | 6       | DEFAULT=5;DEFAULT=5               | false
            CLUSTER | log.retention.ms    | 6       | DEFAULT=5;FILE=7 DEFAULT=5        | true
            CLUSTER | log.retention.ms    | 4       | BROKER=1 CLUSTER=5;CLUSTER=5      | true
            CLUSTER | log.cleanup.policy  | compact | DEFAULT=delete                    | true
            TOPIC   | cleanup.policy      | delete  | DEFAULT=delete                    | false
            TOPIC   | cleanup.policy      | unset   | TOPIC=compact DEFAULT=delete      | true
            TOPIC   | cleanup.policy      | compact | TOPIC=compact,delete              | false
            TOPIC   | cleanup.policy      | delete  | TOPIC=compact,delete              | true
            TOPIC   | segment.ms          | 1       | down                              | false
            """)
    void shouldAskOnlyIfMoreCanBeDeleted(Source level, String key, String value, String brokers, boolean asks) {
        assertThat(change(level, key, value).risks(brokers(key, brokers))).hasSize(asks ? 1 : 0);
    }

    @Test
    void shouldSayWhatChanges() {
        CleanupChange change = change(Source.TOPIC, "retention.ms", "1s");

        assertThat(change.risks(brokers("retention.ms", "DEFAULT=-1")))
                .containsExactly("retention.ms changes from no limit to 1000.");
        assertThat(change.risks(brokers("retention.ms", DOWN)))
                .containsExactly("The current retention.ms cannot be read from every broker.");
    }

    @ParameterizedTest
    @CsvSource({
        "unset, CLUSTER=true, true",
        "FALSE, CLUSTER=true, true",
        "unset, down, true",
        "true, CLUSTER=true, false",
        "true, down, false",
        "unset, CLUSTER=false, false"
    })
    void shouldAskOnlyAtTheEndOfAPause(String value, String brokers, boolean asks) {
        CleanupChange change = change(Source.CLUSTER, CleanupPause.KEY, value);

        assertThat(change.endsPause(brokers(CleanupPause.KEY, brokers))).isEqualTo(asks);
        assertThat(change.risks(brokers(CleanupPause.KEY, brokers))).isEmpty();
    }

    @Test
    void shouldNotAskToEndAPauseThatWasNeverSet() {
        assertThat(END.endsPause(new Fixed(List.of(Optional.of(DEFAULTS))))).isFalse();
    }

    @Test
    void shouldNameTheTopicsThatTheEndOfThePauseAffects() {
        List<Metadata.Topic> topics = List.of(
                topic("__consumer_offsets", Map.of("cleanup.policy", "compact"), ""),
                topic("adopted", Map.of("retention.ms", "-1"), ""),
                topic("keyed", Map.of("cleanup.policy", "compact"), ""),
                topic("mirrored", Map.of(), "east"),
                topic("orders", Map.of("retention.bytes", "9"), ""));

        assertThat(END.endOfPause(topics, List.of(DEFAULTS, DEFAULTS)))
                .startsWith("This ends the pause of cleanup. Retention and compaction then run with the current")
                .endsWith("topics: keyed (cleanup.policy=compact), orders (retention.ms=700, retention.bytes=9).");
        assertThat(END.endOfPause(topics.subList(0, 2), List.of(DEFAULTS))).contains("No topic");
        assertThat(END.endOfPause(topics, List.of())).doesNotContain("topic");
    }

    @Test
    void shouldNameTenTopicsAtMost() {
        List<Metadata.Topic> topics = IntStream.range(0, 25)
                .mapToObj(i -> topic("t" + i, Map.of(), ""))
                .toList();

        assertThat(END.endOfPause(topics, List.of(DEFAULTS))).endsWith("t9 (retention.ms=700) and 15 more.");
    }

    private static CleanupChange change(Source level, String key, String value) {
        return value.equals(UNSET)
                ? new CleanupChange(level, Map.of(), List.of(key))
                : new CleanupChange(level, Map.of(key, value), List.of());
    }

    /** @param values of each broker, separated by semicolons */
    private static Fixed brokers(String key, String values) {
        return new Fixed(Arrays.stream(values.split(";", -1))
                .map(each -> Optional.of(each).filter(text -> !text.equals(DOWN)))
                .map(each -> each.map(text -> List.of(entry(key, text))))
                .toList());
    }

    private static ConfigEntry entry(String key, String values) {
        SortedMap<Source, String> bySource = new TreeMap<>();
        for (String each : values.split(" ", -1)) {
            String[] parts = each.split("=", -1);
            bySource.put(Source.valueOf(parts[0]), parts[1]);
        }
        return new ConfigEntry(key, Source.TOPIC, bySource, "");
    }

    private static Metadata.Topic topic(String name, Map<String, String> configs, String link) {
        return new Metadata.Topic(name, ErrorCode.NONE, "", new TreeMap<>(configs), new TreeMap<>(), link);
    }
}
