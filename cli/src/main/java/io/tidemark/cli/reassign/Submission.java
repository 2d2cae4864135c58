package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.PlacementRules;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanCheck;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.runtime.SystemRandomness;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Takes a plan to the controller: checks, prompt, compare-and-set. Mixed into the commands that start a reassignment. */
final class Submission {
    private static final String WHAT = "cannot start the reassignment";
    private static final int ATTEMPTS = 10;
    private static final Duration NEWS_TRAVELS = Duration.ofMillis(300);

    @Mixin
    private ThrottleOption throttle = new ThrottleOption();

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "10",
            description = "maximum concurrent partition moves; default ${DEFAULT-VALUE}")
    private int batchSize;

    @Option(
            names = "--moves-per-broker",
            paramLabel = "N",
            description = "maximum concurrent moves to or from one broker; default 0: same as --batch")
    private int movesPerBroker;

    @Option(
            names = "--window",
            paramLabel = "FROM-TO",
            description = "copy only during this daily window, in UTC, such as 22:00-06:00; default: always")
    private String window = "";

    @Option(
            names = "--force",
            description = "allow a throttle below 1MB or below the partitions' produce rate; default: reject it")
    private boolean force;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    /**
     * Shows the plan, makes every check and asks the person. Fails the command unless all agree.
     *
     * @param effect what is asked about, beside the moves
     * @return whether to go on: not in a dry run
     */
    boolean approve(Session session, PlanCheck check, ClusterLayout layout, String effect) {
        if (batchSize < 1) {
            throw Arguments.expected("--batch of at least 1", String.valueOf(batchSize));
        }
        if (movesPerBroker < 0) {
            throw Arguments.expected("--moves-per-broker of at least 0", String.valueOf(movesPerBroker));
        }
        String when = PlanFormat.window(Arguments.window(window));
        if (dryRun.isAsked() || !session.output().isForPrograms()) {
            report(check, layout).print(session.output());
        } else {
            report(check, layout).warn(session.output());
        }
        List<PartitionMove> moves = moves(check);
        if (!force && !moves.isEmpty()) {
            session.requireEnough(throttle.bytesPerSecond(), moves, batchSize, movesPerBroker);
        }
        confirmation.require(effect + ": " + report(check, layout).cost() + when + ".", "nothing was changed");
        if (!dryRun.isAsked()) {
            return true;
        }
        if (!moves.isEmpty()) {
            session.cluster().answer(WHAT, session.admin().checkReassignment(spec("dry-run", moves)));
        }
        session.output().progress("dry run: the plan would be accepted; nothing was changed");
        return false;
    }

    PlanReport report(PlanCheck check, ClusterLayout layout) {
        return new PlanReport(check, layout, throttle.bytesPerSecond());
    }

    /** Starts the approved moves. They are checked again, since the prompt may have stood for long, and again whenever an epoch moves on meanwhile. Empty if the autopilot has made them all by then. */
    Optional<ReassignmentStatus> start(Session session, Plan approved, PlacementRules rules, String idPrefix) {
        String id = idPrefix + HexFormat.of().toHexDigits((int) new SystemRandomness().nextLong());
        for (int attempt = 1; ; attempt++) {
            List<PartitionMove> moves = moves(PlanCheck.of(approved, session.layoutForPlanning(), rules));
            if (moves.isEmpty()) {
                return Optional.empty();
            }
            CompletableFuture<ReassignmentStatus> answer = session.admin().startReassignment(spec(id, moves));
            if (attempt == ATTEMPTS
                    || !answer.handle((accepted, failure) -> isStale(failure)).join()) {
                return Optional.of(session.cluster().answer(WHAT + " " + id, answer));
            }
            Pause.rest(NEWS_TRAVELS);
        }
    }

    /** Tells of a reassignment that was accepted, and waits for it if that is wanted; answers the exit code. */
    static int announce(Session session, ReassignmentStatus status, Watch watch) {
        String sentence = "reassignment " + status.id() + " is " + Output.word(status.state())
                + PlanFormat.window(status.window());
        if (watch.isWanted()) {
            session.output().progress(sentence);
            return watch.await(session, status, ReassignmentStatus.State.COMPLETED);
        }
        JsonObject json = StatusReport.header(status);
        json.add("moves", PlanFormat.array(status.moves(), each -> PlanFormat.move(each.move())));
        session.output().sentence(json, status.id(), sentence);
        session.output().progress("next: " + Watch.attach(status));
        return ExitCode.OK;
    }

    private static boolean isStale(@Nullable Throwable failure) {
        return failure instanceof TidemarkException refusal && refusal.error() == ErrorCode.INVALID_UPDATE_VERSION;
    }

    private static List<PartitionMove> moves(PlanCheck check) {
        if (!check.conflicts().isEmpty()) {
            Plan.Problem first = check.conflicts().getFirst();
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "nothing was started: the plan has "
                            + PlanFormat.count(check.conflicts().size(), "conflict") + "; "
                            + PartitionName.of(first.partition()) + ": " + first.reason(),
                    "resolve the conflicts, or create a new plan");
        }
        return check.remaining().moves().stream().map(Plan.Move::move).toList();
    }

    private ReassignmentSpec spec(String id, List<PartitionMove> moves) {
        return new ReassignmentSpec(
                id,
                System.getProperty("user.name", "unknown"),
                throttle.bytesPerSecond(),
                batchSize,
                movesPerBroker,
                Arguments.window(window),
                moves);
    }
}
