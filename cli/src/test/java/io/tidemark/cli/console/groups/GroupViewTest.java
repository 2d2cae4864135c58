package io.tidemark.cli.console.groups;

import static io.tidemark.cli.console.groups.TestGroups.ODD;
import static io.tidemark.cli.console.groups.TestGroups.group;
import static io.tidemark.cli.console.groups.TestGroups.lag;
import static io.tidemark.cli.console.groups.TestGroups.member;
import static io.tidemark.cli.console.groups.TestGroups.offline;
import static io.tidemark.cli.console.groups.TestGroups.request;
import static io.tidemark.cli.console.groups.TestGroups.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.group.LagReport;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.client.admin.QueueCounts;
import io.tidemark.client.admin.QueueLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GroupViewTest {
    private final KnownGroups known = new KnownGroups();

    @Test
    void shouldShowMembersAndPartitionsWithLinksToTheUnreadRecords() {
        String page = page(
                group("g", List.of(member("a", 0, 1), member("b", 2)), List.of(lag("orders", 0, 7, 1_500), offline(2))),
                "");

        assertThat(text(page))
                .contains(
                        "client-a member-a 192.0.2.7 instance-a orders 0, 1 ≥ 7",
                        "client-b member-b 192.0.2.7 instance-b orders 2 unknown",
                        "orders 0 100 107 7 1.5 s instance-a",
                        "orders 1 no commit – unknown unknown instance-a",
                        "orders 2 no leader 100 – unknown unknown instance-b",
                        "Stop its consumers first");
        assertThat(page.replace("&#x3D;", "=")).contains("./records?topic=orders&amp;partition=0&amp;offset=100");
    }

    @Test
    void shouldShowTheCountsOfAQueueInPlaceOfOwners() {
        GroupDescription queue = new GroupDescription(
                new GroupDescription.Summary(
                        "q", GroupDescription.Protocol.SHARE, "share", GroupDescription.State.STABLE),
                1,
                "",
                List.of(member("a", 0, 1, 2)));
        List<QueueLag> lags = List.of(
                new QueueLag(
                        new PartitionLag(new TopicPartition("orders", 0), ErrorCode.NONE, 5, 0, 50, 10, 1_500),
                        new QueueCounts(4, 3, 2, 9)),
                new QueueLag(offline(2), new QueueCounts(1, 0, 0, 1)));

        assertThat(text(page(new Group(queue, LagReport.ofQueue(queue, lags).rows()), "")))
                .contains(
                        "share (queue)",
                        "Held 5 Delayed 3 Given up 10 2 not yet in the dead-letter topic",
                        "orders 0 5 50 10 1.5 s 4 3 9 ",
                        "orders 1 not started – unknown unknown 0 0 0 ",
                        "orders 2 no leader 100 – unknown unknown 1 0 1 ")
                .doesNotContain("Committed", "Instance id", "instance-a");
    }

    @Test
    void shouldMarkAMemberThatHasNotChangedItsProtocol() {
        var guest = new GroupDescription.Member(
                "old", "", "", "", 1, List.of(), "", new TreeSet<>(), new TreeSet<>(), true);

        assertThat(text(page(group("g", List.of(guest, member("a", 0)), List.of()), "")))
                .contains("old classic protocol")
                .containsOnlyOnce("classic protocol");
    }

    @Test
    void shouldTellOfAnOffsetOutsideTheLog() {
        Group group = group(
                "g",
                new PartitionLag(new TopicPartition("orders", 0), ErrorCode.NONE, 900, 0, 50, 0, 0),
                new PartitionLag(new TopicPartition("orders", 1), ErrorCode.NONE, 5, 40, 50, 10, 0));

        assertThat(text(page(group, "")))
                .contains(
                        "orders 0 committed beyond the end 900 50 0 ",
                        "orders 1 committed before the log start 5 50 10 ");
    }

    @Test
    void shouldChartWhatWasSampledBeforeThePageWasOpened() {
        known.measured(group("g", lag("orders", 0, 900, 9_000)), 1_000);
        Group now = group("g", lag("orders", 0, 7, 2_000));
        known.measured(now, 2_000);

        assertThat(page(now, "")).contains("[900.0,7.0]", "[9.0,2.0]");
    }

    @Test
    void shouldStaySmallForALargeGroup() {
        Group group = group(
                "g",
                IntStream.range(0, 200)
                        .mapToObj(i -> member(
                                "m" + i, IntStream.range(i * 100, i * 100 + 100).toArray()))
                        .toList(),
                IntStream.range(0, 20_000).mapToObj(i -> lag("orders", i, i, 0)).toList());

        String page = page(group, "sort=Lag+in+records&members=2");

        assertThat(page.length()).isLessThan(80_000);
        assertThat(text(page)).contains("21–40 of 200", "and 76 more", "orders 19999 100 ", "1–50 of 20,000");
    }

    @Test
    void shouldKeepUsersTextAsText() {
        assertThat(page(group(ODD, List.of(member(ODD, 0)), List.of()), "")).doesNotContain("<i>", "\u202e");
    }

    @Test
    void shouldFillTheFormAgainAndOfferItOnlyIfChangesAreAllowed() {
        assertThat(page(group("g"), "to=shift&value=-5m"))
                .contains("value=\"shift\" selected", "value=\"-5m\"", "takes a whole number");
        assertThat(Templates.render("group", GroupView.of(request("group", ""), group("g"), known, false)))
                .contains("--allow-changes")
                .doesNotContain("<form");
    }

    private String page(Group group, String query) {
        return Templates.render("group", GroupView.of(request("group", query), group, known, true));
    }
}
