package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.coordination.internal.AutopilotView.Run;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Move;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Follows one open reassignment of the autopilot from reading to reading. Pure. */
final class OpenRun {
    /** However short the settle time is, a throttled copy may pause for this long between two fetches. */
    private static final Duration LONGEST_FETCH_PAUSE = Duration.ofSeconds(30);

    private final Duty duty;
    private final SortedSet<TopicPartition> cancelled = new TreeSet<>();
    private Run run;
    private Progress progress = new Progress(-1, 0);
    private long progressNanos;
    private boolean stalled;

    /** @param copiedOffsets the sum of the log ends of new replicas that are not in sync */
    private record Progress(int openMoves, long copiedOffsets) {}

    OpenRun(Duty duty, Run run) {
        this.duty = duty;
        this.run = run;
    }

    Duty duty() {
        return duty;
    }

    ReassignmentStatus status() {
        return run.status();
    }

    /** Whether it should have made progress for a settle time, and has made none. */
    boolean isStalled() {
        return stalled;
    }

    /** Whether other reassignments wait for it. */
    boolean isInTheWay() {
        return !stalled && uncancelled().findAny().isPresent();
    }

    String reason() {
        return run.reason();
    }

    void update(Run now) {
        run = now;
    }

    void measure(Reading reading) {
        List<Move> open = openMoves(status()).toList();
        Progress now = new Progress(
                open.size(),
                open.stream()
                        .mapToLong(each -> copied(reading.layout(), each.move()))
                        .sum());
        if (!now.equals(progress) || status().state() == State.WAITING || isPaused(status())) {
            progress = now;
            progressNanos = reading.nanos();
        }
        Duration still = Duration.ofNanos(reading.nanos() - progressNanos);
        boolean mayCopy = open.stream().anyMatch(each -> mayCopy(reading.layout(), each));
        stalled = still.compareTo(reading.view().settings().settle()) >= 0
                && (!mayCopy || still.compareTo(LONGEST_FETCH_PAUSE) >= 0);
    }

    /** Empty if no move is selected that was not cancelled before. */
    Optional<Command> cancel(Predicate<Move> selected, String reason) {
        List<TopicPartition> partitions = uncancelled()
                .filter(selected)
                .map(each -> each.move().partition())
                .toList();
        cancelled.addAll(partitions);
        return partitions.isEmpty()
                ? Optional.empty()
                : Optional.of(new Command.Cancel(status().id(), partitions, reason));
    }

    void onRefused(Command.Cancel cancel) {
        cancel.partitions().forEach(partition -> cancelled.remove(partition));
    }

    /** Each change rewrites the moving partitions' states, so small ones are skipped. */
    Optional<Command> throttle(long configured, ToLongFunction<List<PartitionMove>> inflow) {
        long wanted = configured
                + inflow.applyAsLong(openMoves(status())
                        .filter(each -> each.step() == Step.COPYING || each.step() == Step.BLOCKED)
                        .map(Move::move)
                        .toList());
        // Of all waiting reassignments, only a rebuild may still copy.
        if (run.throttleFixed()
                || (status().state() == State.WAITING && duty != Duty.REBUILD)
                || uncancelled().findAny().isEmpty()
                || Math.abs(wanted - status().throttleBytesPerSecond()) <= configured / 10) {
            return Optional.empty();
        }
        return Optional.of(new Command.Throttle(status().id(), wanted));
    }

    static Stream<Move> openMoves(ReassignmentStatus status) {
        return status.moves().stream().filter(each -> each.step() != Step.DONE && each.step() != Step.CANCELLED);
    }

    static boolean isPaused(ReassignmentStatus status) {
        return status.state() == State.PAUSED || status.state() == State.HARD_PAUSED;
    }

    private Stream<Move> uncancelled() {
        return openMoves(status())
                .filter(each -> !cancelled.contains(each.move().partition()));
    }

    /** A move is also blocked while a replica that stays is down, but its new replica copies all the same. */
    private static boolean mayCopy(ClusterLayout layout, Move move) {
        if (move.step() != Step.BLOCKED) {
            return move.step() != Step.QUEUED;
        }
        return layout.partitionOf(move.move())
                .map(ClusterLayout.Partition::state)
                .filter(state -> !state.isOffline()
                        && state.adding().stream()
                                .anyMatch(id -> layout.brokers().containsKey(id)
                                        && !state.isr().contains(id)))
                .isPresent();
    }

    private static long copied(ClusterLayout layout, PartitionMove move) {
        return layout.partitionOf(move).stream()
                .flatMap(partition -> move.adding().stream()
                        .filter(id -> !partition.state().isr().contains(id))
                        .flatMap(id -> Stream.ofNullable(partition.copies().get(id))))
                .mapToLong(BrokerReplicas.Replica::logEndOffset)
                .sum();
    }
}
