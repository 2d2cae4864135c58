package io.tidemark.cli.console.groups;

import static io.tidemark.cli.console.groups.TestGroups.group;
import static io.tidemark.cli.console.groups.TestGroups.incomplete;
import static io.tidemark.cli.console.groups.TestGroups.lag;
import static io.tidemark.cli.console.groups.TestGroups.list;
import static io.tidemark.cli.console.groups.TestGroups.offline;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.sample.History;
import io.tidemark.client.admin.GroupDescription.Summary;
import org.junit.jupiter.api.Test;

final class KnownGroupsTest {
    private final KnownGroups known = new KnownGroups();

    @Test
    void shouldReadFirstWhatHasWaitedLongest() {
        known.listed(list("a", "b", "c"), 1_500);
        known.failed("b", "timed out", 1_000);
        known.measured(group("a"), 1_000);
        known.listed(list("a", "b", "c"), 1_500);

        assertThat(known.inTurn()).extracting(Summary::group).containsExactly("c", "b", "a");
    }

    @Test
    void shouldKeepButNotReadAGroupThatAnIncompleteListLacks() {
        known.listed(list("a", "b"), 1_500);
        known.measured(group("b", lag("orders", 0, 7, 0)), 1_000);

        known.listed(incomplete("a"), 1_500);

        assertThat(known.entries()).extracting(KnownGroups.Entry::isListed).containsExactly(true, false);
        assertThat(known.inTurn()).extracting(Summary::group).containsExactly("a");
        assertThat(known.records("b")).extracting(History.Point::value).containsExactly(7.0, Double.NaN);
    }

    @Test
    void shouldForgetAGroupThatACompleteListLacks() {
        known.listed(list("a"), 1_500);
        known.measured(group("a", lag("orders", 0, 7, 0)), 1_000);

        known.listed(list(), 1_500);
        known.failed("a", "not found", 2_000);

        assertThat(known.entries()).isEmpty();
        assertThat(known.records("a")).isEmpty();
        assertThat(known.seconds("a")).isEmpty();
    }

    @Test
    void shouldDrawALineBetweenReadingsThatAreSeveralRoundsApart() {
        known.measured(group("a", lag("orders", 0, 7, 0)), 1_000);
        known.measured(group("a", lag("orders", 0, 9, 0)), 91_000);

        assertThat(known.records("a")).extracting(History.Point::value).containsExactly(7.0, 9.0);
    }

    @Test
    void shouldLeaveAGapInTheChartsWhileALeaderOrTheCoordinatorIsSilent() {
        known.measured(group("a", lag("orders", 0, 7, 500), lag("orders", 1, 900, 2_000)), 1_000);
        known.measured(group("a", lag("orders", 0, 7, 500), offline(1)), 2_000);
        known.failed("a", "timed out", 3_000);
        known.measured(group("a", lag("orders", 0, 0, 0)), 4_000);

        assertThat(known.records("a"))
                .extracting(History.Point::value)
                .containsExactly(907.0, Double.NaN, Double.NaN, 0.0);
        assertThat(known.seconds("a"))
                .extracting(History.Point::value)
                .containsExactly(2.0, Double.NaN, Double.NaN, 0.0);
    }
}
