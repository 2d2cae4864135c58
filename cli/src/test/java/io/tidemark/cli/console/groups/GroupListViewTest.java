package io.tidemark.cli.console.groups;

import static io.tidemark.cli.console.groups.TestGroups.ODD;
import static io.tidemark.cli.console.groups.TestGroups.group;
import static io.tidemark.cli.console.groups.TestGroups.incomplete;
import static io.tidemark.cli.console.groups.TestGroups.lag;
import static io.tidemark.cli.console.groups.TestGroups.list;
import static io.tidemark.cli.console.groups.TestGroups.member;
import static io.tidemark.cli.console.groups.TestGroups.request;
import static io.tidemark.cli.console.groups.TestGroups.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.admin.GroupList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GroupListViewTest {
    private static final long NOW_MS = 100_000;

    private final KnownGroups known = new KnownGroups();

    @Test
    void shouldSortUnknownLagsLast() {
        known.measured(group("a", lag("orders", 0, 0, 0)), NOW_MS);
        known.measured(group("c", List.of(member("x", 0)), List.of(lag("orders", 0, 1_200, 90_000))), NOW_MS);

        assertThat(text(page(list("a", "b", "c"), "sort=Lag+in+records")))
                .contains("Groups 3 With members 1 Behind by a minute 1 Lag unknown 1")
                .containsSubsequence(
                        "c 1,200 1 min 30 s Stable consumer 1",
                        "a 0 0 s Stable consumer 0",
                        "b unknown not measured yet unknown Stable consumer –");
    }

    @Test
    void shouldShowTheLagInTheChosenTopic() {
        known.measured(group("both", lag("orders", 0, 7, 0), lag("clicks", 0, 500, 0)), NOW_MS);
        known.measured(group("other", lag("clicks", 0, 1, 0)), NOW_MS);
        known.measured(group("subscribed", List.of(member("x")), List.of()), NOW_MS);

        assertThat(text(page(list("both", "new", "other", "subscribed"), "topic=orders")))
                .contains("both 7 ", "subscribed", "the topics of 1 group are not known yet")
                .doesNotContain("other");
    }

    @Test
    void shouldTellOfAMissingCoordinatorAndShowTheOtherGroups() {
        known.measured(group("lost", lag("orders", 0, 0, 0)), NOW_MS - 12_000);
        known.measured(group("well", lag("orders", 0, 7, 0)), NOW_MS);

        assertThat(text(page(incomplete("well"), "")))
                .contains(
                        "A coordinator is down or loading",
                        "broker 2: loading",
                        "lost unknown was 0, 12 s ago unknown Coordinator unavailable consumer –",
                        "well 7 0 s Stable");
    }

    @Test
    void shouldTellOfAFailedOrOldReading() {
        known.measured(group("failed", lag("orders", 0, 0, 0)), NOW_MS - 5_000);
        known.failed("failed", "timed out", NOW_MS);
        known.measured(group("old", lag("orders", 0, 7, 0)), NOW_MS - 45_000);

        assertThat(text(page(list("failed", "old"), "")))
                .contains("unknown was 0, 5 s ago timed out", "7 measured 45 s ago");
    }

    @Test
    void shouldSearchAndPage() {
        GroupList many =
                list(IntStream.range(0, 1_000).mapToObj(i -> "Group-" + i).toArray(String[]::new));

        assertThat(page(many, "page=2").split("<tr id=", -1)).hasSize(51);
        assertThat(text(page(many, "q=OUP-99"))).contains("Groups found 11 ");
        assertThat(text(page(many, "q=nothing"))).contains("No group that you may see matches");
        assertThat(text(page(list(), ""))).contains("There are no groups");
    }

    @Test
    void shouldKeepIdsAsTextAndLinkToEach() {
        assertThat(page(list("", ODD), ""))
                .contains("&lt;i&gt;a&amp;b/..\\u202e", "%3Ci%3Ea%26b%2F..%E2%80%AE", ">&quot;&quot;</a>")
                .doesNotContain("<i>", "\u202e");
    }

    private String page(GroupList list, String query) {
        known.listed(list, NOW_MS);
        return Templates.render("groups", GroupListView.of(request("groups", query), list, known.entries(), NOW_MS));
    }
}
