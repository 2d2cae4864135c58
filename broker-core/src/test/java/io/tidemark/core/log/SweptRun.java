package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.runtime.KafkaStorageException;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** One run of a test for {@link EveryTestSweep}: the logs of all rigs that it makes, and all {@link #files}, meet one plan of faults. One at a time. */
public final class SweptRun {
    private static volatile SweptRun current;

    private final FaultPlan plan;
    private final Thread thread = Thread.currentThread();
    private final Map<SimDisk, LogConfig> disks = new ConcurrentHashMap<>();
    private final Set<List<? extends Throwable>> watched = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<List<String>, Long> firstCalls = new ConcurrentHashMap<>();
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
        plan.add(FaultRule.failingAny().slowing(Duration.ofNanos(1)));
        return new SweptRun(plan, test);
    }

    static SweptRun failing(long call, Executable test) {
        return new SweptRun(FaultPlan.failCall(call), test);
    }

    /** Loads a rig's logs: from its own files, unless a sweep runs. */
    static LogDirectories load(LogRig rig, Function<Files, LogDirectories> loading) {
        SweptRun run = current;
        if (run == null) {
            return loading.apply(rig.io);
        }
        run.disks.put(rig.disk, rig.config);
        watch(rig.failures);
        try {
            return loading.apply(new FaultFiles(rig.io, run.plan, delay -> run.onCall()));
        } catch (KafkaStorageException e) {
            run.hasRefusedStart = true;
            throw e;
        }
    }

    /** What a test without a rig gives to the code under test: the disk itself, unless a sweep runs. */
    public static Files files(Files disk) {
        SweptRun run = current;
        return run == null ? disk : new FaultFiles(disk, run.plan, delay -> run.onCall());
    }

    /** Names a list to which work in the background reports its failures. */
    static void watch(List<? extends Throwable> failures) {
        SweptRun run = current;
        if (run != null) {
            run.watched.add(failures);
        }
    }

    private void onCall() {
        hasOtherThreads |= Thread.currentThread() != thread;
        if (!hasOtherThreads) {
            List<String> place = StackWalker.getInstance()
                    .walk(frames -> frames.takeWhile(
                                    frame -> !frame.getClassName().startsWith("org.junit"))
                            .filter(frame -> frame.getClassName().startsWith("io.tidemark"))
                            .map(frame -> frame.getClassName() + frame.getLineNumber())
                            .toList());
            firstCalls.putIfAbsent(place, plan.calls());
        }
    }

    /** The number of each operation that is the first with its stack: a loop's later turns are left out. */
    SortedSet<Long> calls() {
        return new TreeSet<>(firstCalls.values());
    }

    /** The scrubber passes over what it cannot read (decision 0007). */
    boolean isOfScrubber(long call) {
        return firstCalls.entrySet().stream()
                .filter(first -> first.getValue() == call)
                .flatMap(first -> first.getKey().stream())
                .anyMatch(frame -> frame.startsWith(LogScrub.class.getName()));
    }

    boolean hasOtherThreads() {
        return hasOtherThreads;
    }

    boolean hasRefusedStart() {
        return hasRefusedStart;
    }

    /** The operation that failed, as {@code operation path}. */
    Optional<String> hit() {
        return plan.hits().stream().findFirst();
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
        try {
            disks.forEach((disk, config) -> {
                disk.limitCapacity(Long.MAX_VALUE);
                disk.processCrash();
                new LogRig(config, disk).directories.closeCleanly();
            });
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
    }
}
