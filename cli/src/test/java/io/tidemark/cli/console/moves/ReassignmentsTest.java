package io.tidemark.cli.console.moves;

import static io.tidemark.cli.console.moves.Fixtures.PARTITION_BYTES;
import static io.tidemark.cli.console.moves.Fixtures.layout;
import static io.tidemark.cli.console.moves.Fixtures.request;
import static io.tidemark.cli.console.moves.Fixtures.status;
import static io.tidemark.cli.console.moves.Fixtures.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.sample.History;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Following reassignments, and the pages that show them. */
final class ReassignmentsTest {
    private final Fixtures.SteppedClock clock = new Fixtures.SteppedClock();
    private final Reassignments reassignments = new Reassignments(clock);

    private StatusReport read(ReassignmentStatus status, ClusterLayout layout) {
        clock.advanceSeconds(2);
        return reassignments.next(List.of(status), () -> layout).get(0);
    }

    private String html(StatusReport report, String query, boolean allowsChanges) {
        return Templates.render(
                "reassignment",
                new ReassignmentView(report, reassignments.chart("r-1"), request(query), 0, allowsChanges));
    }

    @Test
    void shouldShowProgressRateAndTimeLeft() {
        ReassignmentStatus status = status("r-1", State.RUNNING, Step.DONE, Step.COPYING);
        assertThat(text(html(read(status, layout(2, 80_000_000)), "", true))).contains("measuring the rate");

        String html = html(read(status, layout(2, 60_000_000)), "", true);

        assertThat(text(html))
                .contains(
                        "Partitions done 1 of 2",
                        "Time left 6 s",
                        "Accepted 1970-01-01 00:00:00 UTC",
                        "10.0 MB/s",
                        "140.0 MB of 200.0 MB 70 %")
                .contains("orders/1 −1 +2 Copying 100.0 MB 60.0 MB");
        assertThat(html).doesNotContain("<b>ops");
    }

    @Test
    void shouldChartAStopAtOnce() {
        ReassignmentStatus running = status("r-1", State.RUNNING, Step.COPYING);
        read(running, layout(1, 80_000_000));
        read(running, layout(1, 60_000_000));

        read(status("r-1", State.HARD_PAUSED, Step.COPYING), layout(1, 60_000_000));

        assertThat(reassignments.chart("r-1").lines().get(0).points())
                .map(History.Point::value)
                .containsExactly(10_000_000.0, 0.0);
    }

    @Test
    void shouldNotShowUnknownBytesAsAFigure() {
        StatusReport report =
                read(status("r-1", State.RUNNING, Step.COPYING), layout(1, 0, BrokerReplicas.Role.FOLLOWER));

        assertThat(text(html(report, "", true))).contains("Copied – 0 %", "a leader does not respond");
    }

    @Test
    void shouldStartTheRateAgainWhenARightRevealsAnotherMove() {
        read(status("r-1", State.RUNNING, Step.COPYING), layout(1, PARTITION_BYTES));

        StatusReport report = read(status("r-1", State.RUNNING, Step.COPYING, Step.COPYING), layout(2, 0));

        assertThat(report.rate().seconds()).isZero();
    }

    @Test
    void shouldReadTheLayoutOnlyOnceForWhatHasEnded() {
        AtomicInteger reads = new AtomicInteger();
        Supplier<ClusterLayout> layout = () -> layout(reads.incrementAndGet(), 0);
        List<ReassignmentStatus> ended = List.of(status("r-1", State.COMPLETED, Step.DONE));

        reassignments.next(List.of(), layout);
        reassignments.next(ended, layout);
        StatusReport report = reassignments.next(ended, layout).get(0);

        assertThat(reads).hasValue(1);
        assertThat(report.progress().totalBytes()).isEqualTo(PARTITION_BYTES);
        assertThat(report.progress().layout().partitions()).isEmpty();
    }

    @Test
    void shouldListABlockedMoveFirstWithItsReason() {
        Step[] steps = new Step[500];
        Arrays.fill(steps, Step.QUEUED);
        steps[499] = Step.BLOCKED;
        StatusReport report = read(status("r-1", State.RUNNING, steps), layout(500, PARTITION_BYTES));

        String html = html(report, "", true);

        assertThat(text(html)).contains("1 move cannot continue", "orders/499 −1 +2 Blocked broker 2 is down");
        assertThat(html).containsOnlyOnce("Cancel this move");
        assertThat(html.split("<tr id=\"move-", -1)).hasSize(1 + Pager.ROWS);
        assertThat(html(report, "step=blocked", true)).containsOnlyOnce("<tr id=\"move-");
        assertThat(html(report, "", false)).doesNotContain("<form").contains("--allow-changes");
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, COPYING, Change throttle|Pause|Stop copying|Cancel reassignment",
        "WAITING, QUEUED, Change throttle|Pause|Stop copying|Cancel reassignment",
        "PAUSED, COPYING, Change throttle|Resume|Stop copying|Cancel reassignment",
        "HARD_PAUSED, COPYING, Change throttle|Resume|Cancel reassignment",
        "CANCELLING, COPYING, Change throttle",
        "COMPLETED, DONE, Roll back",
        "CANCELLED, DONE, Roll back",
        "CANCELLED, CANCELLED, ''"
    })
    void shouldOfferWhatTheStateAllows(State state, Step step, String buttons) {
        String html = html(read(status("r-1", state, step), layout(1, 0)), "", true);

        List<String> offered = Pattern.compile(">([^<]*)</button>")
                .matcher(html)
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(String.join("|", offered)).isEqualTo(buttons);
    }

    @Test
    void shouldListActiveAndEndedOnesApart() {
        List<StatusReport> reports = reassignments.next(
                List.of(status("r-1", State.COMPLETED, Step.DONE), status("r-2", State.PAUSED, Step.COPYING)),
                () -> layout(1, 75_000_000));

        String html = Templates.render("moves", Overview.of(request(""), true, reports, List.of()));

        assertThat(text(html))
                .contains("Active reassignments r-2 Paused 25 %", "r-1 Completed 1 of 1 100.0 MB")
                .doesNotContain("No reassignment is active");
    }

    @Test
    void shouldSayThatNothingIsActiveOnlyIfThatIsKnown() {
        String idle = "No reassignment is active";

        assertThat(Templates.render("moves", Overview.of(request(""), true, List.of(), List.of())))
                .contains(idle);
        assertThat(Templates.render("moves", Overview.of(request(""), false, List.of(), List.of())))
                .doesNotContain(idle);
    }
}
