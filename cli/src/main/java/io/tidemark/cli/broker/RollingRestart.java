package io.tidemark.cli.broker;

import io.tidemark.cli.broker.RestartJournal.Mark;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.StopObstacle;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * One broker's turn in a rolling restart: can-stop, drain, the operator's command, a new process that is in every
 * in-sync set, good checks, undrain with the preferred leaders, good checks again. A failure leaves the broker drained, so the others go on serving.
 */
final class RollingRestart {
    private final BrokerSession session;
    private final RestartJournal journal;
    private final Pace pace;
    private final Output output;

    /**
     * How long things may take.
     *
     * @param limit of each wait, and of the command
     * @param checks in a row at which all brokers have to be live and in sync, before the broker leads again and before the next turn
     * @param interval before each of them
     */
    record Pace(Duration limit, int checks, Duration interval) {}

    RollingRestart(BrokerSession session, RestartJournal journal, Pace pace, Output output) {
        this.session = session;
        this.journal = journal;
        this.pace = pace;
        this.output = output;
    }

    /** The first reason not to begin the broker's turn now. A slow broker is none, since the drain brings it back. */
    static Optional<String> obstacle(BrokerSession session, int brokerId) {
        return obstacle(session, brokerId, each -> each.kind() != StopObstacle.Kind.BROKER_SLOW);
    }

    private static Optional<String> obstacle(BrokerSession session, int brokerId, Predicate<StopObstacle> counts) {
        return session.obstacles(List.of(brokerId)).stream()
                .filter(counts)
                .findFirst()
                .map(first -> "broker " + brokerId + " cannot be stopped: " + first.text());
    }

    void restart(RestartPlan.Step step) throws IOException, InterruptedException {
        int brokerId = step.brokerId();
        session.await(pace.limit(), () -> obstacle(session, brokerId));
        BrokerStatus found = session.broker(brokerId);
        RestartPlan.requireNoForeignDrain(found, journal);
        journal.record(brokerId, Mark.BEGUN);
        if (found.state() == BrokerStatus.State.LIVE) {
            relieve(brokerId);
        }
        // Asked again, since time has passed; and of two runs that began at once, each now sees the other's drain.
        session.await(
                pace.limit(),
                () -> found.state() == BrokerStatus.State.LIVE
                        ? obstacle(session, brokerId, each -> true)
                        : obstacle(session, brokerId));
        output.progress("broker " + brokerId + ": " + step.command());
        // Read last: a process that came during the waits must not pass for the one that the command starts.
        BrokerStatus before = session.broker(brokerId);
        execute(step.command());
        output.progress("broker " + brokerId + ": waiting until it is in sync");
        session.await(pace.limit(), () -> notBack(before, session.broker(brokerId)));
        // A process that has only just caught up may not last, and is still busy with its start: clients would wait for
        // it.
        awaitGoodChecks();
        var _ = session.alter(brokerId, BrokerAction.UNDRAIN, Wire.Effect.APPLIED);
        awaitGoodChecks();
        journal.record(brokerId, Mark.DONE);
    }

    /** The office moves ahead of the stop: while there is no controller, leaders wait for a follower that has gone. */
    private void relieve(int brokerId) {
        output.progress("broker " + brokerId + ": draining");
        var _ = session.alter(brokerId, BrokerAction.DRAIN, Wire.Effect.APPLIED);
        session.awaitDrained(brokerId, pace.limit());
        Metadata metadata = session.metadata();
        if (metadata.controllerId() == brokerId && metadata.brokers().size() > 1) {
            int successor = session.replaceController(metadata, pace.limit()).controllerId();
            output.progress("broker " + brokerId + ": broker " + successor + " has taken over as the controller");
        }
    }

    /** What the command prints goes to standard error: standard output is for data. */
    private void execute(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", "exec </dev/null >&2; " + command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (!process.waitFor(pace.limit().toSeconds(), TimeUnit.SECONDS)) {
            throw new CommandFailure(
                    ExitCode.TIMED_OUT,
                    "the restart command is still running after " + pace.limit().toSeconds() + " s, as process "
                            + process.pid());
        }
        if (process.exitValue() != 0) {
            throw new CommandFailure(ExitCode.FAILED, "the restart command exited with status " + process.exitValue());
        }
    }

    private void awaitGoodChecks() {
        AtomicInteger inARow = new AtomicInteger();
        session.await(pace.limit().plus(pace.interval().multipliedBy(pace.checks())), () -> {
            Pause.rest(pace.interval());
            Optional<String> trouble = session.members().stream()
                    .flatMap(broker -> notReady(broker).stream())
                    .findFirst();
            if (trouble.isPresent()) {
                inARow.set(0);
                return trouble;
            }
            return inARow.incrementAndGet() >= pace.checks()
                    ? Optional.empty()
                    : Optional.of(inARow + " of " + pace.checks() + " checks passed");
        });
    }

    private static Optional<String> notBack(BrokerStatus before, BrokerStatus now) {
        return now.processNonce() == before.processNonce()
                ? Optional.of("no new process of broker " + now.id() + " has registered")
                : notReady(now);
    }

    private static Optional<String> notReady(BrokerStatus broker) {
        if (broker.state() != BrokerStatus.State.LIVE) {
            return Optional.of("broker " + broker.id() + " is " + Output.word(broker.state()));
        }
        return broker.outOfSync() == broker.excluded()
                ? Optional.empty()
                : Optional.of("broker " + broker.id() + " has " + broker.outOfSync() + " of its replicas out of sync");
    }
}
