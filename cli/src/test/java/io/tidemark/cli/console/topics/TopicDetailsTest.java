package io.tidemark.cli.console.topics;

import static io.tidemark.cli.console.topics.Examples.NO_STORAGE;
import static io.tidemark.cli.console.topics.Examples.brokers;
import static io.tidemark.cli.console.topics.Examples.get;
import static io.tidemark.cli.console.topics.Examples.healthy;
import static io.tidemark.cli.console.topics.Examples.partition;
import static io.tidemark.cli.console.topics.Examples.text;
import static io.tidemark.cli.console.topics.Examples.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The page of one topic, and its settings. */
final class TopicDetailsTest {
    private static final Map<String, String> OWN = Map.of("retention.ms", "3600000");

    private static ConfigEntry entry(String key, Map<Source, String> values) {
        return new ConfigEntry(key, Source.TOPIC, new TreeMap<>(values), "About " + key + ".");
    }

    private static String html(List<ConfigEntry> entries, Metadata.Partition... partitions) {
        Metadata.Topic topic = topic("orders", OWN, List.of(partitions));
        return Templates.render(
                "topic",
                new TopicDetails(
                        TopicSummary.of(topic, NO_STORAGE),
                        List.of(),
                        TopicSettings.of(topic.configs(), entries),
                        PartitionMap.of(
                                get("topic", "name=orders"),
                                new PartitionMap.Facts(topic, brokers(3), Set.of(), NO_STORAGE)),
                        null));
    }

    private static String meaning(String key, String value) {
        return TopicSettings.of(new TreeMap<>(Map.of(key, value)), List.of())
                .changed()
                .get(0)
                .value()
                .meaning();
    }

    @Test
    void shouldCountThePartitionsInEachStateWithTheWorstFirst() {
        assertThat(text(html(List.of(), healthy(0), partition(1, 1, 1, 2), partition(2, 1, 1, 3), partition(3, -1))))
                .containsSubsequence(
                        "orders Offline", "Offline 1 of 4 partitions", "Under-replicated 2 of 4 partitions");
    }

    @Test
    void shouldLinkToTheRecordsAndTheGroups() {
        assertThat(html(List.of(), healthy(0)).replace("&#x3D;", "="))
                .contains(
                        "\"./records?topic=orders\"",
                        "\"./groups?topic=orders\"",
                        "\"./records?topic=orders&amp;partition=0\"");
    }

    @Test
    void shouldShowWhatDiffersBesideTheValueThatItReplaces() {
        List<ConfigEntry> entries = List.of(
                entry("cleanup.policy", Map.of(Source.FILE, "delete", Source.DEFAULT, "delete")),
                entry("flush.ms", Map.of(Source.DEFAULT, "")),
                entry("min.insync.replicas", Map.of(Source.FILE, "2", Source.DEFAULT, "1")),
                entry(
                        "retention.ms",
                        Map.of(Source.TOPIC, "3600000", Source.CLUSTER, "86400000", Source.DEFAULT, "604800000")));

        String[] parts = text(html(entries, healthy(0))).split("All settings", -1);

        assertThat(parts[0])
                .contains("file 1 built in", "retention.ms 3600000 (1 h 0 min) this topic 86400000 (1 day) cluster")
                .doesNotContain("cleanup.policy", "flush.ms");
        assertThat(parts[1]).contains("cleanup.policy delete", "flush.ms not set built in About flush.ms.");
    }

    @Test
    void shouldShowTheTopicsOwnSettingsWithoutTheRightToDescribeSettings() {
        assertThat(text(html(List.of(), healthy(0))))
                .contains("retention.ms 3600000 (1 h 0 min) this topic not known")
                .doesNotContain("All settings");
    }

    @Test
    void shouldExplainTimesAndSizes() {
        assertThat(meaning("retention.ms", "604800000")).isEqualTo("7 days");
        assertThat(meaning("retention.ms", "90000000")).isEqualTo("1 day 1 h 0 min");
        assertThat(meaning("retention.ms", "1500")).isEmpty();
        assertThat(meaning("retention.ms", "-1")).isEqualTo("no limit");
        assertThat(meaning("retention.ms", "9999999999999999999")).isEmpty();
        assertThat(meaning("segment.bytes", "64000000")).isEqualTo("64.0 MB");
        assertThat(meaning("flush.messages", "10000")).isEmpty();
    }
}
