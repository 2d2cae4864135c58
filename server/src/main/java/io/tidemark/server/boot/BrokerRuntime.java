package io.tidemark.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.checkpoint.BootId;
import io.tidemark.core.checkpoint.KernelBootId;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.CleanerConfig;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.StorageConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.HoldingFiles;
import io.tidemark.core.metrics.LogMetrics;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.metrics.MeteredFiles;
import io.tidemark.core.runtime.FailureRouter;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.core.runtime.SystemScheduler;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.core.runtime.internal.ThreadCounts;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.runtime.SystemRandomness;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.HealthWatchdog;
import io.tidemark.server.broker.ProcessExit;
import io.tidemark.server.broker.ReplicaBudget;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.StorageHalt;
import io.tidemark.server.clock.CheckedFileTimes;
import io.tidemark.server.clock.ClusterClock;
import io.tidemark.server.grpc.EndOfLoopExecutor;
import io.tidemark.server.grpc.NettyLoops;
import io.tidemark.server.health.DiskProbe;
import io.tidemark.server.health.Vitals;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.Bucket;
import io.tidemark.tiering.store.StoreThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clock, threads, files and meters of a broker process, and what happens when one of its tasks fails. */
public final class BrokerRuntime implements BrokerEnvironment, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRuntime.class);
    private static final int CREATING_THREADS = 8;
    private static final int MAX_WAITING_FILE_READS = 16;
    private static final long MAX_HELD_BYTES_PER_FILE = 1L << 30;

    private final BrokerConfig config;
    private final Platform platform;
    private final ThreadCounts threads;
    private final ClusterClock clock;
    private final Randomness randomness = new SystemRandomness();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ProcessExit exit;
    private final boolean embedded;
    private final StorageHalt storageHalt;
    private final FailureRouter failures;
    private final SystemScheduler scheduler;
    private final SystemScheduler logScheduler;
    private final SystemEventLoops loops;
    private final Vitals vitals = new Vitals();
    private final EventLoops watchedLoops;
    private final Files files;
    private final ReplicaBudget budget;
    private final EndOfLoopExecutor passes = new EndOfLoopExecutor();
    private final ExecutorService timeSearchers;
    private final ExecutorService configFileReader =
            pool("tidemark-config-file", 1, new ArrayBlockingQueue<>(MAX_WAITING_FILE_READS));
    private final ReadBufferPool readBuffers;
    private final RemoteStore remote;
    private volatile Optional<StoreThreads> store = Optional.empty();

    /** @param halt ends the process at once with a status */
    public BrokerRuntime(BrokerConfig config, Platform platform, IntConsumer halt) {
        this(config, platform, SystemExit.printing(halt), false);
    }

    BrokerRuntime(BrokerConfig config, Platform platform, ProcessExit exit, boolean embedded) {
        this.config = config;
        this.platform = platform;
        this.clock = new ClusterClock(platform.clock());
        this.exit = exit;
        this.embedded = embedded;
        Machine machine = embedded ? Machine.ofThisProcess().shared() : Machine.ofThisProcess();
        threads = machine.threads(config);
        logThreads(machine);
        timeSearchers = pool("tidemark-time-search", threads.background());
        remote = new RemoteStore(config, machine);
        readBuffers = ReadBufferPool.forDirectMemory(directBytesForClients(), threads.stripes());
        storageHalt = new StorageHalt(exit);
        failures = new FailureRouter(storageFailures(), fatal -> {
            LOG.error("fatal error: the broker halts", fatal);
            exit.halt(ExitStatus.FAILED, fatal + "; halting with status " + ExitStatus.FAILED);
        });
        scheduler = new SystemScheduler("tidemark-scheduler", threads.background(), failures);
        logScheduler = new SystemScheduler("tidemark-log-scheduler", threads.background(), failures);
        loops = new SystemEventLoops(platform.clock(), failures, new LoopMetrics(registry));
        watchedLoops =
                vitals.watch(loops, HealthWatchdog.vitalLoops(config), name -> HealthWatchdog.isUrgent(name, config));
        Files watched = watch(withFaults(config.storage(), platform.disk()), config);
        files = new MeteredFiles(new CheckedFileTimes(watched, clock), new LogMetrics(registry), platform.clock());
        budget = ReplicaBudget.of(
                machine.descriptors(),
                machine.extraDescriptors(config) + remote.descriptors(),
                ProcessLimits.memoryMaps(Path.of("/proc")).orElse(Long.MAX_VALUE),
                Runtime.getRuntime().maxMemory(),
                config.maxPartitionsPerBroker());
        platform.disk().allowAppendDescriptors(budget.appendFiles());
    }

    private long directBytesForClients() {
        return remote.besideCache(NettyLoops.maxDirectMemory());
    }

    /** Called once, before the broker's components start. */
    void openStore() throws StartFailure {
        store = remote.open(scheduler, platform.clock(), randomness);
    }

    private Files watch(Files disk, BrokerConfig config) {
        List<Path> directories = config.storage().logDirectories();
        boolean fsyncs = config.log().flush().mode() == FlushMode.SYNC;
        vitals.watchdog().probeDisksWith(new DiskProbe(disk, directories, fsyncs, pool("tidemark-disk-probe", 1)));
        return vitals.watch(disk, directories);
    }

    private void logThreads(Machine machine) {
        LOG.info(
                "threads for {} processors: {} for each listener, {} for disks, {} for each coordinator, {} for each background pool",
                machine.processors(),
                threads.network(),
                threads.io(),
                threads.coordinators(),
                threads.background());
        machine.warning(config).ifPresent(LOG::warn);
    }

    private static Files withFaults(StorageConfig config, Files disk) {
        Files files = disk;
        if (config.holdUnforcedWrites()) {
            files = new HoldingFiles(files, MAX_HELD_BYTES_PER_FILE);
        }
        return config.fileFaults().isEmpty()
                ? files
                : new FaultFiles(
                        files, FaultPlan.parse(config.fileFaults()), delay -> LockSupport.parkNanos(delay.toNanos()));
    }

    /** Its threads end when they are idle, so it needs no closing. */
    private static ExecutorService pool(String name, int threads) {
        return pool(name, threads, new LinkedBlockingQueue<>());
    }

    private static ExecutorService pool(String name, int threads, BlockingQueue<Runnable> queue) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, threads, 1, TimeUnit.SECONDS, queue, new NamedDaemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Puts the listeners' loops and the scheduler under the watchdog, once the listeners are open. */
    void watchRequestThreads() {
        passes.loops().forEach(loop -> vitals.watchUrgent("kafka-io, clients-io or peers-io", loop));
        vitals.watch("tidemark-scheduler", task -> scheduler.schedule(Duration.ZERO, task));
    }

    /** Whether the JVM belongs to another program. */
    boolean isEmbedded() {
        return embedded;
    }

    /** After {@link #close}: waits for the tasks that were running; false if one outlasts the limit. */
    boolean awaitStopped(Duration limit) throws InterruptedException {
        return scheduler.awaitStopped(limit)
                && logScheduler.awaitStopped(limit)
                && loops.awaitStopped(limit)
                && (store.isEmpty() || store.get().awaitStopped(limit));
    }

    PrometheusMeterRegistry prometheus() {
        return registry;
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public ThreadCounts threadCounts() {
        return threads;
    }

    @Override
    public SystemScheduler scheduler() {
        return scheduler;
    }

    @Override
    public Scheduler logScheduler() {
        return logScheduler;
    }

    @Override
    public EventLoops loops() {
        return watchedLoops;
    }

    @Override
    public EndOfLoopExecutor passes() {
        return passes;
    }

    @Override
    public Executor logLoaders() {
        StorageConfig storage = config.storage();
        int directories = storage.logDirectories().size();
        int perDirectory = storage.recoveryThreadsPerDirectory() > 0
                ? storage.recoveryThreadsPerDirectory()
                : threads.perBusyDirectory(directories);
        return pool("log-loader", Math.max(1, perDirectory * directories));
    }

    @Override
    public Executor logCreators() {
        return vitals.delegated(pool("log-creator", CREATING_THREADS));
    }

    @Override
    public Executor timeSearchers() {
        return timeSearchers;
    }

    @Override
    public Executor configFileReader() {
        return configFileReader;
    }

    @Override
    public StallWatchdog watchdog() {
        return vitals.watchdog();
    }

    @Override
    public Randomness randomness(String purpose) {
        return randomness;
    }

    @Override
    public Files files() {
        return files;
    }

    @Override
    public Optional<Bucket> bucket() {
        return store.map(StoreThreads::bucket);
    }

    @Override
    public TierSettings tierSettings() {
        return remote.settings();
    }

    @Override
    public BootId bootId() {
        // Writes that die with the process do not outlive it on the same boot: then the boot proves nothing.
        return config.storage().holdUnforcedWrites() ? Optional::empty : new KernelBootId(files);
    }

    @Override
    public ReplicaBudget budget() {
        return budget;
    }

    @Override
    public ClientBudgets.Sizes clientBudgets() {
        return ClientBudgets.Sizes.ofThisProcess(directBytesForClients());
    }

    @Override
    public ReadBufferPool readBuffers() {
        return readBuffers;
    }

    @Override
    public CleanerConfig cleaner() {
        return Memory.ofThisProcess().fit(config.cleaner());
    }

    @Override
    public Duration unresponsiveTimeout() {
        return config.unresponsiveTimeout();
    }

    @Override
    public MeterRegistry registry() {
        return registry;
    }

    @Override
    public SafetyRules rules() {
        return platform.rules();
    }

    @Override
    public TaskFailureHandler taskFailures() {
        return failures;
    }

    @Override
    public StorageHalt storageHalt() {
        return storageHalt;
    }

    @Override
    public ProcessExit exit() {
        return exit;
    }

    @Override
    public void close() {
        store.ifPresent(StoreThreads::close);
        scheduler.close();
        logScheduler.close();
        loops.close();
        timeSearchers.shutdown();
        configFileReader.shutdown();
        registry.close();
    }
}
