package io.tidemark.sim;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.checkpoint.BootId;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.CleanerConfig;
import io.tidemark.core.io.Files;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.core.runtime.internal.ThreadCounts;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.HealthWatchdog;
import io.tidemark.server.broker.ProcessExit;
import io.tidemark.server.broker.ReplicaBudget;
import io.tidemark.server.broker.StorageHalt;
import io.tidemark.server.clock.ClusterClock;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.Bucket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What a simulated broker runs on: the threads and the clock of its process, and the disk of its host. */
final class SimEnvironment implements BrokerEnvironment, ProcessExit {
    /** The limits of a well-configured machine, the same on every machine that runs the simulator. */
    private static final ReplicaBudget BUDGET = ReplicaBudget.of(100_000, 262_144, 1L << 30, 0);

    private static final ClientBudgets.Sizes CLIENT_BUDGETS = ClientBudgets.Sizes.of(1L << 30, 1L << 30, 100_000);

    private static final int MAX_CAUSES = 16;

    private final ProcessThreads threads;
    private final ClusterClock clock;
    private final Disk disk;
    private final String softwareVersion;
    private final SimSettings settings;
    private final Optional<SimStore> store;
    private final Optional<Bucket> bucket;
    private final Optional<SimLinks> links;
    private final SimProcess.Ends ends;
    private final List<String> vitalLoops;
    private final Predicate<String> isUrgent;
    private final EventLoops flusherLoops;
    private final EventLoops slowIoLoops;
    private final LongSupplier diskClock;
    private final Executor passes;
    private final StallWatchdog watchdog = new StallWatchdog();
    private final MeterRegistry registry = new CompositeMeterRegistry();
    private final StorageHalt storageHalt = new StorageHalt(this);

    /** So small that reads often find no room in it. */
    private final ReadBufferPool readBuffers = ReadBufferPool.poisoning(8 << 10, 2 << 10);

    /**
     * The disk of a host.
     *
     * @param bootId of the machine, on which the page cache depends
     * @param files as the process meets them
     * @param slowness how much longer an fsync takes, at the moment
     * @param hasSlowIo whether some reads and appends seem slow, at the moment
     */
    record Disk(String bootId, Files files, Supplier<Duration> slowness, BooleanSupplier hasSlowIo) {}

    SimEnvironment(
            BrokerConfig config, SimSurroundings around, ProcessThreads threads, Disk disk, SimProcess.Ends ends) {
        this.threads = threads;
        this.clock = new ClusterClock(threads.clock());
        this.disk = disk;
        this.softwareVersion =
                Objects.requireNonNull(around.hosts().get(threads.id())).softwareVersion();
        this.settings = around.settings();
        this.store = around.store();
        this.bucket = store.map(shared -> Bucket.of(shared.of(threads)));
        this.links = around.links().get();
        this.ends = ends;
        vitalLoops = HealthWatchdog.vitalLoops(config);
        isUrgent = loop -> HealthWatchdog.isUrgent(loop, config);
        flusherLoops = new SlowDiskLoops(threads, threads.randomness().fork("disk"), disk.slowness());
        slowIoLoops = new SlowDiskLoops(threads, threads.randomness().fork("slow io"), () -> Duration.ZERO);
        diskClock = new SlowIoClock(threads.clock(), threads.randomness().fork("disk clock"), disk.hasSlowIo());
        passes = threads.open("network");
        // No file call can block here, so a loop that hangs together with the flushers stands for the log directory.
        watch(HangingPart.DISK.loopPrefix() + "disk");
        threads.onTaskFailure(this::onTaskFailure);
    }

    /** Loops hang by name, so the heartbeat can have a loop of its own, where it draws no disk delay. */
    private void watch(String loop) {
        if (isUrgent.test(loop)) {
            watchdog.watchUrgentThread(loop, threads.open(loop), thread -> 0);
        } else {
            watchdog.watchThread(loop, threads.open(loop), thread -> 0);
        }
    }

    private EventLoops.Loop openLoop(String name) {
        if (vitalLoops.stream().anyMatch(name::startsWith)) {
            watch(name);
        }
        if (name.startsWith(DiskIo.SLOW_LOOPS) && disk.hasSlowIo().getAsBoolean()) {
            return slowIoLoops.open(name);
        }
        return name.startsWith(HangingPart.DISK.loopPrefix()) ? flusherLoops.open(name) : threads.open(name);
    }

    /** A storage failure ends the process, wherever it shows. Anything else is a bug, and ends the run. */
    private void onTaskFailure(RuntimeException failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof KafkaStorageException storageFailure) {
                storageFailures().onStorageFailure(storageFailure);
                return;
            }
            cause = cause.getCause();
        }
        throw failure;
    }

    @Override
    public void halt(int status, String reason) {
        if (status == ExitStatus.CONFIGURATION) {
            ends.gaveUp(reason);
        } else {
            ends.halted(reason);
        }
    }

    @Override
    public void haltAfter(BooleanSupplier send, Duration limit, int status, String reason) {
        if (send.getAsBoolean()) {
            threads.schedule(limit, () -> halt(status, reason));
        } else {
            halt(status, reason);
        }
        throw new ProcessEnd(threads);
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public Duration clockTick() {
        return settings.upkeep().clockTick();
    }

    /** As with {@code num.io.threads=1}, which the recorded seeds and traces depend on. */
    @Override
    public int syncFlushers(int directories) {
        return 1;
    }

    @Override
    public ThreadCounts threadCounts() {
        ThreadCounts small = ThreadCounts.of(2);
        return new ThreadCounts(small.network(), small.io(), settings.coordinatorLoops(), small.background());
    }

    @Override
    public Scheduler scheduler() {
        return threads;
    }

    @Override
    public Scheduler logScheduler() {
        return threads;
    }

    @Override
    public EventLoops loops() {
        return this::openLoop;
    }

    @Override
    public Executor passes() {
        return passes;
    }

    @Override
    public Executor logLoaders() {
        return Runnable::run;
    }

    @Override
    public Executor logCreators() {
        return Runnable::run;
    }

    @Override
    public Executor timeSearchers() {
        return Runnable::run;
    }

    @Override
    public Executor configFileReader() {
        return Runnable::run;
    }

    @Override
    public StallWatchdog watchdog() {
        return watchdog;
    }

    @Override
    public Randomness randomness(String purpose) {
        return threads.randomness().fork(purpose);
    }

    @Override
    public Files files() {
        return disk.files();
    }

    @Override
    public LongSupplier diskClock() {
        return diskClock;
    }

    @Override
    public Optional<Bucket> bucket() {
        return bucket;
    }

    @Override
    public TierSettings tierSettings() {
        return store.map(SimStore::settings).orElse(TierSettings.DEFAULTS);
    }

    @Override
    public MirrorSettings mirrorSettings() {
        return links.map(SimLinks::settings).orElseGet(BrokerEnvironment.super::mirrorSettings);
    }

    @Override
    public String softwareVersion() {
        return softwareVersion;
    }

    @Override
    public BootId bootId() {
        return () -> Optional.of(disk.bootId());
    }

    @Override
    public ReplicaBudget budget() {
        return BUDGET;
    }

    @Override
    public ClientBudgets.Sizes clientBudgets() {
        return CLIENT_BUDGETS;
    }

    @Override
    public ReadBufferPool readBuffers() {
        return readBuffers;
    }

    @Override
    public CleanerConfig cleaner() {
        return settings.upkeep().cleaner();
    }

    @Override
    public Duration unresponsiveTimeout() {
        return settings.unresponsiveTimeout();
    }

    @Override
    public Duration firstFetchBackoff() {
        return settings.firstFetchBackoff();
    }

    @Override
    public MeterRegistry registry() {
        return registry;
    }

    @Override
    public SafetyRules rules() {
        return settings.rules();
    }

    @Override
    public TaskFailureHandler taskFailures() {
        return (runner, failure) -> onTaskFailure(new IllegalStateException(runner + " failed: " + failure, failure));
    }

    @Override
    public StorageHalt storageHalt() {
        return storageHalt;
    }

    @Override
    public ProcessExit exit() {
        return this;
    }
}
