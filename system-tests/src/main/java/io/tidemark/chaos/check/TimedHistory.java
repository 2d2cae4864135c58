package io.tidemark.chaos.check;

import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.History;
import io.tidemark.history.HistoryBuilder;
import io.tidemark.history.HistoryEvent;
import io.tidemark.history.HistoryFile;
import io.tidemark.history.Operation;
import io.tidemark.history.Phase;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.SendMode;
import io.tidemark.history.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A run's history with the times of its events, which the checker does without. Immutable. */
public final class TimedHistory {
    private final History history;
    private final long[] timesNanos;
    private final List<Write> writes = new ArrayList<>();

    /** An operation that sent records to one partition. */
    public record Write(int key, SendMode.Acks acks, Phase outcome, int records, long beganNanos, long endedNanos) {
        /** Whether a broker said that it has the records. */
        public boolean isAcknowledged() {
            return outcome == Phase.OK && acks != SendMode.Acks.NONE;
        }
    }

    private TimedHistory(History history, long[] timesNanos) {
        this.history = history;
        this.timesNanos = timesNanos;
        for (Operation operation : history.operations()) {
            List<Step.Send> sends = sends(operation).toList();
            if (operation.action() instanceof Transfer transfer && !sends.isEmpty()) {
                writes.add(new Write(
                        sends.getFirst().key(),
                        transfer.mode().acks(),
                        operation.outcome(),
                        sends.size(),
                        timeNanos(operation.invokedAt()),
                        timeNanos(operation.index())));
            }
        }
    }

    /** Reads the folder's history; throws as {@link RunFolder} does. */
    public static TimedHistory read(RunFolder folder) {
        HistoryBuilder builder = new HistoryBuilder();
        List<Long> times = new ArrayList<>();
        try {
            HistoryFile.read(folder.history(), event -> {
                        if (event.index() != times.size()) {
                            return Optional.of("event " + times.size() + " is missing");
                        }
                        times.add(event.timeNs());
                        return builder.add(event);
                    })
                    .filter(flaw -> !isTornEnd(folder, flaw))
                    .ifPresent(flaw -> {
                        throw new IllegalArgumentException(folder.history() + ", " + flaw);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + folder.history(), e);
        }
        return new TimedHistory(
                builder.build(), times.stream().mapToLong(Long::longValue).toArray());
    }

    /** A harness that was interrupted leaves half a line, and no EDN form. */
    private static boolean isTornEnd(RunFolder folder, HistoryFile.Unreadable flaw) {
        try (Stream<String> lines = Files.lines(folder.history(), StandardCharsets.ISO_8859_1)) {
            return !Files.exists(folder.ednHistory()) && lines.count() == flaw.line();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + folder.history(), e);
        }
    }

    /** All sends, in the order of their ends. */
    public List<Write> writes() {
        return Collections.unmodifiableList(writes);
    }

    /** The time of the last event. */
    public long endNanos() {
        return timesNanos.length == 0 ? 0 : timesNanos[timesNanos.length - 1];
    }

    /** The time of the final heal; empty if the run did not get that far. */
    public OptionalLong healedNanos() {
        return notes(Recording.HEALED).mapToLong(HistoryEvent::timeNs).max();
    }

    /** Whether the final read came to an end, good or bad. */
    boolean isFinished() {
        return Stream.of(Recording.DRAINED, Recording.STUCK)
                .flatMap(this::notes)
                .findAny()
                .isPresent();
    }

    History history() {
        return history;
    }

    long timeNanos(long index) {
        return timesNanos[(int) index];
    }

    Stream<HistoryEvent> notes(String name) {
        return history.notes().stream().filter(note -> note.action().f().equals(name));
    }

    static Stream<Step.Send> sends(Operation operation) {
        return steps(operation, Step.Send.class);
    }

    static Stream<ReadRecords> reads(Operation operation) {
        return steps(operation, Step.Poll.class).flatMap(poll -> poll.records().stream());
    }

    private static <T> Stream<T> steps(Operation operation, Class<T> type) {
        return operation.action() instanceof Transfer transfer
                ? transfer.steps().stream().filter(type::isInstance).map(type::cast)
                : Stream.empty();
    }
}
