package io.tidemark.replication.internal;

import io.tidemark.core.log.Log;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The timers, threads and queues of all log directories. Reads and appends run on the calling network loop while they are fast, because a
 * hand-off costs as much as a small request. Otherwise they go to threads of their directory. Thread-safe.
 */
public final class DiskIo {
    /** The start of the names of the loops that a directory opens when it needs them. */
    public static final String SLOW_LOOPS = "slow-disk-";

    /** How often to call {@link #sampleEnds}. */
    public static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(1);

    /**
     * A read that begins farther than this from the log's end is a cold one. 64 MiB is more than any follower or consumer that keeps up is
     * behind, and so little that 100 partitions which are read at their ends need 6 GiB of cache at the very most.
     */
    public static final long COLD_BYTES = 64L << 20;

    /** The start of the names of the loops for consumers' cold reads. */
    public static final String COLD_LOOPS = "cold-reads-";

    /**
     * Fetches that run or wait in one pool. So many, because an append can wake all consumers at once, and after a restart all are cold. A
     * fetch holds records only while it runs.
     */
    public static final int MAX_READS = 16_384;

    private static final int MIN_THREADS = 2;

    private final Map<Path, Directory> directories;
    private final Directory first;
    private final AppendBudget budget;
    private final WriteAges ages = new WriteAges();

    /** One log directory. Cold reads have a timer of their own: a healthy disk takes milliseconds for them. */
    public record Directory(ReadPath reads, ReadPath coldReads, AppendQueue appends, Transfers transfers) {}

    private DiskIo(Map<Path, Directory> directories, Directory first, AppendBudget budget) {
        this.directories = directories;
        this.first = first;
        this.budget = budget;
    }

    /**
     * @param clock monotonic, in nanoseconds
     * @param threads for each kind of operation, divided among the directories
     * @param maxAppendBytes the heap for copies of appends that wait
     */
    public static DiskIo of(List<Path> paths, EventLoops loops, LongSupplier clock, int threads, long maxAppendBytes) {
        int each = Math.max(MIN_THREADS, threads / paths.size());
        AppendBudget budget = new AppendBudget(maxAppendBytes, paths.size());
        Map<Path, Directory> directories = new LinkedHashMap<>();
        for (Path path : paths) {
            int index = directories.size();
            String prefix = SLOW_LOOPS + index;
            IoThreads cold = IoThreads.opened(i -> loops.open(COLD_LOOPS + (index * each + i)), each, MAX_READS);
            IoThreads consumers = new IoThreads(i -> loops.open(prefix + "-consumers-" + i), each, MAX_READS);
            IoThreads followers = new IoThreads(i -> loops.open(prefix + "-followers-" + i), each, MAX_READS);
            IoThreads appends = new IoThreads(i -> loops.open(prefix + "-appends-" + i), each, 0);
            directories.put(
                    path,
                    new Directory(
                            new ReadPath(false, new DiskTimer(clock), consumers, followers),
                            new ReadPath(true, new DiskTimer(clock), cold, followers),
                            new AppendQueue(new DiskTimer(clock), appends, budget.newShare()),
                            new Transfers(new DiskTimer(clock))));
        }
        return new DiskIo(directories, directories.values().iterator().next(), budget);
    }

    /** Takes all directories for one, whose reads share one pool, and whose appends always run in the caller. */
    public static DiskIo sharing(IoThreads readers, Clock clock) {
        AppendBudget none = new AppendBudget(0, 1);
        Directory all = new Directory(
                new ReadPath(false, new DiskTimer(clock::monotonicNs), readers, readers),
                new ReadPath(true, new DiskTimer(clock::monotonicNs), readers, readers),
                new AppendQueue(new DiskTimer(clock::monotonicNs), readers, none.newShare()),
                new Transfers(new DiskTimer(clock::monotonicNs)));
        return new DiskIo(new LinkedHashMap<>(), all, none);
    }

    /** For a handler that only appends, and always in the caller. */
    public static DiskIo withoutThreads(Clock clock) {
        return sharing(new IoThreads(List.<EventLoops.Loop>of()::get, 0, 0), clock);
    }

    public Directory of(Path directory) {
        return directories.size() <= 1 ? first : directories.getOrDefault(directory, first);
    }

    public AppendQueue appendsTo(Log log) {
        return of(log.logDirectory()).appends();
    }

    /** Null if the log has nothing to read at that offset. Decides from memory alone. */
    public @Nullable ReadPath readAt(Log log, long offset) {
        if (offset >= log.end().offset()) {
            return null;
        }
        Directory directory = of(log.logDirectory());
        boolean isCold = log.bytesBehindEnd(offset) > COLD_BYTES || ages.isOld(log, offset);
        return isCold ? directory.coldReads() : directory.reads();
    }

    /** Reads of what the logs held at the previous call are cold from now on; at the first call, of all that they hold. */
    public void sampleEnds(List<Log> logs) {
        ages.sample(logs);
    }

    public AppendBudget appendBudget() {
        return budget;
    }
}
