package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.ReassignmentNote;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * An accepted reassignment as ZooKeeper holds it: what the operator wants, and which moves have ended. How far an open move
 * is, is not recorded here: the partition's state says so ({@link MoveSteps}).
 *
 * @param spec with the throttle that is wanted now
 * @param blockedSinceMs wall time since which, without a break, at least one move is blocked; 0 if none is
 * @param state never BLOCKED, which is found anew whenever somebody asks
 * @param marks one for each move
 * @param endNumber greater for one that ended later; 0 until it has ended
 * @param chunks how many nodes hold the moves
 * @param version of the header's node
 * @param note not part of the API
 */
public record Reassignment(
        ReassignmentSpec spec,
        long acceptedAtMs,
        long blockedSinceMs,
        State state,
        List<Mark> marks,
        long endNumber,
        int chunks,
        int version,
        ReassignmentNote note) {
    /** Leaves room in 64 KiB for what stands around the moves. */
    private static final int CHUNK_BYTES = 65_000;

    /** A move's field names, topic id, partition and epoch as JSON, at most. */
    private static final int MOVE_BYTES = 130;

    public Reassignment {
        marks = List.copyOf(marks);
    }

    /** An operator's, without the time of its end. */
    public Reassignment(
            ReassignmentSpec spec,
            long acceptedAtMs,
            long blockedSinceMs,
            State state,
            List<Mark> marks,
            long endNumber,
            int chunks,
            int version) {
        this(spec, acceptedAtMs, blockedSinceMs, state, marks, endNumber, chunks, version, ReassignmentNote.NONE);
    }

    /** What is recorded of one move. */
    public enum Mark {
        OPEN,
        CANCELLING,
        CANCELLED,
        DONE,
        TOPIC_DELETED;

        /** Whether the partition is free for other reassignments. */
        boolean hasEnded() {
            return this != OPEN && this != CANCELLING;
        }
    }

    static Reassignment accepted(ReassignmentSpec spec, long nowMs) {
        List<Mark> marks = Collections.nCopies(spec.moves().size(), Mark.OPEN);
        return new Reassignment(
                        spec,
                        nowMs,
                        0,
                        State.RUNNING,
                        marks,
                        0,
                        chunked(spec.moves()).size(),
                        StateWrite.NO_NODE)
                .at(nowMs);
    }

    /** The moves in their order, in parts of which each fits a node of 64 KiB. */
    public static List<List<PartitionMove>> chunked(List<PartitionMove> moves) {
        List<List<PartitionMove>> chunks = new ArrayList<>();
        int room = 0;
        for (PartitionMove move : moves) {
            int bytes = MOVE_BYTES + (move.partition().topic() + move.from() + move.to()).length();
            if (bytes > room) {
                chunks.add(new ArrayList<>());
                room = CHUNK_BYTES;
            }
            chunks.getLast().add(move);
            room -= bytes;
        }
        return chunks;
    }

    public String id() {
        return spec.id();
    }

    /** The moves that have not ended, queued ones too. */
    public List<PartitionMove> openMoves() {
        return IntStream.range(0, marks.size())
                .filter(index -> !marks.get(index).hasEnded())
                .mapToObj(spec.moves()::get)
                .toList();
    }

    /** As {@link Movement#bytesPerSecond}. */
    long rate() {
        return state == State.HARD_PAUSED || state == State.WAITING ? Movement.PAUSED : spec.throttleBytesPerSecond();
    }

    Reassignment with(State next, List<Mark> marked) {
        return new Reassignment(spec, acceptedAtMs, blockedSinceMs, next, marked, endNumber, chunks, version, note);
    }

    /** Running or waiting as its window says at that wall time, unless an operator wants something else. */
    Reassignment at(long nowMs) {
        boolean followsWindow = state == State.RUNNING || state == State.WAITING;
        return followsWindow ? with(spec.window().isOpen(nowMs) ? State.RUNNING : State.WAITING, marks) : this;
    }

    boolean isAutopilots() {
        return !note.duty().isEmpty();
    }

    boolean isRebuild() {
        return note.knownDuty().equals(Optional.of(Duty.REBUILD));
    }

    Reassignment withNote(ReassignmentNote next) {
        return new Reassignment(spec, acceptedAtMs, blockedSinceMs, state, marks, endNumber, chunks, version, next);
    }

    /** With those of the open moves marked that are to be cancelled. */
    Reassignment cancelling(Predicate<PartitionMove> unwanted) {
        List<Mark> next = new ArrayList<>(marks);
        for (int index = 0; index < next.size(); index++) {
            if (next.get(index) == Mark.OPEN && unwanted.test(spec.moves().get(index))) {
                next.set(index, Mark.CANCELLING);
            }
        }
        return with(state, next);
    }

    /** With those of the unfinished moves ended at once. Only for moves that have not begun, since nothing is reverted. */
    Reassignment cancelled(Predicate<PartitionMove> outdated) {
        List<Mark> next = new ArrayList<>(marks);
        for (int index = 0; index < next.size(); index++) {
            if (!next.get(index).hasEnded() && outdated.test(spec.moves().get(index))) {
                next.set(index, Mark.CANCELLED);
            }
        }
        return with(state, next);
    }

    Reassignment blockedSince(long wallMs) {
        return new Reassignment(spec, acceptedAtMs, wallMs, state, marks, endNumber, chunks, version, note);
    }

    Reassignment withThrottle(long bytesPerSecond) {
        ReassignmentSpec next = new ReassignmentSpec(
                id(),
                spec.owner(),
                bytesPerSecond,
                spec.batchSize(),
                spec.movesPerBroker(),
                spec.window(),
                spec.moves());
        return new Reassignment(next, acceptedAtMs, blockedSinceMs, state, marks, endNumber, chunks, version, note);
    }

    /** Once all moves have ended: cancelled if none is done, or if cancelling the whole kept any from being done. */
    Reassignment ended(long number, long nowMs) {
        boolean cancelled = !marks.contains(Mark.DONE) || (state == State.CANCELLING && marks.contains(Mark.CANCELLED));
        return new Reassignment(
                        spec,
                        acceptedAtMs,
                        blockedSinceMs,
                        cancelled ? State.CANCELLED : State.COMPLETED,
                        marks,
                        number,
                        chunks,
                        version,
                        note.endedAt(nowMs))
                .withThrottle(ReassignmentSpec.UNTHROTTLED);
    }

    /** As a write of its header leaves it. */
    Reassignment written() {
        return new Reassignment(spec, acceptedAtMs, blockedSinceMs, state, marks, endNumber, chunks, version + 1, note);
    }
}
