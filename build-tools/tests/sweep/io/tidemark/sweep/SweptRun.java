package io.tidemark.sweep;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/**
 * One run of a test for {@link EveryTestSweep}: all logs that it {@linkplain #load loads}, and all its {@link #files}, meet one plan of
 * faults. One at a time. Outside a sweep both hand through what they are given.
 */
public final class SweptRun {
    private static final FaultRule NOTICING = FaultRule.failingAny().slowing(Duration.ofNanos(1));

    private static volatile SweptRun current;

    private final FaultPlan plan;
    private final Thread thread = Thread.currentThread();
    private final Map<Files, LogDirectories.Settings> disks = new IdentityHashMap<>();
    private final List<LogDirectories> onRealDisk = new ArrayList<>();
    private final Set<List<? extends Throwable>> watched = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Place, Long> firstCalls = new LinkedHashMap<>();
    private List<Log> logsAtLastCall = List.of();
    private volatile boolean hasOtherThreads;
    private boolean hasRefusedStart;
    private Throwable thrown;

    private SweptRun(FaultPlan plan, Executable test) {
        this.plan = plan;
        current = this;
        try {
            test.execute();
        } catch (Throwable e) {
            thrown = e;
        } finally {
            current = null;
        }
    }

    /** Without a fault; learns which operations there are. */
    static SweptRun survey(Executable test) {
        FaultPlan plan = new FaultPlan();
        plan.add(NOTICING);
        return new SweptRun(plan, test);
    }

    static SweptRun failing(long call, Executable test) {
        FaultPlan plan = FaultPlan.failCall(call);
        plan.add(NOTICING.after(call - 1).times(1));
        return new SweptRun(plan, test);
    }

    /** Loads the logs of a disk, on the caller's thread. */
    public static LogDirectories load(Files disk, Scheduler scheduler, LogDirectories.Settings settings) {
        return load(disk, disk, scheduler, settings);
    }

    /**
     * As {@link #load(Files, Scheduler, LogDirectories.Settings)}.
     *
     * @param io decorates {@code disk}
     */
    public static LogDirectories load(Files disk, Files io, Scheduler scheduler, LogDirectories.Settings settings) {
        return load(
                disk,
                io,
                settings,
                files -> LogDirectories.load(files, scheduler, settings, Runnable::run, LoadProgress.SILENT));
    }

    /** As {@link #load(Files, Scheduler, LogDirectories.Settings)}, in a world whose files decorate {@code disk}. */
    public static LogDirectories load(Files disk, LogDirectories.World world, LogDirectories.Settings settings) {
        return load(
                disk,
                world.io(),
                settings,
                files -> LogDirectories.load(
                        new LogDirectories.World(
                                files,
                                world.scheduler(),
                                world.randomness(),
                                world.flushers(),
                                world.creating(),
                                world.bootId()),
                        settings,
                        Runnable::run,
                        LoadProgress.SILENT));
    }

    /**
     * Has {@code loading} load the logs of a disk, from the files that it is given.
     *
     * @param io decorates {@code disk}
     */
    public static LogDirectories load(
            Files disk, Files io, LogDirectories.Settings settings, Function<Files, LogDirectories> loading) {
        SweptRun run = current;
        if (run == null) {
            return loading.apply(io);
        }
        run.disks.put(disk, settings);
        AtomicReference<LogDirectories> loaded = new AtomicReference<>();
        Supplier<List<Log>> logs =
                () -> loaded.get() == null ? List.of() : loaded.get().logs();
        try {
            loaded.set(loading.apply(new FaultFiles(io, run.plan, delay -> run.onCall(logs))));
        } catch (KafkaStorageException e) {
            run.hasRefusedStart = true;
            throw e;
        }
        if (!(disk instanceof SimDisk)) {
            run.onRealDisk.add(loaded.get());
        }
        return loaded.get();
    }

    /** What a test gives to code that keeps files but no log. */
    public static Files files(Files disk) {
        SweptRun run = current;
        return run == null ? disk : new FaultFiles(disk, run.plan, delay -> run.onCall(List::of));
    }

    /** Names a list to which work in the background reports its failures; answers it. */
    public static <T extends Throwable> List<T> watch(List<T> failures) {
        SweptRun run = current;
        if (run != null) {
            run.watched.add(failures);
        }
        return failures;
    }

    private void onCall(Supplier<List<Log>> logs) {
        hasOtherThreads |= Thread.currentThread() != thread;
        if (!hasOtherThreads && firstCalls.putIfAbsent(Place.here(), plan.calls()) == null) {
            logsAtLastCall = logs.get();
        }
    }

    /** The number of each operation that is the first of its place: a loop's later turns are left out. */
    Map<Place, Long> calls() {
        return firstCalls;
    }

    boolean hasOtherThreads() {
        return hasOtherThreads;
    }

    boolean hasRefusedStart() {
        return hasRefusedStart;
    }

    boolean hasHit() {
        return !plan.hits().isEmpty();
    }

    /** The operation that failed, as {@code operation path}. */
    String hit() {
        return plan.hits().get(0);
    }

    /** The log in service whose file that was. */
    Optional<Log> logOfHit() {
        Path file = Path.of(hit().substring(hit().indexOf(' ') + 1));
        return logsAtLastCall.stream()
                .filter(log -> file.startsWith(
                        log.logDirectory().resolve(log.partition().toString())))
                .findFirst();
    }

    /** Whether the log refuses a change for a storage failure. */
    static boolean isFenced(Log log) {
        try {
            log.becomeFollower(Integer.MAX_VALUE);
            return false;
        } catch (KafkaStorageException e) {
            return true;
        } catch (LogClosedException e) {
            return false;
        }
    }

    /** What the test ended with. */
    Optional<Throwable> thrown() {
        return Optional.ofNullable(thrown);
    }

    /** Whether one reached the test, an assertion of it that expected something else, or a handler in the background. */
    boolean metStorageFailure() {
        return Stream.<Throwable>concat(thrown().stream(), watched.stream().flatMap(List::stream))
                .flatMap(failure -> Stream.iterate(failure, Objects::nonNull, Throwable::getCause))
                .anyMatch(failure -> failure instanceof KafkaStorageException
                        || failure.toString().contains("storage failure: "));
    }

    /** Whether the failure came out as it was thrown: so parts below a log report it, and the log makes a storage failure of it. */
    boolean metFailureOfPart() {
        return disks.isEmpty()
                && Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .anyMatch(failure -> failure.toString().contains("injected fault: "));
    }

    /** Kills the process and starts on each disk, now healthy; answers why that fails. */
    Optional<RuntimeException> reopen() {
        plan.clear();
        try {
            onRealDisk.forEach(LogDirectories::closeAtOnce);
            disks.forEach((disk, settings) -> {
                if (disk instanceof SimDisk simulated) {
                    simulated.limitCapacity(Long.MAX_VALUE);
                    simulated.processCrash();
                }
                load(disk, new ManualScheduler(new ManualClock()), settings).closeCleanly();
            });
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
    }
}
