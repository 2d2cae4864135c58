package io.tidemark.cli.console.change;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only way by which the console changes a cluster. A form leads to a page with the dry run and the command line. That page's button runs
 * the command, once, and needs the name that the command would ask for. Thread-safe.
 */
public final class Changes {
    static final int MAX_KEPT = 32;

    /** An older dry run may no longer say what would happen. */
    static final Duration MAX_AGE = Duration.ofMinutes(10);

    static final int MAX_LINES = 300;

    private static final int LAST_LINES = 50;
    private static final String PATH = "change";

    private final boolean areAllowed;
    private final CommandRunner commands;
    private final UnaryOperator<String> topicIds;
    private final Clock clock;
    private final Routes routes;
    private final Runnable onChange;
    private final AtomicLong lastId = new AtomicLong();
    private final ConcurrentSkipListMap<Long, Proposal> proposals = new ConcurrentSkipListMap<>();

    private final class Proposal {
        private final Change change;
        private final Prompts prompts;
        private final Invocation confirmed;
        private final Printed dryRun;
        private final Map<String, String> idsAtDryRun = new TreeMap<>();
        private final long atMs = clock.wallMs();
        private final AtomicBoolean isStarted = new AtomicBoolean();
        private volatile @Nullable Printed result;

        Proposal(Change change) {
            this.change = change;
            CommandRunner.Result ended =
                    change.inTurn(endTurn -> commands.run(change.command().flag("--dry-run"), endTurn));
            this.prompts = new Prompts(ended.questions());
            this.confirmed = prompts.answer(change.command());
            this.dryRun = Printed.of(ended.exitCode(), prompts.omitFrom(ended.lines()));
            if (ended.isOk()) {
                Stream.concat(change.topics().stream(), ended.topics().stream())
                        .forEach(topic -> idsAtDryRun.put(topic, topicIds.apply(topic)));
            }
        }

        CommandRunner.Result run(Runnable endTurn) {
            try {
                idsAtDryRun.forEach(this::requireSame);
            } catch (CommandFailure e) {
                return CommandRunner.Result.failed(e.exitCode(), "nothing was changed: " + e.getMessage());
            }
            return commands.run(confirmed, endTurn);
        }

        private void requireSame(String topic, String id) {
            if (!id.equals(topicIds.apply(topic))) {
                throw new CommandFailure(
                        ExitCode.REFUSED, "topic " + topic + " was deleted and created again since the dry run");
            }
        }

        boolean isOpen() {
            return dryRun.isOk() && !isStarted.get() && clock.wallMs() - atMs <= MAX_AGE.toMillis();
        }

        Status status() {
            Printed ended = result;
            if (ended != null) {
                return ended.isOk() ? Status.good("Done") : Status.bad("Ended with exit code " + ended.exitCode());
            } else if (isStarted.get()) {
                return Status.busy("Running");
            } else if (!dryRun.isOk()) {
                return Status.bad("The dry run failed; nothing was changed");
            }
            return isOpen()
                    ? Status.neutral("Nothing is changed yet")
                    : Status.warning("The dry run is too old; go back and repeat it");
        }
    }

    private record View(
            Change change,
            Status status,
            String line,
            Printed dryRun,
            @Nullable Printed result,
            @Nullable Form apply) {}

    /** @param isRepeated whether the command has asked for more than an earlier dry run showed */
    private record Form(
            Link action,
            List<String> warnings,
            boolean needsName,
            String name,
            boolean isMistyped,
            boolean isRepeated) {
        static Form of(Request request, Prompts prompts) {
            return new Form(
                    link(request.number("id", 0)),
                    prompts.lines(),
                    prompts.name().isPresent(),
                    prompts.name().orElse(""),
                    request.flag("mistyped"),
                    request.flag("repeated"));
        }
    }

    /** How a command ended. Of a long output it keeps the start, and the end, which has the sum and the errors. */
    record Printed(int exitCode, List<String> lines) {
        static Printed of(int exitCode, List<String> all) {
            List<String> lines = new ArrayList<>(all);
            if (lines.size() > MAX_LINES) {
                List<String> middle = lines.subList(MAX_LINES - LAST_LINES, lines.size() - LAST_LINES);
                String gap = "… " + Figures.count(middle.size(), "more line") + " …";
                middle.clear();
                middle.add(gap);
            }
            return new Printed(exitCode, List.copyOf(lines));
        }

        /** Several lines may be a table, which wrapping would garble. */
        boolean wraps() {
            return !isOk() || lines.size() == 1;
        }

        boolean isOk() {
            return exitCode == ExitCode.OK;
        }
    }

    /**
     * @param topicIds asks the cluster for a topic's id, or throws a {@link CommandFailure}
     * @param onChange run after each command that may have changed something
     */
    public Changes(
            boolean areAllowed,
            CommandRunner commands,
            UnaryOperator<String> topicIds,
            Clock clock,
            Routes routes,
            Runnable onChange) {
        this.areAllowed = areAllowed;
        this.commands = commands;
        this.topicIds = topicIds;
        this.clock = clock;
        this.routes = routes;
        this.onChange = onChange;
        routes.get(PATH, this::show);
        routes.post(PATH, this::apply);
    }

    /** Whether pages offer changes. */
    public boolean areAllowed() {
        return areAllowed;
    }

    /** Serves the form that is posted to this path. */
    public void offer(String path, Function<Request, Change> form) {
        offer(path, form, request -> Optional.empty());
    }

    /** @param correction for a form with a mistake, the page that shows it again with what was typed */
    public void offer(String path, Function<Request, Change> form, Function<Request, Optional<Link>> correction) {
        routes.post(path, request -> {
            requireAllowed();
            return correction.apply(request).orElseGet(() -> propose(form.apply(request)));
        });
    }

    private Link propose(Change change) {
        long id = lastId.incrementAndGet();
        proposals.put(id, new Proposal(change));
        proposals.headMap(id - MAX_KEPT, true).clear();
        return link(id);
    }

    private static Link link(long id) {
        return Link.to(PATH).with("id", id);
    }

    private Page show(Request request) {
        Proposal proposal = find(request);
        View view = new View(
                proposal.change,
                proposal.status(),
                commands.line(proposal.confirmed),
                proposal.dryRun,
                proposal.result,
                proposal.isOpen() ? Form.of(request, proposal.prompts) : null);
        return Page.of(proposal.change.section(), proposal.change.title(), "change", view);
    }

    /** A second click finds it started, and only shows the page again. */
    private Link apply(Request request) {
        requireAllowed();
        Proposal proposal = find(request);
        Link page = link(request.number("id", 0));
        if (!proposal.prompts.areAnsweredBy(request.text("confirm"))) {
            return page.with("mistyped", "on");
        }
        if (proposal.isOpen() && !proposal.isStarted.getAndSet(true)) {
            CommandRunner.Result ended = proposal.change.inTurn(proposal::run);
            proposal.result = Printed.of(ended.exitCode(), ended.lines());
            onChange.run();
            if (ended.exitCode() == ExitCode.REFUSED && !proposal.prompts.cover(new Prompts(ended.questions()))) {
                return propose(proposal.change).with("repeated", "on");
            }
        }
        return page;
    }

    private Proposal find(Request request) {
        Proposal proposal = proposals.get(request.number("id", 0));
        if (proposal == null) {
            throw new CommandFailure(ExitCode.USAGE, "there is no such change; the console keeps the last " + MAX_KEPT);
        }
        return proposal;
    }

    private void requireAllowed() {
        if (!areAllowed) {
            throw new CommandFailure(ExitCode.REFUSED, "this console changes nothing", "start it with --allow-changes");
        }
    }
}
