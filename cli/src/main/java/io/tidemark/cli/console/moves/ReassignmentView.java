package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The model of a reassignment's page. Pure. */
record ReassignmentView(StatusReport report, Chart rates, Request request, long nowMs, boolean allowsChanges) {
    static final int BROKERS_PER_PAGE = 10;

    /** From left to right in the bar of partitions. */
    private static final List<Step> STEPS = List.of(
            Step.DONE,
            Step.DELETING_OLD,
            Step.SWITCHING_LEADER,
            Step.IN_SYNC,
            Step.CATCHING_UP,
            Step.COPYING,
            Step.BLOCKED,
            Step.CANCELLED,
            Step.QUEUED);

    private static final Columns<CopyProgress.Move> COLUMNS = Columns.<CopyProgress.Move>none()
            .text("Partition", each -> each.status().move().partition())
            .unsorted("From")
            .unsorted("To")
            .text("Step", each -> each.status().step())
            .number("Size", each -> (double) each.totalBytes())
            .number("Left", each -> (double) each.bytesLeft())
            .unsorted("Copied");

    /**
     * The moves that are at one step.
     *
     * @param link lists only these, or all again if they are chosen
     */
    record Segment(Status status, String count, Bar start, Bar size, Link link, boolean isChosen) {}

    /** What a broker has yet to receive and to send, on one scale for all. */
    record Flow(int broker, String in, Bar inBar, String out, Bar outBar) {}

    record Flows(List<Flow> rows, Pager pager) {}

    /** @param cancel offered for a blocked move, so that the others can end without it */
    record Row(
            String key,
            Route route,
            Status step,
            String reason,
            String size,
            String left,
            @Nullable Bar copied,
            @Nullable Link cancel) {}

    Summary summary() {
        return new Summary(report);
    }

    private ReassignmentStatus reassignment() {
        return report.status();
    }

    String blockedFor() {
        long sinceMs = reassignment().blockedSinceMs();
        return sinceMs == 0 ? "" : Units.seconds(TimeUnit.MILLISECONDS.toSeconds(Math.max(0, nowMs - sinceMs)));
    }

    String atOnce() {
        int perBroker = reassignment().movesPerBroker();
        return Units.count(reassignment().batchSize())
                + (perBroker == ReassignmentSpec.UNCAPPED ? "" : ", " + Units.count(perBroker) + " for each broker");
    }

    String window() {
        return reassignment().window().isAlways() ? "" : reassignment().window().text() + " UTC";
    }

    /** One that ended before the console saw it run has no rates. */
    @Nullable
    Chart chart() {
        return summary().hasEnded() && rates.lines().getFirst().points().size() < 2 ? null : rates;
    }

    List<Segment> segments() {
        Map<Step, Integer> counts = new EnumMap<>(Step.class);
        report.progress().moves().forEach(move -> counts.merge(move.status().step(), 1, Integer::sum));
        int total = report.progress().moves().size();
        List<Segment> segments = new ArrayList<>();
        int before = 0;
        for (Step step : STEPS) {
            int count = counts.getOrDefault(step, 0);
            boolean isChosen = Output.word(step).equals(request.text("step"));
            if (count > 0 || isChosen) {
                Link link = request.link().without("page").with("step", isChosen ? "" : Output.word(step));
                segments.add(new Segment(
                        States.of(step),
                        Units.count(count),
                        Bar.of(before, total),
                        Bar.of(count, total),
                        link,
                        isChosen));
            }
            before += count;
        }
        return segments;
    }

    @Nullable
    Flows flows() {
        List<StatusReport.Flow> all = List.copyOf(report.flows());
        double scale = all.stream()
                .mapToDouble(flow -> (double) Math.max(flow.inBytes(), flow.outBytes()))
                .max()
                .orElse(0);
        Pager pager = Pager.of(request, "brokers", BROKERS_PER_PAGE, all.size());
        List<Flow> rows = pager.slice(all).stream()
                .map(flow -> new Flow(
                        flow.broker(),
                        Units.bytes(flow.inBytes()),
                        Bar.of((double) flow.inBytes(), scale),
                        Units.bytes(flow.outBytes()),
                        Bar.of((double) flow.outBytes(), scale)))
                .toList();
        return all.isEmpty() ? null : new Flows(rows, pager);
    }

    /** The blocked ones first, then in the order in which they begin. */
    Columns.Table<Row> table() {
        String step = request.text("step");
        List<CopyProgress.Move> moves = report.progress().moves().stream()
                .filter(move ->
                        step.isEmpty() || Output.word(move.status().step()).equals(step))
                .sorted(Comparator.comparing(move -> move.status().step() != Step.BLOCKED))
                .toList();
        return COLUMNS.table(request, moves, this::row);
    }

    @Nullable
    Link allMoves() {
        return request.flag("step") ? request.link().without("step").without("page") : null;
    }

    private Row row(CopyProgress.Move move) {
        Route route = Route.of(move.status().move());
        boolean isBlocked = move.status().step() == Step.BLOCKED;
        return new Row(
                move.status().move().topicId() + "-"
                        + move.status().move().partition().partition(),
                route,
                States.of(move.status().step()),
                move.status().reason(),
                Units.bytes(move.totalBytes()),
                move.isKnown() ? Units.bytes(move.bytesLeft()) : Figures.UNKNOWN,
                move.isKnown() && move.totalBytes() > 0
                        ? Bar.of((double) (move.totalBytes() - move.bytesLeft()), (double) move.totalBytes())
                        : null,
                isBlocked && allowsChanges && isSteerable()
                        ? link(MoveLinks.CANCEL).with("partition", route.partition())
                        : null);
    }

    private boolean isSteerable() {
        return !summary().hasEnded() && reassignment().state() != State.CANCELLING;
    }

    private boolean isPaused() {
        return reassignment().state() == State.PAUSED || reassignment().state() == State.HARD_PAUSED;
    }

    @Nullable
    Link pause() {
        return isSteerable() && !isPaused() ? link(MoveLinks.PAUSE) : null;
    }

    @Nullable
    Link hardPause() {
        return isSteerable() && reassignment().state() != State.HARD_PAUSED
                ? link(MoveLinks.PAUSE).with("hard", "on")
                : null;
    }

    @Nullable
    Link resume() {
        return isPaused() ? link(MoveLinks.RESUME) : null;
    }

    @Nullable
    Link cancel() {
        return isSteerable() ? link(MoveLinks.CANCEL) : null;
    }

    Link changeThrottle() {
        return link(MoveLinks.THROTTLE);
    }

    FieldValue typedThrottle() {
        return new FieldValue(request.text("throttle"));
    }

    boolean isForced() {
        return request.flag("force");
    }

    /** It only makes a plan, so a console that changes nothing offers it too. */
    @Nullable
    Link rollback() {
        return summary().hasEnded() && StatusReport.done(reassignment()) > 0
                ? MoveLinks.makePlan(reassignment().id())
                : null;
    }

    private Link link(String path) {
        return MoveLinks.of(path, reassignment().id());
    }
}
