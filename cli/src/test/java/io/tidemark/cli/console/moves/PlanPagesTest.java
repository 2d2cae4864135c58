package io.tidemark.cli.console.moves;

import static io.tidemark.cli.console.moves.Fixtures.request;
import static io.tidemark.cli.console.moves.Fixtures.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Reply;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A plan's page, and the way from it to its reassignment. */
final class PlanPagesTest {
    /** The newest first. */
    private final List<ReassignmentStatus> reassignments = new ArrayList<>();

    @TempDir
    private Path parent;

    private static Plan plan(int moves, List<Plan.Problem> problems, int deferred) {
        return new Plan(
                "c",
                IntStream.range(0, moves)
                        .mapToObj(number -> new Plan.Move(Fixtures.move(number), Fixtures.PARTITION_BYTES, "why"))
                        .toList(),
                problems,
                deferred);
    }

    private Outcome made(Plan plan, int partitions) {
        return Outcome.Made.of(
                parent.resolve("plan.json"), plan, List.of(), Fixtures.layout(partitions, 0), reassignments);
    }

    private PlanPages pages(String form, Outcome outcome, boolean allowsChanges) {
        Plans plans = new Plans(
                new PlanDirectory(parent), (typed, file) -> outcome, Runnable::run, new Fixtures.SteppedClock());
        PlanPages pages = new PlanPages(plans, () -> reassignments, Object::toString, allowsChanges);
        assertThat(pages.make(request(form))).hasToString("./plan?id=1");
        return pages;
    }

    private PlanPages movingOneOfFour(boolean allowsChanges) {
        return pages("goal=rebalance", made(plan(1, List.of(), 0), 4), allowsChanges);
    }

    private static String html(PlanPages pages, String query) {
        Page page = (Page) pages.show(request(query));
        return Templates.render(page.template(), page.model());
    }

    private static Reply follow(PlanPages pages, Link link) {
        return pages.show(new Request(Request.Method.GET, link.path(), link.parameters()));
    }

    @Test
    void shouldShowEachBrokerBeforeAndAfterOnOneScale() {
        String html = html(movingOneOfFour(true), "id=1");

        assertThat(text(html))
                .contains("Sends 100.0 MB", "Disk −100.0 MB before 400.0 MB after 300.0 MB")
                .contains("Receives 100.0 MB", "Disk +100.0 MB before 0 B after 100.0 MB")
                .contains("Replicas −1 before 4 after 3", "Preferred leaders +1 before 0 after 1");
        assertThat(html)
                .contains("class=\"before\" width=\"100.0%\"", "class=\"kept\" width=\"75.0%\"")
                .contains("class=\"gained\" width=\"25.0%\"")
                .doesNotContain("<i>1");
    }

    @Test
    void shouldEstimateTheTimeAtTheTypedThrottle() {
        PlanPages pages = movingOneOfFour(true);

        assertThat(text(html(pages, "id=1"))).contains("Estimated time 2 s at 50.0 MB/s");
        assertThat(text(html(pages, "id=1&throttle=1MB"))).contains("Estimated time 1 min 40 s at 1.0 MB/s");
        assertThat(text(html(pages, "id=1&throttle=none"))).contains("not known without a throttle");
        assertThat(html(pages, "id=1&throttle=50")).contains("expected a number with a unit", "value=\"50\"");
    }

    @Test
    void shouldOfferApplyOnlyIfChangesAreAllowed() {
        assertThat(html(movingOneOfFour(true), "id=1")).contains(MoveLinks.APPLY);
        assertThat(html(movingOneOfFour(false), "id=1"))
                .doesNotContain(MoveLinks.APPLY)
                .contains("--allow-changes", MoveLinks.PLAN_FILE);
    }

    @Test
    void shouldSayWhyAGoalFailedAndKeepWhatWasTyped() {
        PlanPages pages = pages("goal=replace&replace=<x>&max-moves=9", new Outcome.Failed(List.of("bad <x>")), true);

        assertThat(html(pages, "id=1"))
                .contains("bad &lt;x&gt;", "id=\"goal-replace\" checked", "name=\"replace\" value=\"&lt;x&gt;\"")
                .contains("<details open>", "name=\"max-moves\" value=\"9\"");
        assertThatThrownBy(() -> pages.apply(request("id=1"))).hasMessageContaining("has not been made");
    }

    @Test
    void shouldTellAnUnreachableGoalFromOneThatIsMet() {
        List<Plan.Problem> problems = List.of(new Plan.Problem(Fixtures.partition(0), "too few brokers"));

        String unreachable = html(pages("goal=rebalance", made(plan(0, problems, 0), 1), true), "id=1");
        String met = html(pages("goal=rebalance", made(plan(0, List.of(), 0), 1), true), "id=1");

        assertThat(text(unreachable)).contains("The goal cannot be reached", "orders/0 too few brokers");
        assertThat(unreachable).doesNotContain("id=\"met\"", MoveLinks.APPLY);
        assertThat(met).contains("Nothing to move", "id=\"met\"").doesNotContain(MoveLinks.APPLY);
    }

    @Test
    void shouldPageTheMovesAndProblemsOfALargePlan() {
        List<Plan.Problem> problems = IntStream.range(5_000, 6_000)
                .mapToObj(number -> new Plan.Problem(Fixtures.partition(number), "no room"))
                .toList();

        String html = html(pages("goal=rebalance", made(plan(5_000, problems, 7), 6_000), true), "id=1&page=2");

        assertThat(html.split(">orders/", -1)).hasSize(1 + Pager.ROWS + PlanView.PROBLEMS_PER_PAGE);
        assertThat(html).contains("51–100 of 5,000", "1,000 partitions cannot reach", "leave out 7 more moves");
    }

    @Test
    void shouldShowThatAPlanIsBeingMadeOrGone() {
        PlanPages pages = pages("goal=rebalance", new Outcome.Pending(), true);

        assertThat(html(pages, "id=1")).contains("The plan is being made");
        assertThat(html(pages, "id=2")).contains("No such plan");
    }

    @Test
    void shouldLeadToTheReassignmentThatTheApplyStarted() {
        reassignments.add(Fixtures.status("r-earlier", State.COMPLETED, Step.DONE));
        PlanPages pages = movingOneOfFour(true);
        Link then = pages.apply(request("id=1")).then();
        reassignments.add(0, Fixtures.status("r-other", State.RUNNING, Step.QUEUED, Step.QUEUED));
        assertThat(follow(pages, then)).isInstanceOf(Page.class);

        reassignments.add(1, Fixtures.status("r-own", State.RUNNING, Step.COPYING));

        assertThat(((Response) follow(pages, then)).headers()).containsEntry("Location", "./reassignment?id=r-own");
        assertThat(html(pages, "id=1")).contains("./reassignment?id").doesNotContain(MoveLinks.APPLY);
    }

    @Test
    void shouldNotLeadToTheCancelledReassignmentWhenAppliedAgain() {
        PlanPages pages = movingOneOfFour(true);
        reassignments.add(Fixtures.status("r-first", State.CANCELLED, Step.CANCELLED));
        assertThat(html(pages, "id=1")).contains(MoveLinks.APPLY);
        Link then = pages.apply(request("id=1")).then();
        assertThat(follow(pages, then)).isInstanceOf(Page.class);

        reassignments.add(0, Fixtures.status("r-second", State.RUNNING, Step.COPYING));

        assertThat(((Response) follow(pages, then)).headers()).containsEntry("Location", "./reassignment?id=r-second");
    }
}
