package io.tidemark.core.log;

import io.tidemark.core.checkpoint.BootId;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.OutOfDescriptorsException;
import io.tidemark.core.log.cleaner.CleanerTarget;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.core.log.segment.ResourceCache;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log manager: loads, creates, deletes and closes the logs of one broker in the directories of {@code log.dirs}, and
 * checkpoints how far they are durable.
 *
 * <p>Thread-safe; look-ups take no lock. Opening, deleting and closing exclude each other and may wait for the disk. Every failure
 * of a disk is a {@link KafkaStorageException}; a log too many is a {@link TooManyLogsException}.
 */
public final class LogDirectories implements LogRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);

    private final Files io;
    private final Scheduler scheduler;
    private final Randomness randomness;
    private final Settings settings;
    private final LogFlushers flushers;
    private final Executor creating;
    private final AtomicInteger waitingEpochWrites = new AtomicInteger();
    private final ResourceCache descriptors;
    private final ResourceCache mappings;
    private final LogLimits limits;

    /** With a limit of open transactions of their own: a transaction that has written its records must be able to add its offsets. */
    private final LogLimits internalLimits;

    private final List<LogDirectory> directories;
    private final ConcurrentSkipListMap<TopicPartition, SegmentedLog> logs = new ConcurrentSkipListMap<>();

    /** Logs in each directory, in their order; kept up to date so that creating a log does not walk over all others. */
    private final Map<LogDirectory, Integer> logCounts = new LinkedHashMap<>();

    private final SetAsideLogs setAside;
    private final Cancellable recording;
    private ToIntFunction<Path> fullness = directory -> 0;
    private boolean closed;

    /**
     * How the directories are used.
     *
     * @param paths the directories, in the order of {@code log.dirs}; at least one
     * @param defaults settings of a log until {@link #open} gives it its own
     * @param recordingPeriod between two records of recovery points ({@code log.flush.offset.checkpoint.interval.ms})
     * @param maxIdleFiles log files that stay open beside the active segments', over all logs
     * @param maxMappings index files that stay mapped, over all logs
     * @param rules that are kept: all of them in a broker
     * @param maxActiveFiles active segments whose file stays open; the others open theirs for each write
     * @param maxLogs no log is created beyond so many; those that exist are all loaded
     * @param heapBytes of the broker, from which the {@link LogLimits} follow
     */
    public record Settings(
            List<Path> paths,
            LogConfig defaults,
            Duration recordingPeriod,
            int maxIdleFiles,
            int maxMappings,
            SafetyRules rules,
            int maxActiveFiles,
            int maxLogs,
            long heapBytes) {
        private static final Duration DEFAULT_RECORDING_PERIOD = Duration.ofSeconds(60);
        private static final int DEFAULT_MAX_IDLE_FILES = 1_000;
        private static final int DEFAULT_MAX_MAPPINGS = 4_000;

        /** Copies the list. */
        public Settings {
            paths = List.copyOf(paths);
            if (paths.isEmpty()) {
                throw new IllegalArgumentException("at least one log directory is needed");
            }
        }

        /** With any number of logs, and the default heap. */
        public Settings(
                List<Path> paths,
                LogConfig defaults,
                Duration recordingPeriod,
                int maxIdleFiles,
                int maxMappings,
                SafetyRules rules) {
            this(
                    paths,
                    defaults,
                    recordingPeriod,
                    maxIdleFiles,
                    maxMappings,
                    rules,
                    Integer.MAX_VALUE,
                    Integer.MAX_VALUE,
                    LogLimits.DEFAULT_HEAP_BYTES);
        }

        /** With every safety rule. */
        public Settings(
                List<Path> paths, LogConfig defaults, Duration recordingPeriod, int maxIdleFiles, int maxMappings) {
            this(paths, defaults, recordingPeriod, maxIdleFiles, maxMappings, SafetyRules.ALL);
        }

        /** The same under other rules. */
        public Settings withRules(SafetyRules kept) {
            return new Settings(
                    paths,
                    defaults,
                    recordingPeriod,
                    maxIdleFiles,
                    maxMappings,
                    kept,
                    maxActiveFiles,
                    maxLogs,
                    heapBytes);
        }

        /** The same for another heap. */
        public Settings withHeap(long bytes) {
            return new Settings(
                    paths, defaults, recordingPeriod, maxIdleFiles, maxMappings, rules, maxActiveFiles, maxLogs, bytes);
        }

        /** Everything but the directories as operators expect it. */
        public static Settings of(List<Path> paths, LogConfig defaults) {
            return of(paths, defaults, DEFAULT_RECORDING_PERIOD);
        }

        /** The same with another recording period. */
        public static Settings of(List<Path> paths, LogConfig defaults, Duration recordingPeriod) {
            return new Settings(paths, defaults, recordingPeriod, DEFAULT_MAX_IDLE_FILES, DEFAULT_MAX_MAPPINGS);
        }
    }

    /**
     * What the directories live on.
     *
     * @param randomness the jitter of segments
     * @param flushers of the same directories; closed by their owner, before these
     * @param creating makes new logs; several at a time share their waits for the disk
     * @param bootId where there is one, a start notices what logs have lost since a kill on the same boot
     */
    public record World(
            Files io,
            Scheduler scheduler,
            Randomness randomness,
            LogFlushers flushers,
            Executor creating,
            BootId bootId) {
        /** New logs are made one by one, on the caller's thread; there is no boot id. */
        public World(Files io, Scheduler scheduler, Randomness randomness, LogFlushers flushers) {
            this(io, scheduler, randomness, flushers, Runnable::run, Optional::empty);
        }
    }

    /**
     * {@link #load(World, Settings, Executor, LoadProgress)} for logs whose segments have no jitter, without threads for background
     * forces: the scheduler does those that the logs' settings ask for.
     */
    public static LogDirectories load(
            Files io, Scheduler scheduler, Settings settings, Executor loading, LoadProgress progress) {
        LogFlushers flushers = LogFlushers.onScheduler(settings.paths(), scheduler);
        return load(new World(io, scheduler, new NoJitter(), flushers), settings, loading, progress);
    }

    /**
     * Takes the directories and loads every log in them; returns when all are loaded. If a disk fails on the way the
     * directories prove nothing any more about what they held: their {@code broker-epoch} files go.
     *
     * @param loading runs the loading of logs, as many at a time as it likes; {@code Runnable::run} does it one by one
     * @throws KafkaStorageException if a directory is in use by somebody else, or any log cannot be loaded
     */
    public static LogDirectories load(World world, Settings settings, Executor loading, LoadProgress progress) {
        LogDirectories registry = new LogDirectories(world, settings);
        try {
            world.bootId()
                    .current()
                    .ifPresent(boot -> registry.directories.forEach(directory -> directory.witnessEnds(boot)));
            registry.loadAll(loading, progress);
            return registry;
        } catch (RuntimeException e) {
            if (!OutOfDescriptorsException.isCauseOf(e)) {
                registry.directories.forEach(LogDirectory::provesNothing);
            }
            registry.closeAtOnce();
            throw e;
        }
    }

    private static final class NoJitter implements Randomness {
        @Override
        public int nextInt(int boundExclusive) {
            return 0;
        }

        @Override
        public long nextLong() {
            return 0;
        }
    }

    private LogDirectories(World world, Settings settings) {
        this.io = world.io();
        this.scheduler = world.scheduler();
        this.randomness = world.randomness();
        this.flushers = world.flushers();
        this.creating = world.creating();
        this.settings = settings;
        this.directories = takeAll(io, settings.paths());
        this.descriptors = new ResourceCache(settings.maxIdleFiles(), settings.maxActiveFiles());
        this.setAside = new SetAsideLogs(
                io, descriptors, scheduler, settings.defaults().retention().deleteDelay());
        this.mappings = new ResourceCache(settings.maxMappings());
        this.limits = LogLimits.forHeap(settings.heapBytes());
        this.internalLimits = new LogLimits(limits.producers(), limits.segments(), limits.indexEntries());
        this.recording = scheduler.scheduleEvery(settings.recordingPeriod(), this::recordAll);
    }

    @Override
    public Optional<Log> find(TopicPartition partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    @Override
    public List<Log> logs() {
        return List.copyOf(logs.values());
    }

    /** What these logs share, and how much of it is used. */
    public LogLimits limits() {
        return limits;
    }

    /**
     * From now on a new log goes to a directory of the lowest rank, and among those to the one with the fewest logs.
     * A directory whose rank is above 0 frees its deleted files without pacing.
     *
     * @param rank of a directory, higher for one that is shorter of space; must not block
     */
    public synchronized void placeBy(ToIntFunction<Path> rank) {
        fullness = rank;
        directories.forEach(each -> each.unlinking().hurryWhile(() -> rank.applyAsInt(each.path()) > 0));
    }

    /** All loaded logs as the cleaner sees them, ordered by partition. */
    public List<CleanerTarget> cleanerTargets() {
        return logs.values().stream()
                .map(log -> new CleanerTarget(log.cleaning(), directoryOf(log).cleanerCheckpoint()))
                .toList();
    }

    @Override
    public List<Path> directories() {
        return settings.paths();
    }

    @Override
    public synchronized Log open(TopicPartition partition, TopicId topicId, LogConfig config) {
        requireOpen();
        SegmentedLog existing = logs.get(partition);
        if (existing != null && existing.topicId().equals(topicId)) {
            existing.reconfigure(config);
            return existing;
        }
        if (existing != null) {
            setAside(
                    existing,
                    PartitionDirectoryName.stray(partition, existing.topicId().toString()));
        }
        createAll(List.of(partition), topicId, config);
        return find(partition).orElseThrow();
    }

    @Override
    public synchronized void createAll(List<TopicPartition> partitions, TopicId topicId, LogConfig config) {
        requireOpen();
        int room = Math.max(
                0,
                settings.maxLogs()
                        - logCounts.values().stream()
                                .mapToInt(Integer::intValue)
                                .sum());
        if (partitions.size() > room) {
            throw new TooManyLogsException(partitions.get(room), settings.maxLogs());
        }
        Map<LogDirectory, Integer> counts = new LinkedHashMap<>(logCounts);
        Comparator<Map.Entry<LogDirectory, Integer>> better = Comparator.<Map.Entry<LogDirectory, Integer>>comparingInt(
                        each -> fullness.applyAsInt(each.getKey().path()))
                .thenComparing(Map.Entry.comparingByValue());
        List<FoundLog> placed = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            LogDirectory emptiest = Collections.min(counts.entrySet(), better).getKey();
            counts.merge(emptiest, 1, Integer::sum);
            placed.add(new FoundLog(
                    emptiest,
                    partition,
                    topicId,
                    emptiest.path().resolve(partition.toString()),
                    0,
                    0,
                    DeletedBound.UNKNOWN,
                    LogRestart.NONE));
        }
        Queue<SegmentedLog> created = new ConcurrentLinkedQueue<>();
        try {
            new ParallelLoad(creating, LoadProgress.SILENT).run(placed, each -> {
                Path path = each.directory().create(each.partition(), topicId);
                LogContext context = context(each.directory(), each.partition(), topicId, path, config);
                created.add(new LogLoader(context, LogLoader.Start.NEW, each).load());
            });
            created.stream().map(this::directoryOf).distinct().forEach(LogDirectory::force);
        } catch (RuntimeException e) {
            created.forEach(SegmentedLog::closeAtOnce);
            throw e;
        }
        created.forEach(log -> logs.put(log.partition(), log));
        logCounts.putAll(counts);
    }

    @Override
    public synchronized boolean delete(TopicPartition partition, TopicId topicId) {
        Optional<Log> log = find(partition).filter(found -> found.topicId().equals(topicId));
        deleteAll(log.stream().toList());
        return log.isPresent();
    }

    @Override
    public synchronized void deleteAll(List<Log> doomed) {
        requireOpen();
        List<TopicPartition> gone = new ArrayList<>();
        for (Log log : doomed) {
            if (remove(log.partition(), log.topicId())) {
                gone.add(log.partition());
            }
        }
        // Entries that a crash leaves behind do no harm: they are dropped before a log of that name is created.
        directories.forEach(directory -> directory.forget(gone));
    }

    private boolean remove(TopicPartition partition, TopicId topicId) {
        SegmentedLog log = logs.get(partition);
        if (log == null || !log.topicId().equals(topicId)) {
            return false;
        }
        long sizeBytes = log.sizeBytes();
        directoryOf(log).deletingBytes().addAndGet(sizeBytes);
        drop(log);
        Duration delay = log.config().retention().deleteDelay();
        log.closeAtOnce();
        log.forgetEnd();
        LogDirectory directory = directoryOf(log);
        Path renamed = directory.rename(partition.toString(), PartitionDirectoryName.deleted(partition, topicId));
        directory.doomed(renamed, partition, descriptors).deleteAfter(delay, sizeBytes, scheduler);
        return true;
    }

    @Override
    public long deletingBytes(Path directory) {
        return directories.stream()
                .filter(each -> each.path().equals(directory))
                .mapToLong(each -> each.deletingBytes().get())
                .sum();
    }

    @Override
    public List<StrayReplica> setAsideLogs() {
        return setAside.describe();
    }

    @Override
    public int setAsideCount() {
        return setAside.count();
    }

    @Override
    public synchronized void deleteSetAside(BiPredicate<TopicId, Path> doomed) {
        requireOpen();
        setAside.delete(doomed);
    }

    @Override
    public boolean canRestore(TopicPartition partition, TopicId topicId) {
        return find(partition).filter(log -> log.topicId().equals(topicId)).isEmpty()
                && setAside.restorable(partition, topicId).isPresent();
    }

    @Override
    public synchronized Log restore(TopicPartition partition, TopicId topicId, LogConfig config) {
        requireOpen();
        if (canRestore(partition, topicId)) {
            SetAsideLog longest = setAside.restorable(partition, topicId).orElseThrow();
            SegmentedLog namesake = logs.get(partition);
            if (namesake != null) {
                setAside(
                        namesake,
                        PartitionDirectoryName.stray(
                                partition, namesake.topicId().toString()));
            }
            FoundLog found = setAside.restore(longest, partition, topicId);
            // It was closed durably, so only its last segment is checked.
            LogLoader.Start start = new LogLoader.Start(
                    LogLoader.Stop.CLEAN, 0, longest.content().startOffset());
            LogContext context = context(found.directory(), partition, topicId, found.path(), config);
            logs.put(partition, new LogLoader(context, start, found).load());
            logCounts.merge(found.directory(), 1, Integer::sum);
            LOG.info("{} is in use again as {}", longest.path(), found.path());
        }
        return open(partition, topicId, config);
    }

    @Override
    public synchronized void supersede(TopicPartition partition) {
        requireOpen();
        SegmentedLog log = logs.get(partition);
        if (log != null) {
            setAside(log, PartitionDirectoryName.superseded(partition, log.topicId()));
        }
    }

    @Override
    public synchronized void closeCleanly() {
        if (closed) {
            return;
        }
        closed = true;
        recording.cancel();
        try {
            logs.values().forEach(SegmentedLog::closeDurably);
            for (LogDirectory directory : directories) {
                directory.record(logsIn(directory));
                directory.markClean();
            }
        } catch (RuntimeException e) {
            directories.forEach(LogDirectory::provesNothing);
            throw e;
        } finally {
            letGo();
        }
    }

    /** Closes everything as it is, without a clean-shutdown marker: a disk has failed. Idempotent. */
    public synchronized void closeAtOnce() {
        if (closed) {
            return;
        }
        closed = true;
        recording.cancel();
        letGo();
    }

    private void letGo() {
        logs.values().forEach(SegmentedLog::closeAtOnce);
        directories.forEach(LogDirectory::release);
    }

    /** All are locked before the first marker of a clean stop goes: a start that finds one in use has used up nothing. */
    private static List<LogDirectory> takeAll(Files io, List<Path> paths) {
        List<LogDirectory.Claim> claims = new ArrayList<>();
        try {
            for (Path path : paths) {
                claims.add(LogDirectory.claim(io, path));
            }
            return claims.stream().map(LogDirectory.Claim::take).toList();
        } catch (RuntimeException e) {
            claims.forEach(LogDirectory.Claim::release);
            throw e;
        }
    }

    private void loadAll(Executor loading, LoadProgress progress) {
        List<FoundLog> found = new ArrayList<>();
        for (LogDirectory directory : directories) {
            PartitionDirectories inside = new PartitionDirectories(io, directory);
            found.addAll(inside.logs());
            inside.setAside().forEach(path -> setAside.add(directory, path));
            for (Path obsolete : inside.obsolete()) {
                new DoomedDirectory(io, directory, obsolete, base -> false).deleteAfter(Duration.ZERO, 0, scheduler);
            }
        }
        new ParallelLoad(loading, progress).run(found, this::load);
        directories.forEach(
                directory -> logCounts.put(directory, logsIn(directory).size()));
        directories.forEach(LogDirectory::accountForMissingLogs);
        LOG.info("loaded {} logs from {}", logs.size(), settings.paths());
    }

    private void load(FoundLog found) {
        LogContext context =
                context(found.directory(), found.partition(), found.topicId(), found.path(), settings.defaults());
        SegmentedLog log = new LogLoader(context, found.directory().startOf(found.partition()), found).load();
        SegmentedLog other = logs.putIfAbsent(found.partition(), log);
        if (other != null) {
            log.closeAtOnce();
            throw new KafkaStorageException("there are two logs of " + found.partition() + ": in "
                    + other.logDirectory() + " and in " + log.logDirectory()
                    + "; one of the two is stale: compare both with"
                    + " another replica and move the stale one away");
        }
    }

    private LogContext context(
            LogDirectory directory, TopicPartition partition, TopicId topicId, Path path, LogConfig config) {
        SegmentSpace space = new SegmentSpace(io, path, descriptors, mappings);
        return new LogContext(
                partition,
                topicId,
                directory.path(),
                space,
                scheduler,
                randomness,
                config,
                directory,
                directory.witnessOf(partition, topicId),
                flushers.of(directory.path(), partition),
                directory.unlinking(),
                waitingEpochWrites,
                TopicNames.isInternal(partition.topic()) ? internalLimits : limits,
                settings.rules());
    }

    private void setAside(SegmentedLog log, String name) {
        log.closeDurably();
        log.forgetEnd();
        drop(log);
        LogDirectory directory = directoryOf(log);
        Path stray = directory.rename(log.partition().toString(), name);
        setAside.add(directory, stray);
        directory.forget(List.of(log.partition()));
        LOG.warn("moved a stray log aside because a new replica needs its directory name: {}", stray);
    }

    private void drop(SegmentedLog log) {
        logs.remove(log.partition());
        logCounts.merge(directoryOf(log), -1, Integer::sum);
    }

    private synchronized void recordAll() {
        if (!closed) {
            directories.forEach(this::record);
        }
    }

    private void record(LogDirectory directory) {
        Collection<SegmentedLog> inside = logsIn(directory);
        directory.record(inside);
        inside.forEach(log -> log.onRecoveryPointRecorded(directory.recoveryPointOf(log.partition())));
    }

    private Collection<SegmentedLog> logsIn(LogDirectory directory) {
        return logs.values().stream()
                .filter(log -> log.logDirectory().equals(directory.path()))
                .toList();
    }

    private LogDirectory directoryOf(SegmentedLog log) {
        return directories.stream()
                .filter(directory -> directory.path().equals(log.logDirectory()))
                .findFirst()
                .orElseThrow();
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the log directories are closed");
        }
    }
}
