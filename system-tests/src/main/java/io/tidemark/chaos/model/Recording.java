package io.tidemark.chaos.model;

import io.tidemark.history.HistoryEvent;
import io.tidemark.history.HistoryFile;
import io.tidemark.history.HistoryFormat;
import io.tidemark.history.HistoryRecorder;
import io.tidemark.history.HistoryWriter;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes a run's folder while the run lasts, all on one clock. Thread-safe; throws {@link UncheckedIOException}. */
public final class Recording implements AutoCloseable {
    /** The history's note that all faults are undone and no more will come. */
    public static final String HEALED = "healed";

    /** The history's note that the final read reached the end of every partition. */
    public static final String DRAINED = "drained";

    /** The history's note that the final read could not reach the end of the partitions that it names. */
    public static final String STUCK = "drain-stuck";

    /** The history's note of an exception that no client should throw. */
    public static final String CLIENT_ERROR = "client-error";

    /** The history's note that a scenario did not see what it expects. */
    public static final String EXPECTATION_FAILED = "expectation-failed";

    /** The history's note that a fault of a script found nothing to strike. */
    public static final String LEFT_OUT = "left-out";

    /** The history's note that the members of all groups have left. Only the final read follows it. */
    public static final String GROUPS_CLOSED = "groups-closed";

    /** Before the name of a group, the history's note that a fault struck its coordinator. */
    public static final String COORDINATOR_FAULT = "fault-at-coordinator-of-";

    /** Before the name of a nemesis, the history's note that its fault is over. */
    public static final String STOP = "stop-";

    /** Begins the line of a log, and of an output, at which a process begins; the time of its start follows. */
    public static final String PROCESS_START = "tidemark-chaos starts a process at ";

    /** A safety net: the workload paces itself to stay well below. */
    private static final long MAX_EVENTS = 5_000_000;

    private final RunFolder folder;
    private final RunInfo info;
    private final Clock clock;
    private final HistoryWriter writer;
    private final HistoryRecorder history;
    private final long startNanos;
    private final AtomicInteger strikes = new AtomicInteger();
    private boolean closed;

    private Recording(RunFolder folder, RunInfo info, Clock clock) throws IOException {
        this.folder = folder;
        this.info = info;
        this.clock = clock;
        this.writer = HistoryWriter.create(folder.history(), HistoryFormat.jsonLines());
        this.history = new HistoryRecorder(clock, this::write, MAX_EVENTS);
        this.startNanos = clock.monotonicNs();
    }

    /** Creates the folder's files; the run's time begins now. */
    public static Recording begin(RunFolder folder, RunInfo info, Clock clock) {
        try {
            Files.createDirectories(folder.logs());
            RunFolder.write(folder.root().resolve(RunFolder.RUN), info);
            for (String name : List.of(RunFolder.FAULTS, RunFolder.EXITS, RunFolder.SAMPLES)) {
                Files.writeString(folder.root().resolve(name), "");
            }
            return new Recording(folder, info, clock);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + folder.root(), e);
        }
    }

    /** What the run set out to do. */
    public RunInfo info() {
        return info;
    }

    /** How a client of that account logs in. */
    public Login login(Account account) {
        return Login.of(account, folder, info);
    }

    /** Where clients record their operations. */
    public HistoryRecorder history() {
        return history;
    }

    /** Where the run is recorded. */
    public RunFolder folder() {
        return folder;
    }

    /** Where the harness records what it does to a group. */
    public GroupJournal groupJournal(String group) {
        return new GroupJournal(folder.groupJournal(group), group, clock, startNanos);
    }

    /** The time since the run began. */
    public long nowNanos() {
        return clock.monotonicNs() - startNanos;
    }

    /** Notes in the history that a fault begins. */
    public void struck(String nemesis, List<Host> hosts) {
        history.note("start-" + nemesis, hosts.stream().map(Host::toString).toList());
        strikes.incrementAndGet();
    }

    /** How many faults have begun. */
    public int strikes() {
        return strikes.get();
    }

    /** Records a fault that is over. */
    public void undone(FaultSpan fault) {
        history.note(
                STOP + fault.nemesis(),
                fault.hosts().stream().map(Host::toString).toList());
        append(RunFolder.FAULTS, fault);
    }

    /**
     * Marks where the next process of a host that is down begins to write. Its own first line would not do: it may be killed before
     * that, and its clock is not the history's.
     */
    public void starting(Host host) {
        // A kill may have torn the last line.
        String mark = "\n" + PROCESS_START + nowNanos() + "\n";
        for (Path file : List.of(folder.log(host), folder.output(host))) {
            try {
                Files.writeString(file, mark, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write " + file, e);
            }
        }
    }

    /** Records the end of a process. */
    public void exited(ProcessExit exit) {
        append(RunFolder.EXITS, exit);
    }

    /** Records what a broker said. */
    public void sampled(Sample sample) {
        append(RunFolder.SAMPLES, sample);
    }

    /** Records what {@code cluster health} said. */
    public void judged(HealthVerdict verdict) {
        append(RunFolder.HEALTH, verdict);
    }

    /** Records what a transactional client did or saw. */
    public void transactional(TxnEvent event) {
        append(RunFolder.TRANSACTIONS, event);
    }

    /** Records an event of a transactional client that has no offset and no records. */
    public void transactional(String client, TxnEvent.TxnType type, String detail) {
        transactional(new TxnEvent(nowNanos(), client, type, GroupEvent.NONE, List.of(), detail));
    }

    /** Records what a client of another library did or saw. */
    public void otherClient(ClientEvent event) {
        append(RunFolder.OTHER_CLIENTS, event);
    }

    /** Records what was seen of tiered storage. */
    public void tiered(TierEvent event) {
        append(RunFolder.TIER, event);
    }

    /** Records a call of an outsider. */
    public void attempted(Attempt attempt) {
        append(RunFolder.ATTEMPTS, attempt);
    }

    /** Fails the run because a scenario did not see what it expects. */
    public void expectationFailed(String what) {
        history.note(EXPECTATION_FAILED, List.of(what));
    }

    /** Notes that all faults are undone for good; the recovery time counts from here. */
    public void healed() {
        history.note(HEALED, List.of());
    }

    /** Ends the history, which drops later events, and writes its EDN form. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            writer.close();
            HistoryFile.convert(folder.history(), folder.ednHistory(), HistoryFormat.edn())
                    .ifPresent(flaw -> {
                        throw new IllegalStateException(folder.history() + ", " + flaw);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history to " + folder.root(), e);
        }
    }

    private synchronized void write(HistoryEvent event) {
        if (!closed) {
            writer.accept(event);
        }
    }

    private synchronized void append(String name, Object value) {
        Path file = folder.root().resolve(name);
        try {
            Files.writeString(
                    file, RunFolder.JSON.toJson(value) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
