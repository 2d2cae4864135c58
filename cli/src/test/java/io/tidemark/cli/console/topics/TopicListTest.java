package io.tidemark.cli.console.topics;

import static io.tidemark.cli.console.topics.Examples.NO_STORAGE;
import static io.tidemark.cli.console.topics.Examples.get;
import static io.tidemark.cli.console.topics.Examples.healthy;
import static io.tidemark.cli.console.topics.Examples.leader;
import static io.tidemark.cli.console.topics.Examples.moving;
import static io.tidemark.cli.console.topics.Examples.onBroker1;
import static io.tidemark.cli.console.topics.Examples.partition;
import static io.tidemark.cli.console.topics.Examples.text;
import static io.tidemark.cli.console.topics.Examples.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The list of topics. */
final class TopicListTest {
    private static final List<Metadata.Topic> TOPICS = List.of(
            topic(TopicNames.OFFSETS, partition(0, 1, 1, 2)),
            topic("clicks", healthy(0), moving(1)),
            topic("ledger", partition(0, 1, 1, 2), partition(1, -1), healthy(2)),
            topic("old-Orders", partition(0, 1, 1, 2)),
            topic("orders", healthy(0), healthy(1)),
            topic("payments", partition(0, 1, 1)));

    private static TopicList list(String query, List<Metadata.Topic> topics, Storage storage) {
        return TopicList.of(get("topics", query), topics, storage, true);
    }

    private static List<String> names(TopicList list) {
        return list.table().rows().stream().map(TopicSummary::name).toList();
    }

    private static List<String> names(String query) {
        return names(list(query, TOPICS, NO_STORAGE));
    }

    private static String page(TopicList list) {
        return text(Templates.render("topics", list));
    }

    @Test
    void shouldTellTheWorstStateOfEachTopicAndHowManyPartitionsAreInIt() {
        assertThat(page(list("", TOPICS, NO_STORAGE)))
                .contains(
                        "5 topics, 9 partitions",
                        "clicks Moving 1 of 2 partitions 2 3 – – –",
                        "ledger Offline 1 of 3",
                        "old-Orders Under-replicated 1 of 1",
                        "orders Healthy 2 3",
                        "payments Under min ISR 1 of 1");
    }

    @Test
    void shouldShowTheTieredSizeBesideTheLocalOneAndMarkAnIncompleteSum() {
        Metadata.Topic tiered = topic("t", Map.of("remote.storage.enable", "true"), List.of(healthy(0), healthy(1)));
        Storage storage = Storage.of(
                Examples.onBroker1(Examples.tiered("t", 0, 1_000, 5_000_000), Examples.tiered("t", 1, 1_000, -1)), 0);

        assertThat(page(list("", List.of(tiered), storage))).contains("2.0 kB local, ≥ 5.0 MB tiered");
    }

    @Test
    void shouldSearchAnywhereInTheNameWhateverTheCase() {
        assertThat(names("search=+ORDER+")).containsExactly("old-Orders", "orders");
        assertThat(page(list("search=.*", TOPICS, NO_STORAGE))).contains("No topic matches");
    }

    @Test
    void shouldNotCountAMoveAsAProblem() {
        assertThat(names("problems=on&sort=State")).containsExactly("ledger", "payments", "old-Orders");
    }

    @Test
    void shouldHideInternalTopicsButTellOfThoseThatMatch() {
        assertThat(names("")).doesNotContain(TopicNames.OFFSETS);
        assertThat(names("internal=on")).contains(TopicNames.OFFSETS);
        assertThat(page(list("problems=on", TOPICS, NO_STORAGE))).contains("Also show 1 internal topic");
        assertThat(page(list("search=orders", TOPICS, NO_STORAGE))).doesNotContain("Also show");
    }

    @Test
    void shouldShowSizesAndRatesAndMarkASumThatLacksALeader() {
        Storage storage = Storage.of(onBroker1(leader("orders", 0, 1000), leader("orders", 1, 1000)), 0)
                .next(
                        onBroker1(
                                leader("orders", 0, 3000),
                                leader("orders", 1, 5000),
                                leader("ledger", 0, 500),
                                leader("secret", 0, 100)),
                        Duration.ofSeconds(2).toNanos());

        assertThat(page(list("", TOPICS, storage)))
                .contains("orders Healthy 2 3 8.0 kB 3.0 kB/s 30/s", "3 3 ≥ 500 B – –")
                .doesNotContain("secret");
    }

    @Test
    void shouldSortAllTopicsBeforeItCutsAPage() {
        List<Metadata.Topic> many = IntStream.range(0, 2000)
                .mapToObj(i -> topic("t" + i, healthy(0)))
                .toList();
        Storage storage = Storage.of(onBroker1(leader("t1999", 0, 2_000_000), leader("t700", 0, 900_000)), 0);

        TopicList list = list("sort=Size", many, storage);

        assertThat(names(list)).hasSize(50).startsWith("t1999", "t700", "t0");
        assertThat(page(list)).contains("1–50 of 2,000");
    }

    @Test
    void shouldShowTheFirstSettingsAndCountTheRest() {
        Map<String, String> configs = Map.of("cleanup.policy", "compact", "retention.ms", "5", "segment.ms", "7");

        assertThat(page(list("", List.of(topic("orders", configs, List.of(healthy(0)))), NO_STORAGE)))
                .contains("cleanup.policy=compact retention.ms=5 and 1 more");
    }

    @Test
    void shouldOfferANewTopicOnlyIfChangesAreAllowed() {
        assertThat(page(list("", List.of(), NO_STORAGE))).contains("New topic", "tidemark topic create");
        assertThat(page(TopicList.of(get("topics", ""), List.of(), NO_STORAGE, false)))
                .contains("--allow-changes")
                .doesNotContain("New topic");
    }

    @Test
    void shouldKeepTheSearchAsText() {
        assertThat(Templates.render("topics", list("search=%22%3E%3Cb%3E", TOPICS, NO_STORAGE)))
                .contains("value=\"&quot;&gt;&lt;b&gt;\"");
    }
}
