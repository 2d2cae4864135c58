package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.Promises.Durability;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.checker.AnomalyCase;
import io.tidemark.checker.AnomalyKind;
import io.tidemark.checker.CheckOptions;
import io.tidemark.checker.Checker;
import io.tidemark.checker.KindFindings;
import io.tidemark.checker.Standing;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.History;
import io.tidemark.history.Operation;
import io.tidemark.history.Phase;
import io.tidemark.history.SendMode;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holds the history to the run's promises, with the checker of docs/testing/histories.md. Pure. */
final class HistoryCheck {
    /** What cannot be told without a final read. */
    private static final Set<AnomalyKind> UNREAD = EnumSet.of(
            AnomalyKind.UNSEEN,
            AnomalyKind.LOST_WRITE,
            AnomalyKind.ACKED_RECORD_LOST,
            AnomalyKind.READ_RECORD_LOST,
            AnomalyKind.NEVER_SUCCEEDED);

    /** What no loss of a log's tail explains. All other kinds follow once offsets are given out a second time. */
    private static final Set<AnomalyKind> NOT_BY_LOSS = EnumSet.of(
            AnomalyKind.G1A,
            AnomalyKind.UNKNOWN_VALUE,
            AnomalyKind.READ_BEFORE_SEND,
            AnomalyKind.CONSUMER_REWIND,
            AnomalyKind.NEVER_SUCCEEDED,
            AnomalyKind.HISTORY_CUT);

    private final TimedHistory timed;
    private final Durability durability;
    private final List<TopicPartition> partitions;

    HistoryCheck(RunInfo run, TimedHistory timed) {
        this.timed = timed;
        this.durability = run.promises().durability();
        this.partitions = run.workload().partitions();
    }

    List<Finding> findings() {
        History recorded = timed.history();
        History promised = new History(
                recorded.operations().stream().map(this::asPromised).toList(), recorded.notes(), recorded.eventCount());
        CaseText text = new CaseText(timed, partitions);
        boolean mayLose = durability == Durability.MAY_LOSE;
        List<Finding> findings = new ArrayList<>();
        for (KindFindings found : Checker.check(promised, CheckOptions.STRICT).found()) {
            AnomalyKind kind = found.kind();
            List<Example> examples = spread(found.cases()).map(text::example).toList();
            if (timed.isFinished() || !UNREAD.contains(kind)) {
                findings.add(
                        new Finding(kind.label(), kind.meaning(), found.badCount(), found.reportedCount(), examples)
                                .allowedIf(mayLose && !NOT_BY_LOSS.contains(kind)));
            }
        }
        if (timed.isFinished()) {
            findings.add(partlyAcknowledged(promised).allowedIf(mayLose));
        }
        findings.addAll(noted());
        return findings;
    }

    /** What the harness itself noted as wrong. */
    List<Finding> noted() {
        return List.of(
                noted(Recording.STUCK, "the final read could not reach the end of a partition"),
                noted(Recording.CLIENT_ERROR, "a client threw an exception that its interface does not declare"),
                noted(Recording.EXPECTATION_FAILED, "the scenario's expectation was not met"));
    }

    /** A few of the gravest cases, evenly from the first to the last: where a loss ends often tells what caused it. */
    private static Stream<AnomalyCase> spread(List<AnomalyCase> cases) {
        List<AnomalyCase> bad =
                cases.stream().filter(found -> found.standing() == Standing.BAD).toList();
        List<AnomalyCase> gravest = bad.isEmpty() ? cases : bad;
        int count = Math.min(gravest.size(), Finding.MAX_EXAMPLES);
        return IntStream.range(0, count).mapToObj(i -> gravest.get(i * (gravest.size() - 1) / Math.max(1, count - 1)));
    }

    private Operation asPromised(Operation operation) {
        if (durability == Durability.ACKS_LEADER
                && operation.action() instanceof Transfer transfer
                && transfer.mode().acks() == SendMode.Acks.LEADER) {
            Transfer held = transfer.under(
                    new SendMode(SendMode.Acks.ALL, transfer.mode().idempotence()));
            return new Operation(
                    operation.process(), operation.outcome(), operation.invokedAt(), operation.completedAt(), held);
        }
        return operation;
    }

    /** An operation whose records fared differently ends as unknown, so the checker does not miss those that were acknowledged. */
    private Finding partlyAcknowledged(History history) {
        SortedMap<Long, Example> unread = new TreeMap<>();
        for (Operation operation : history.operations()) {
            if (operation.outcome() == Phase.INFO
                    && operation.action() instanceof Transfer transfer
                    && transfer.mode().acks() == SendMode.Acks.ALL) {
                TimedHistory.sends(operation)
                        .filter(send -> send.hasOffset() && !send.hasRecordKey())
                        .forEach(send -> unread.put(
                                send.value(),
                                Example.of(
                                        timed.timeNanos(operation.index()),
                                        partitions.get(send.key()) + ": value " + send.value() + ", offset "
                                                + send.offset())));
            }
        }
        history.operations().stream()
                .flatMap(TimedHistory::reads)
                .forEach(read -> IntStream.range(0, read.size()).forEach(i -> unread.remove(read.value(i))));
        return Finding.of(
                "partly-acked-unseen",
                "no poll returned a record that was acknowledged while others of its operation were not",
                List.copyOf(unread.values()));
    }

    private Finding noted(String name, String meaning) {
        return Finding.of(
                name,
                meaning,
                timed.notes(name)
                        .map(note -> Example.of(note.timeNs(), ((Action.Note) note.action()).value()))
                        .toList());
    }
}
