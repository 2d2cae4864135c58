package io.tidemark.server.status;

import static io.tidemark.server.status.States.brokers;
import static io.tidemark.server.status.States.partition;
import static io.tidemark.server.status.States.topic;
import static io.tidemark.server.status.States.update;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.groups.GroupState;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.LagSample;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metrics.LagSeries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StatusPagesTest {
    private static ClusterView view(PartitionState... partitions) {
        MetadataCache cache = new MetadataCache();
        cache.apply(update(brokers(1, 2), topic(partitions)), 3);
        return cache.view();
    }

    private static StatusReport report(ClusterView view, List<String> missing, StatusReport.@Nullable Office office) {
        return new StatusReport(
                1_700_000_000_123L,
                new StatusReport.Self(
                        1,
                        101,
                        "<cluster>",
                        "1.2&3",
                        BrokerState.RUNNING,
                        "CONNECTED",
                        missing,
                        5,
                        2,
                        1,
                        List.of(new Finding(Finding.Kind.TIER_STUCK, "t/0", "it is stuck"))),
                new StatusReport.Told(2, 3, 61_000),
                view.brokers(),
                Troubles.of(view),
                List.of(new Election(
                        1_700_000_000_000L, new TopicPartition("or'ders", 4), 1, -1, 9, "<script>alert(1)</script>")),
                new LagSample(
                        1_700_000_000_000L,
                        9,
                        List.of(
                                new LagSample.Row("<b>illing", GroupState.STABLE, 2, "orders", 40, 61_000, 0, null),
                                new LagSample.Row(
                                        "audit", GroupState.EMPTY, 0, "orders", Lag.UNKNOWN, Lag.UNKNOWN, 3, null)),
                        7,
                        List.of()),
                office);
    }

    @Test
    void shouldShowTheBrokersFindings() {
        assertThat(StatusHtml.of(report(view(), List.of(), null))).contains("<td>TIER_STUCK</td><td>it is stuck</td>");
    }

    @Test
    void shouldShowGroupsWithTheirLagAndTheirNamesAsText() {
        StatusReport report = report(view(), List.of(), null);

        assertThat(StatusHtml.of(report))
                .contains(
                        "<td>&lt;b&gt;illing</td><td>STABLE</td><td>2</td><td>orders</td><td>40</td><td>1 min</td>",
                        "<td>unknown</td><td>unknown</td><td>3</td>",
                        "7 rows with less lag");
        assertThat(StatusJson.of(report))
                .contains(
                        "\"groups\":{\"sampledAtMs\":1700000000000,\"total\":9,\"lags\":[{\"group\":\"\\u003cb",
                        "\"lagRecords\":40,\"lagMs\":61000,",
                        "\"lagRecords\":null,\"lagMs\":null,\"unknownPartitions\":3}],\"omittedLags\":7}");
    }

    @Test
    void shouldCountEachTroubleUnderTheWorstThatCanBeSaid() {
        Troubles troubles = Troubles.of(view(
                partition(0, 1, 1, 1, 2, 3),
                partition(1, 1, 1, 1, 2),
                partition(2, 1, 1, 1),
                partition(3, -1, 1, 1),
                partition(4, -1, 1, 1)));
        assertThat(troubles.partitions()).isEqualTo(5);
        assertThat(troubles.count(Troubles.Kind.OFFLINE)).isEqualTo(2);
        assertThat(troubles.count(Troubles.Kind.UNDER_MIN_ISR)).isEqualTo(1);
        assertThat(troubles.count(Troubles.Kind.UNDER_REPLICATED)).isEqualTo(1);
        assertThat(troubles.total()).isEqualTo(4);
        assertThat(troubles.listed())
                .extracting(trouble -> trouble.state().partition().partition())
                .containsExactly(3, 4, 2, 1);
    }

    @Test
    void shouldListABoundedNumberTheWorstFirst() {
        // given: so many under-replicated ones, and one that is offline behind them
        PartitionState[] many = IntStream.range(0, 5_000)
                .mapToObj(number -> partition(number, 1, 1, 1, 2))
                .toArray(PartitionState[]::new);
        PartitionState[] all = Arrays.copyOf(many, many.length + 1);
        all[5_000] = partition(5_000, -1, 1, 1);

        // when
        ClusterView view = view(all);
        String html = StatusHtml.of(report(view, List.of(), null));

        // then
        Troubles troubles = Troubles.of(view);
        assertThat(troubles.total()).isEqualTo(5_001);
        assertThat(troubles.listed()).hasSize(Troubles.MAX_LISTED);
        assertThat(troubles.listed().get(0).kind()).isEqualTo(Troubles.Kind.OFFLINE);
        assertThat(html).contains("The first 100 of 5001 are shown.").hasSizeLessThan(100_000);
    }

    @Test
    void shouldSayFirstWhichBrokersAreDown() {
        StatusReport report = report(view(partition(0, 1, 1, 1, 2)), List.of(), null);
        StatusReport.Office office = new StatusReport.Office(3, false, List.of(9, 3), List.of(), List.of(), 0, 0);

        assertThat(StatusHtml.of(report))
                .contains("</h1>\n<p><span class=\"bad\">broker 3 is down</span>")
                .containsPattern("<tr><td>3</td>(<td></td>)+<td>down</td>");
        assertThat(StatusJson.of(report)).contains("\"downBrokers\":[3]");
        assertThat(StatusHtml.of(report(view(partition(0, 1, 1, 1, 2)), List.of(), office)))
                .contains("brokers 3, 9 are down");
        assertThat(StatusHtml.of(report(view(), List.of(), null))).doesNotContain(" down<", ">down<");
        assertThat(StatusJson.of(report(view(), List.of(), null))).contains("\"downBrokers\":[]");
    }

    @ParameterizedTest
    @CsvSource({"3, 200, 3, 97", "200, 200, 90, 10", "200, 2, 98, 2", "0, 5, 0, 5"})
    void shouldShareTheListBetweenUsersAndInternalTopics(
            int ofUsers, int internal, int usersListed, int internalListed) {
        TreeMap<Integer, PartitionState> offline = new TreeMap<>();
        IntStream.range(0, internal).forEach(number -> offline.put(number, partition(number, -1, 1, 1)));
        MetadataCache cache = new MetadataCache();
        cache.apply(
                update(
                        brokers(1, 2),
                        new TopicState(TopicNames.OFFSETS, new TopicId(0, 2), new TreeMap<>(), offline),
                        topic(IntStream.range(0, ofUsers)
                                .mapToObj(number -> partition(number, 1, 1, 1, 2))
                                .toArray(PartitionState[]::new))),
                3);

        List<Troubles.Kind> expected = new ArrayList<>(Collections.nCopies(internalListed, Troubles.Kind.OFFLINE));
        expected.addAll(Collections.nCopies(usersListed, Troubles.Kind.UNDER_REPLICATED));
        assertThat(Troubles.of(cache.view()).listed())
                .extracting(Troubles.Trouble::kind)
                .isEqualTo(expected);
    }

    @Test
    void shouldPassNoControlOrBidirectionalCharacterAndKeepGroupsApart() {
        List<String> groups =
                List.of("a\u202eb", "a\\u202eb", "\u001b[2J\r\n\u0000", "\u007f\u009b\u2066\u061c", "ä\\b");
        LagSample lag = new LagSample(
                1,
                groups.size(),
                groups.stream()
                        .map(group -> new LagSample.Row(group, GroupState.STABLE, 1, "orders", 1, 1, 0, null))
                        .toList(),
                0,
                List.of());
        StatusReport plain = report(view(), List.of(), null);
        StatusReport report = new StatusReport(
                1, plain.self(), plain.told(), plain.brokers(), plain.troubles(), List.of(), lag, null);

        for (String page : List.of(StatusHtml.of(report), StatusJson.of(report), LagSeries.of(lag))) {
            assertThat(page).doesNotContainPattern("[\\p{Cc}\\p{Cf}&&[^\\n]]");
        }
        assertThat(StatusHtml.of(report)).contains("<td>a\\u202eb</td>", "<td>a\\u005cu202eb</td>", "<td>ä\\b</td>");
        assertThat(LagSeries.of(lag).lines().filter(line -> line.startsWith("tidemark_group_members")))
                .hasSameSizeAs(groups)
                .contains(
                        "tidemark_group_members{group=\"a\\\\u202eb\"} 1",
                        "tidemark_group_members{group=\"ä\\\\b\"} 1");
        assertThat(JsonParser.parseString(StatusJson.of(report))
                        .getAsJsonObject()
                        .getAsJsonObject("groups")
                        .getAsJsonArray("lags"))
                .extracting(row -> row.getAsJsonObject().get("group").getAsString())
                .isEqualTo(groups);
    }

    @Test
    void shouldEscapeWhateverIsShown() {
        String html = StatusHtml.of(report(view(partition(0, 1, 1, 1, 2)), List.of("a < b"), null));
        assertThat(html)
                .contains("&lt;cluster&gt;")
                .contains("1.2&amp;3")
                .contains("or&#39;ders-4")
                .contains("&lt;script&gt;alert(1)&lt;/script&gt;")
                .contains("rack&lt;1")
                .contains("Not ready: a &lt; b.")
                .doesNotContain("<script")
                .doesNotContain("<cluster>");
    }

    @Test
    void shouldLoadNothingFromElsewhere() {
        String html = StatusHtml.of(report(view(), List.of(), null));
        assertThat(html.replace("http://www.w3.org/2000/svg", "")).doesNotContain("://");
        assertThat(html).doesNotContain("src=").contains("None of 0.").contains("1 min ago");
    }

    @Test
    void shouldShowWhatOnlyTheControllerKnows() {
        StatusReport.Office office = new StatusReport.Office(3, true, List.of(3, 9), List.of(9), List.of(), 2, 1);
        String html = StatusHtml.of(report(view(), List.of(), office));
        String json = StatusJson.of(report(view(), List.of(), office));
        assertThat(html).contains("Active controller").contains("<td>3, 9</td>");
        assertThat(json)
                .contains("\"office\":{\"controllerEpoch\":3,\"starting\":true,\"missingBrokers\":[3,9],"
                        + "\"brokersInQuestion\":[9],\"departingBrokers\":[],\"recoveryElections\":2,"
                        + "\"topicDeletions\":1}");
    }

    @Test
    void shouldSayTheSameAsJson() {
        String json = StatusJson.of(report(view(partition(0, -1, 7, 1)), List.of("not yet"), null));
        assertThat(json)
                .startsWith(
                        "{\"atMs\":1700000000123,\"broker\":{\"id\":1,\"epoch\":101,\"clusterId\":\"\\u003ccluster\\u003e\"")
                .contains("\"ready\":false,\"missing\":[\"not yet\"],\"replicas\":5,\"leaders\":2,\"strays\":1,"
                        + "\"findings\":[{\"kind\":\"TIER_STUCK\",\"subject\":\"t/0\",\"text\":\"it is stuck\"}]}")
                .contains("\"controller\":{\"id\":2,\"epoch\":3,\"toldMsAgo\":61000}")
                .contains(
                        "{\"topic\":\"orders\",\"partition\":0,\"trouble\":\"OFFLINE\",\"leader\":-1,\"leaderEpoch\":7,"
                                + "\"replicas\":[1,2,3],\"isr\":[1],\"minIsr\":2}")
                .contains("\"from\":1,\"to\":-1,\"leaderEpoch\":9")
                .doesNotContain("office")
                .endsWith("}\n");
    }

    @Test
    void shouldEscapeControlCharactersAndHtmlInJson() {
        assertThat(StatusJson.readiness(BrokerState.STARTING, List.of("a\"\\b\n\u0001\u2028<&>")))
                .isEqualTo("{\"ready\":false,\"state\":\"STARTING\","
                        + "\"missing\":[\"a\\\"\\\\b\\n\\u0001\\u2028\\u003c\\u0026\\u003e\"]}\n");
    }
}
