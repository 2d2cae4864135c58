package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.internal.AutopilotControl;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shell around {@link Duties}. While this broker is the controller it runs one round at a time: read the brokers, decide, send the
 * commands, publish the status. Confined to its own loop, since planning a large cluster takes seconds.
 */
final class Autopilot {
    private static final Duration ROUND_PAUSE = Duration.ofMinutes(1);

    /** A new controller's brokers are busy with the failover. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    private static final Duration LOADING_PAUSE = Duration.ofMillis(200);

    /** A round takes up to a third of this. Running out of memory would end one controller after another. */
    private static final long HEAP_BYTES_PER_REPLICA = 2 << 10;

    private final Ports ports;
    private final EventLoop loop;
    private final Clock clock;
    private final Supplier<Planners> newPlanners;
    private @Nullable Term term;
    private Cancellable timer = () -> {};
    private boolean isInRound;
    private boolean isWoken;
    private boolean isNewTerm;
    private volatile Optional<Snapshot> snapshot = Optional.empty();

    /**
     * The rest of the broker.
     *
     * @param state the committed state while this broker is the controller
     * @param replicas as {@code Transport.Peers.describeReplicas}
     */
    record Ports(
            String clusterId,
            AutopilotControl control,
            Supplier<Optional<ClusterState>> state,
            BiConsumer<BrokerRegistration, Consumer<Optional<BrokerReplicas>>> replicas,
            Journal journal,
            TaskFailureHandler failures,
            long heapBytes) {}

    /** What is forgotten with a change of controller, and when the mode becomes or ceases to be {@code off}. */
    private record Term(
            int controllerEpoch, boolean isOff, Planners planners, Duties duties, AutopilotFindings findings) {
        boolean covers(int epoch, AutopilotSettings settings) {
            return epoch == controllerEpoch && isOff == (settings.mode() == Mode.OFF);
        }
    }

    Autopilot(Ports ports, EventLoop loop, Clock clock, Supplier<Planners> newPlanners) {
        this.ports = ports;
        this.loop = loop;
        this.clock = clock;
        this.newPlanners = newPlanners;
    }

    /** Empty unless this broker is the controller. Thread-safe. */
    Optional<Snapshot> snapshot() {
        return snapshot.filter(last -> ports.state()
                .get()
                .filter(state -> state.controllerEpoch() == last.controllerEpoch())
                .isPresent());
    }

    /** Runs a round as soon as possible. Thread-safe. */
    void wake() {
        step(() -> {
            if (isInRound) {
                isWoken = true;
            } else {
                beginRound();
            }
        });
    }

    private void beginRound() {
        timer.cancel();
        isInRound = true;
        isWoken = false;
        ClusterState state = ports.state().get().orElse(null);
        Term known = term;
        if (state == null) {
            term = null;
            snapshot = Optional.empty();
            endRound(ROUND_PAUSE);
        } else if (known == null
                || known.isOff()
                || !known.covers(state.controllerEpoch(), LiveConfig.autopilot(state.policy()))) {
            withView((view, cluster) -> withoutReading(view));
        } else if (heapNeeded(state) > ports.heapBytes()) {
            String remedy = "give the brokers a heap of more than " + ((heapNeeded(state) >> 20) + 1) + " MiB";
            Stream.of(Duty.values())
                    .forEach(duty -> known.duties()
                            .giveUp(duty, "the controller's heap is too small to plan for this cluster", remedy));
            withView((view, cluster) -> publish(known, view, Optional.empty()));
        } else {
            // Most reports are from now, however long the last broker takes.
            long nanos = clock.monotonicNs();
            new ReplicaSurvey(ports.replicas(), this::step, reports -> decide(known, nanos, reports))
                    .ask(state.reachable().values());
        }
    }

    private static long heapNeeded(ClusterState state) {
        return new CommittedCluster(state).replicas() * HEAP_BYTES_PER_REPLICA;
    }

    private void withoutReading(AutopilotView view) {
        Term current = term;
        if (current == null || !current.covers(view.controllerEpoch(), view.settings())) {
            Planners planners = newPlanners.get();
            current = new Term(
                    view.controllerEpoch(),
                    view.settings().mode() == Mode.OFF,
                    planners,
                    new Duties(planners.all(), planners::inflow, this::onFailure),
                    new AutopilotFindings());
            term = current;
            isNewTerm = true;
        }
        publish(current, view, Optional.empty());
    }

    private void decide(Term current, long nanos, SortedMap<Integer, BrokerReplicas> reports) {
        withView((view, cluster) -> {
            if (!current.covers(view.controllerEpoch(), view.settings())) {
                withoutReading(view);
                return;
            }
            ClusterLayout layout = cluster.layout(ports.clusterId(), reports.values(), view.runs());
            Reading reading = new Reading(nanos, clock.wallMs(), view, layout, reports, cluster.pinned());
            current.planners().observe(reading);
            List<Command> commands = current.duties().decide(reading);
            current.planners().release();
            if (commands.isEmpty()) {
                publish(current, view, Optional.of(reading));
            } else {
                send(
                        current,
                        commands.iterator(),
                        () -> withView((after, changed) -> publish(current, after, Optional.of(reading))));
            }
        });
    }

    private void send(Term current, Iterator<Command> commands, Runnable done) {
        if (!commands.hasNext()) {
            done.run();
            return;
        }
        Command command = commands.next();
        Consumer<Optional<String>> outcome = refusal -> step(() -> {
            current.duties().onOutcome(command, refusal);
            ports.journal().onOutcome(command, refusal);
            send(current, commands, done);
        });
        int epoch = current.controllerEpoch();
        if (command instanceof Command.Start start) {
            ports.control().start(epoch, start.duty(), start.reason(), start.spec(), outcome);
        } else if (command instanceof Command.Cancel cancel) {
            ports.control().cancel(epoch, cancel.id(), cancel.partitions(), outcome);
        } else if (command instanceof Command.Throttle throttle) {
            ports.control().throttle(epoch, throttle.id(), throttle.bytesPerSecond(), outcome);
        }
    }

    private void publish(Term current, AutopilotView view, Optional<Reading> reading) {
        List<DutyStatus> duties = current.duties().statuses(view);
        AutopilotStatus status = new AutopilotStatus(
                view.settings().mode(),
                reading.map(Reading::wallMs).orElse(0L),
                current.isOff() ? List.of() : view.holds(),
                duties,
                List.of(),
                current.duties().plan(),
                History.ofRuns(view.runs()));
        Duration usual = view.settings().scaled(ROUND_PAUSE);
        Duration pause = isNewTerm && FIRST_PAUSE.compareTo(usual) < 0 ? FIRST_PAUSE : usual;
        isNewTerm = false;
        snapshot = Optional.of(new Snapshot(
                current.controllerEpoch(),
                clock.monotonicNs() + pause.toNanos(),
                status,
                current.findings().after(clock.monotonicNs(), view.settings(), duties)));
        endRound(pause);
    }

    /** Takes both on the controller's loop, so that they are of one moment. Ends the round if this broker is not the controller. */
    private void withView(BiConsumer<AutopilotView, CommittedCluster> next) {
        ports.control().view(view -> {
            Optional<ClusterState> state = ports.state().get();
            step(() -> {
                if (view.isPresent() && state.isPresent()) {
                    next.accept(view.get(), new CommittedCluster(state.get()));
                } else {
                    endRound(LOADING_PAUSE);
                }
            });
        });
    }

    private void endRound(Duration pause) {
        isInRound = false;
        timer.cancel();
        timer = loop.schedule(isWoken ? Duration.ZERO : pause, this::wake);
    }

    /**
     * Reports the failure without a cause, since some causes halt the broker. The autopilot shares no state that it could have damaged,
     * and each next controller would fail in the same way.
     */
    private void onFailure(Throwable failure) {
        RuntimeException harmless = new IllegalStateException("the autopilot has failed, and tries again: " + failure);
        harmless.addSuppressed(failure);
        ports.failures().onTaskFailure("autopilot", harmless);
    }

    /** A round that throws must not be the last. */
    private void step(Runnable task) {
        loop.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                endRound(ROUND_PAUSE);
                onFailure(e);
            }
        });
    }
}
