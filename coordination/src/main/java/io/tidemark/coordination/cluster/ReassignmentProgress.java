package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentStatus.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Takes every open move one step further ({@link MoveSteps}), so many at a time as its batch allows, and ends reassignments.
 *
 * <p>Steps are decisions of their own, due after any other that may have made one possible. So no write is both an election or a
 * proposal and a change of replicas, and an operator's wish is on record before anything follows from it.
 */
final class ReassignmentProgress {
    /** So many ended reassignments are remembered. */
    static final int HISTORY = 20;

    /** The autopilot's are counted apart, so that they push out none that an operator may want to roll back. */
    static final int AUTOPILOT_HISTORY = 50;

    /** Holds end without an event. At the default settle time they are looked at this often. */
    private static final Duration HOLD_REVIEW = Duration.ofSeconds(30);

    /** Fewer are if they have more moves than this together: each new controller reads them. */
    private static final int HISTORY_MOVES = 10_000;

    /** Windows are looked at each full minute, so a jump of the clock is followed within one. */
    private static final long MINUTE_MS = 60_000;

    private final ReplicaChange replicas;

    ReassignmentProgress(TopicRules rules) {
        replicas = new ReplicaChange(rules);
    }

    /** Asks for {@link #advance} once this decision is committed, if any reassignment is under way. */
    static void schedule(ClusterDraft draft) {
        if (draft.reassignments.now().values().stream()
                .anyMatch(each -> !each.state().hasEnded())) {
            dueIn(draft, Duration.ZERO);
        }
    }

    private static void dueIn(ClusterDraft draft, Duration delay) {
        draft.command(
                new Command.StartTimer(Command.TimerKey.reassignments(), delay, new ClusterEvent.ReassignmentsDue(0)));
    }

    void advance(ClusterDraft draft, long nowMs) {
        SortedSet<Duration> delays = new TreeSet<>();
        for (Reassignment each : List.copyOf(draft.reassignments.now().values())) {
            if (each.state().hasEnded()) {
                continue;
            }
            Reassignment timed = each.at(nowMs);
            Reassignment stepped = each.note()
                    .knownDuty()
                    .map(duty -> stepAutopilots(draft, timed, duty, nowMs))
                    .orElseGet(() -> stepAll(draft, timed, timed.rate(), nowMs));
            record(draft, each, stepped, nowMs);
            if (!each.spec().window().isAlways()) {
                delays.add(Duration.ofMillis(MINUTE_MS - Math.floorMod(nowMs, MINUTE_MS)));
            }
            if (each.isAutopilots() && stepped.state() != State.RUNNING) {
                delays.add(draft.times().settings().scaled(HOLD_REVIEW));
            }
        }
        if (!delays.isEmpty()) {
            dueIn(draft, delays.first());
        }
        forgetOldest(draft, each -> !each.isAutopilots(), HISTORY);
        forgetOldest(draft, Reassignment::isAutopilots, AUTOPILOT_HISTORY);
    }

    private Reassignment stepAutopilots(ClusterDraft draft, Reassignment open, Duty duty, long nowMs) {
        AutopilotHolds holds = new AutopilotHolds(draft);
        boolean waits = open.state() == State.RUNNING && !holds.of(duty).isEmpty();
        Reassignment held = waits ? open.with(State.WAITING, open.marks()) : open;
        Reassignment wanted = AutopilotRequests.withdrawn(draft, held, duty);
        // A cancel is on record before anything follows from it.
        return wanted.equals(held)
                ? stepAll(draft, held, holds.stopCopies(duty) ? Movement.PAUSED : open.rate(), nowMs)
                : wanted;
    }

    private Reassignment stepAll(ClusterDraft draft, Reassignment reassignment, long rate, long nowMs) {
        MoveSteps steps = new MoveSteps(draft, reassignment);
        List<Mark> marks = new ArrayList<>(reassignment.marks());
        List<PartitionMove> ready = new ArrayList<>();
        long blockedSinceMs = 0;
        MoveBatch batch = new MoveBatch(draft, reassignment.spec());
        for (int index = 0; index < marks.size(); index++) {
            if (marks.get(index).hasEnded()) {
                continue;
            }
            PartitionMove move = reassignment.spec().moves().get(index);
            MoveSteps.Next next = steps.next(move, marks.get(index), draft.partition(move.partition()));
            batch.count(move, next.action());
            if (next.action() == MoveSteps.Action.BEGIN && !next.isBlocked()) {
                ready.add(move);
            }
            if (next.isBlocked()) {
                blockedSinceMs = reassignment.blockedSinceMs() == 0 ? nowMs : reassignment.blockedSinceMs();
            }
            step(draft, move, next, rate);
            marks.set(index, marked(next.action(), marks.get(index)));
        }
        for (PartitionMove move : ready) {
            if (reassignment.state() == State.RUNNING && batch.hasRoomFor(move)) {
                batch.count(move, MoveSteps.Action.COPY);
                replicas.begin(draft, state(draft, move), move, rate);
            }
        }
        return reassignment.with(reassignment.state(), marks).blockedSince(blockedSinceMs);
    }

    private void step(ClusterDraft draft, PartitionMove move, MoveSteps.Next next, long rate) {
        switch (next.action()) {
            // To arrive where it is changes the leader at most, which is all that a move to the same list asks for.
            case END_DONE -> replicas.arrive(draft, state(draft, move), move.to());
            case COMPLETE, REVERT -> replicas.arrive(draft, state(draft, move), next.replicas());
            case COPY -> {
                PartitionState state = state(draft, move);
                if (state.movement().bytesPerSecond() != rate) {
                    draft.put(state.withAssignment(
                            state.replicas(), state.movement().withRate(rate)));
                }
            }
            case BEGIN, AWAIT_DELETION, END_CANCELLED, ABANDON -> {}
        }
    }

    private static Mark marked(MoveSteps.Action action, Mark before) {
        return switch (action) {
            case END_DONE -> Mark.DONE;
            case END_CANCELLED -> Mark.CANCELLED;
            case ABANDON -> Mark.TOPIC_DELETED;
            case BEGIN, COPY, COMPLETE, REVERT, AWAIT_DELETION -> before;
        };
    }

    private static PartitionState state(ClusterDraft draft, PartitionMove move) {
        return Objects.requireNonNull(draft.partition(move.partition()));
    }

    private static void record(ClusterDraft draft, Reassignment before, Reassignment stepped, long nowMs) {
        Reassignment next = stepped;
        if (next.marks().stream().allMatch(Mark::hasEnded)) {
            long last = draft.reassignments.now().values().stream()
                    .mapToLong(Reassignment::endNumber)
                    .max()
                    .orElse(0);
            next = next.ended(last + 1, nowMs);
            draft.notice(Notice.Kind.REASSIGNMENT_ENDED, "reassignment " + next.id() + " is " + next.state());
        }
        if (!next.equals(before)) {
            draft.putReassignment(next);
        }
    }

    private static void forgetOldest(ClusterDraft draft, Predicate<Reassignment> among, int kept) {
        List<Reassignment> latestFirst = draft.reassignments.now().values().stream()
                .filter(each -> each.state().hasEnded() && among.test(each))
                .sorted(Comparator.comparingLong(Reassignment::endNumber).reversed())
                .toList();
        int moves = 0;
        for (int index = 0; index < latestFirst.size(); index++) {
            moves += latestFirst.get(index).marks().size();
            if (index >= kept || moves > HISTORY_MOVES) {
                draft.removeReassignment(latestFirst.get(index));
            }
        }
    }
}
