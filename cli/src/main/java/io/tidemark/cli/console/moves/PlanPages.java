package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Reply;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.model.ReassignmentStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves what is done with a plan: to make, show, download and apply it.
 *
 * @param reassignments those that are known now, the newest first
 * @param line writes a command for a shell
 */
record PlanPages(
        Plans plans,
        Supplier<List<ReassignmentStatus>> reassignments,
        Function<Invocation, String> line,
        boolean allowsChanges) {
    /** Lets the first page show most plans; a slower one is shown by a refresh. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final String FILE_NAME = "plan.json";
    private static final String KEPT = "keeps the last " + Plans.MAX_KEPT + " plans until it ends";

    /** Has the plan's page lead to the reassignment that is started from it, unless that is the one which this parameter names. */
    private static final String AFTER = "after";

    private static final String NONE = "none";

    Link make(Request request) {
        Plans.Entry entry = plans.start(new PlanForm(request));
        entry.result()
                .copy()
                .completeOnTimeout(new Outcome.Pending(), WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return MoveLinks.of(MoveLinks.PLAN, entry.id());
    }

    Reply show(Request request) {
        Plans.Entry entry = plans.find(request.number("id", 0)).orElse(null);
        if (entry == null) {
            return Page.message(Section.MOVES, "No such plan", "The console " + KEPT + ". Make it again under Moves.");
        }
        if (request.flag(AFTER)) {
            Optional<String> started = appliedAs(entry).filter(id -> !id.equals(request.text(AFTER)));
            if (started.isPresent()) {
                return Response.redirect(MoveLinks.of(MoveLinks.REASSIGNMENT, started.get()));
            }
        }
        String command = line.apply(entry.form().command().option("--file", FILE_NAME));
        PlanView view = PlanView.of(entry, request, command, reassignments.get(), allowsChanges);
        return Page.of(Section.MOVES, "Plan: " + entry.form().title(), "plan", view);
    }

    Response download(Request request) {
        try {
            return Response.download(
                    FILE_NAME,
                    ByteBuffer.wrap(Files.readAllBytes(made(entry(request)).file())));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read the plan: " + Failures.words(e), "make it again");
        }
    }

    /** The command chooses the reassignment's id, so the page that follows has to find it. If none was started, it shows the plan. */
    Change apply(Request request) {
        Plans.Entry entry = entry(request);
        ApplyForm form = new ApplyForm(request);
        return new Change(
                Section.MOVES,
                "Apply the plan: " + entry.form().title(),
                entry.form().withRules(form.command(made(entry).file())),
                form.page(),
                form.page().with(AFTER, appliedAs(entry).orElse(NONE)));
    }

    private Optional<String> appliedAs(Plans.Entry entry) {
        return entry.outcome() instanceof Outcome.Made made
                ? made.appliedAs(reassignments.get()).map(ReassignmentStatus::id)
                : Optional.empty();
    }

    private Plans.Entry entry(Request request) {
        return plans.find(request.number("id", 0))
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE, "there is no such plan; the console " + KEPT, "make it again"));
    }

    private static Outcome.Made made(Plans.Entry entry) {
        if (entry.outcome() instanceof Outcome.Made made) {
            return made;
        }
        throw new CommandFailure(ExitCode.USAGE, "plan " + entry.id() + " has not been made", "see its page");
    }
}
