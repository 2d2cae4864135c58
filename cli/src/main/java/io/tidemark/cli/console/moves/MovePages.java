package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Sampler;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.reassign.Layouts;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.ReassignmentStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The pages of plans and reassignments. */
public final class MovePages {
    static final Duration PERIOD = Duration.ofSeconds(1);

    private final Context context;
    private final Plans plans;
    private final Reassignments reassignments;
    private final Sampler<List<StatusReport>> reports;

    private MovePages(Context context, Plans plans) {
        this.context = context;
        this.plans = plans;
        Reassignments followed = new Reassignments(context.sampling().clock());
        this.reassignments = followed;
        this.reports = context.sampling().every(PERIOD, "the reassignments", () -> read(context.admin(), followed));
    }

    public static void addTo(Context context) {
        PlanDirectory directory = new PlanDirectory(Path.of(System.getProperty("java.io.tmpdir")));
        // A console ends by a signal, which runs no finally block.
        Runtime.getRuntime().addShutdownHook(new Thread(directory::remove, "console-plans-removal"));
        Plans plans = new Plans(
                directory,
                new Planning(context)::make,
                task -> new Thread(task, "console-plan").start(),
                context.sampling().clock());
        new MovePages(context, plans).addRoutes();
    }

    private void addRoutes() {
        PlanPages planPages = new PlanPages(
                plans,
                this::statuses,
                context.commands()::line,
                context.changes().areAllowed());
        context.routes().get(Section.MOVES.path(), this::overview);
        context.routes().post(MoveLinks.PLAN, planPages::make);
        context.routes().get(MoveLinks.PLAN, planPages::show);
        context.routes().get(MoveLinks.PLAN_FILE, planPages::download);
        context.routes().get(MoveLinks.REASSIGNMENT, this::reassignment);
        context.changes().offer(MoveLinks.APPLY, planPages::apply);
        context.changes().offer(MoveLinks.PAUSE, Steering::pause);
        context.changes().offer(MoveLinks.RESUME, Steering::resume);
        context.changes().offer(MoveLinks.THROTTLE, Steering::throttle);
        context.changes().offer(MoveLinks.CANCEL, Steering::cancel);
    }

    private static List<StatusReport> read(Admin admin, Reassignments followed) {
        List<ReassignmentStatus> statuses = admin.listReassignments().join();
        return followed.next(
                statuses, () -> Layouts.read(admin, admin.describeCluster().join(), statuses));
    }

    private List<ReassignmentStatus> statuses() {
        return reports.latest().find().orElse(List.of()).stream()
                .map(StatusReport::status)
                .toList();
    }

    private Page overview(Request request) {
        Sample<List<StatusReport>> sample = reports.latest();
        if (sample.isRefused()) {
            return Page.message(
                    Section.MOVES, "Moves", "To see and plan moves you need DESCRIBE on the cluster.", sample);
        }
        Overview view =
                Overview.of(request, sample.find().isPresent(), sample.find().orElse(List.of()), plans.all());
        return Page.of(Section.MOVES, "Moves", "moves", view, sample);
    }

    private Page reassignment(Request request) {
        String id = request.required("id");
        String title = "Reassignment " + id;
        Sample<List<StatusReport>> sample = reports.latest();
        List<StatusReport> all = sample.value();
        if (all == null) {
            return Page.withoutData(Section.MOVES, title, sample);
        }
        return all.stream()
                .filter(report -> report.status().id().equals(id))
                .findAny()
                .map(report -> new ReassignmentView(
                        report,
                        reassignments.chart(id),
                        request,
                        context.sampling().clock().wallMs(),
                        context.changes().areAllowed()))
                .map(view -> Page.of(Section.MOVES, title, "reassignment", view, sample))
                .orElseGet(() -> Page.message(
                        Section.MOVES,
                        title,
                        "There is no such reassignment. The controller keeps the active ones, and the last few that have ended.",
                        sample));
    }
}
