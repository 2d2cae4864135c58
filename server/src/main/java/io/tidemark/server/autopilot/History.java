package io.tidemark.server.autopilot;

import io.tidemark.coordination.internal.AutopilotView.Run;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The autopilot's decisions: the reassignments that the controller stores, and the verdicts that this process has seen. Immutable.
 *
 * @param entries the oldest first
 */
record History(List<Entry> entries) {
    static final History EMPTY = new History(List.of());
    static final int MAX_ENDED_VERDICTS = 50;

    /** A verdict with the reason that it began with. */
    record Entry(Verdict verdict, long atMs, OptionalLong endedAtMs) {}

    /** The history once these are all the verdicts in force. */
    History with(List<Verdict> verdicts, long wallMs) {
        List<Verdict> ended = missingFrom(verdicts, inForce());
        List<Entry> next = new ArrayList<>();
        long surplus = entries.size() - inForce().size() + (long) ended.size() - MAX_ENDED_VERDICTS;
        for (Entry entry : entries) {
            if (entry.endedAtMs().isEmpty() && ended.contains(entry.verdict())) {
                next.add(new Entry(entry.verdict(), entry.atMs(), OptionalLong.of(wallMs)));
            } else if (entry.endedAtMs().isPresent() && surplus > 0) {
                surplus--;
            } else {
                next.add(entry);
            }
        }
        missingFrom(inForce(), verdicts).forEach(verdict -> next.add(new Entry(verdict, wallMs, OptionalLong.empty())));
        return new History(List.copyOf(next));
    }

    List<Verdict> inForce() {
        return entries.stream()
                .filter(entry -> entry.endedAtMs().isEmpty())
                .map(Entry::verdict)
                .toList();
    }

    /** The verdicts together with {@code others}, the newest first. */
    List<Decision> merged(List<Decision> others) {
        return Stream.concat(entries.stream().map(History::ofVerdict), others.stream())
                .sorted(Comparator.comparingLong(Decision::atMs).reversed())
                .toList();
    }

    static List<Decision> ofRuns(List<Run> runs) {
        return runs.stream()
                .flatMap(run -> run.duty().stream()
                        .map(duty -> new Decision(
                                run.status().acceptedAtMs(),
                                // An older controller does not record the end.
                                run.status().state().hasEnded()
                                        ? Math.max(run.endedAtMs(), run.status().acceptedAtMs())
                                        : 0,
                                DutyReport.word(duty),
                                run.status().id(),
                                run.reason(),
                                outcome(run.status()))))
                .toList();
    }

    /** Those of {@code wanted} that {@code known} lacks. A verdict stays the same one when the figures in its reason change. */
    static List<Verdict> missingFrom(List<Verdict> known, List<Verdict> wanted) {
        return wanted.stream()
                .filter(one -> known.stream()
                        .noneMatch(other -> one.brokerId() == other.brokerId()
                                && one.kind() == other.kind()
                                && one.demoted() == other.demoted()))
                .toList();
    }

    private static String outcome(ReassignmentStatus status) {
        long done =
                status.moves().stream().filter(move -> move.step() == Step.DONE).count();
        long cancelled = status.moves().stream()
                .filter(move -> move.step() == Step.CANCELLED)
                .count();
        return done + " of " + status.moves().size() + " moves done"
                + (cancelled == 0 ? "" : ", " + cancelled + " cancelled");
    }

    private static Decision ofVerdict(Entry entry) {
        Verdict verdict = entry.verdict();
        return new Decision(
                entry.atMs(),
                entry.endedAtMs().orElse(0),
                DutyReport.word(verdict.kind()),
                Integer.toString(verdict.brokerId()),
                verdict.reason(),
                verdict.demoted() ? "demoted" : "only advised");
    }
}
