package io.tidemark.replication;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.LogFlushers;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.core.metrics.PurgatoryMetrics;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.deletion.DeleteRecordsHandler;
import io.tidemark.replication.fetch.ColdReads;
import io.tidemark.replication.fetch.FetchHandler;
import io.tidemark.replication.fetch.FetchSessions;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.fetch.FetchWaits;
import io.tidemark.replication.fetch.PurgatorySignals;
import io.tidemark.replication.fetch.SourceThrottle;
import io.tidemark.replication.fetch.internal.PartitionWatches;
import io.tidemark.replication.follower.FetcherConfig;
import io.tidemark.replication.follower.FetcherEnvironment;
import io.tidemark.replication.follower.FetcherPool;
import io.tidemark.replication.follower.FollowerFlush;
import io.tidemark.replication.follower.ReplicationLagMetrics;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.internal.FollowerReaders;
import io.tidemark.replication.internal.IoThreads;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.replication.produce.ProduceHandler;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.replication.throttle.PushedThrottle;
import io.tidemark.replication.throttle.ReplicationThrottle;
import io.tidemark.replication.throttle.ThrottleMetrics;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one broker, the requests that wait on them, and the fetchers that fill them, bound together: by the
 * broker process over gRPC and a disk, by the simulator over messages and memory. Holds no logic of its own.
 */
public final class ReplicationAssembly {
    private final ReplicaManager replicas;
    private final LocalReplicas local;
    private final ProduceHandler produces;
    private final MarkerHandler markers;
    private final FetchHandler fetches;
    private final PartitionWatches watches;
    private final FetcherPool fetchers;
    private final IsrProposals proposals;
    private final ReplicationThrottle throttle;
    private final DeleteRecordsHandler deletions;
    private final ReplicaInventory inventory;
    private final DiskLevels disks = new DiskLevels();
    private final DiskIo io;

    /**
     * Time, threads and chance, and who is told when something breaks.
     *
     * @param passEnds does work at the end of the pass of the loop that calls it, or at once on a thread without passes
     * @param storageFailures the process's only one: every part that can meet a storage failure reports to it
     * @param stripes how many locks a structure has that all network threads use
     */
    public record World(
            Clock clock,
            Scheduler scheduler,
            EventLoops loops,
            Executor passEnds,
            Randomness randomness,
            TaskFailureHandler taskFailures,
            StorageLatch storageFailures,
            MeterRegistry registry,
            int stripes) {
        /** With one stripe. */
        public World(
                Clock clock,
                Scheduler scheduler,
                EventLoops loops,
                Executor passEnds,
                Randomness randomness,
                TaskFailureHandler taskFailures,
                StorageLatch storageFailures,
                MeterRegistry registry) {
            this(clock, scheduler, loops, passEnds, randomness, taskFailures, storageFailures, registry, 1);
        }
    }

    /**
     * What the replicas live on.
     *
     * @param flushers of the logs' directories; they move the high watermarks that wait for an fsync
     * @param configs a log's settings from its topic's overrides
     * @param topics the present settings of a partition's topic
     */
    public record Data(
            LogRegistry logs,
            LogFlushers flushers,
            HighWatermarkCheckpointer checkpoints,
            Duration checkpointInterval,
            Function<SortedMap<String, String>, LogConfig> configs,
            Function<TopicPartition, LogConfig> topics) {}

    /** How replicas behave. */
    public record Settings(ReplicaSettings replica, FetcherConfig fetcher, FetchSettings fetch) {}

    /**
     * Who this broker is, and how it reaches others.
     *
     * @param brokerEpoch of the present registration; a plain read
     */
    public record Self(
            int brokerId,
            LongSupplier brokerEpoch,
            LeaderChannels leaders,
            IsrChannel controller,
            DamageChannel damages) {}

    /** With one pool for the cold reads of all directories, and appends that always run on the calling thread. */
    public ReplicationAssembly(Self self, World world, Data data, Settings settings) {
        this(self, world, data, settings, sharedIo(world));
    }

    /** @param io has the threads of each log directory */
    public ReplicationAssembly(Self self, World world, Data data, Settings settings, DiskIo io) {
        this.io = io;
        PartitionTable table = new PartitionTable();
        throttle = new ReplicationThrottle(self.brokerId());
        ThrottleMetrics.register(world.registry(), throttle);
        FetchWaits waits = waits(world, settings.fetch(), throttle);
        Purgatory<TopicPartition, DelayedOperation> waitingProduces = purgatory(world, "produce");
        Purgatory<TopicPartition, DelayedOperation> waitingDeletions = purgatory(world, "delete-records");
        watches = new PartitionWatches(table::find, purgatory(world, "session-fetch"), world.clock(), waits.sessions());
        // Signals and proposals need each other; a proposal comes only once a partition leads, long after this.
        LateProposals late = new LateProposals();
        PurgatorySignals signals = new PurgatorySignals(
                waits, waitingProduces, waitingDeletions, late::send, world.passEnds(), watches::changed);
        proposals = new IsrProposals(self.controller(), table, signals, world.scheduler(), world.clock());
        late.target = proposals;
        local = new LocalReplicas(table::find, signals, world.storageFailures());
        SafetyRules rules = settings.replica().rules();
        produces = new ProduceHandler(local, data.topics(), waitingProduces, world.clock(), rules, disks, io);
        markers = new MarkerHandler(local, waitingProduces, world.clock(), rules, io);
        inventory = new ReplicaInventory(self.brokerId(), data.logs(), table, throttle, disks, world.clock());
        LiveBrokers live = liveBrokers(table, waitingDeletions);
        deletions = new DeleteRecordsHandler(
                local, data.topics(), waitingDeletions, live, world.loops().open("delete-records"));
        fetches = new FetchHandler(local, waits, world.clock(), world.randomness(), io, settings.fetch());
        boolean isForced = settings.replica().countsForcedEnds();
        FollowerFlush flush = new ForcedEnds(data.flushers(), table, signals, isForced).listen();
        fetchers = new FetcherPool(
                settings.fetcher(),
                environment(self, world, flush, readers(world, settings, signals)),
                data.logs().directories());
        replicas = new ReplicaManager(
                new ReplicaManager.LocalBroker(self.brokerId(), self.brokerEpoch()),
                settings.replica(),
                new ReplicaManager.Storage(
                        data.logs(),
                        data.configs(),
                        data.checkpoints(),
                        data.checkpointInterval(),
                        world.storageFailures()),
                new ReplicaManager.Collaborators(
                        table,
                        fetchers,
                        signals,
                        proposals,
                        new DamageReports(self.damages()),
                        live,
                        new PushedThrottle(self.brokerId(), throttle)),
                world.scheduler(),
                world.clock());
    }

    private static DiskIo sharedIo(World world) {
        return DiskIo.sharing(
                IoThreads.opened(i -> world.loops().open("cold-reads-" + i), ColdReads.LOOPS, ColdReads.MAX_READS),
                world.clock());
    }

    /** A broker that went is not waited for any more. */
    private static LiveBrokers liveBrokers(
            PartitionTable table, Purgatory<TopicPartition, DelayedOperation> waitingDeletions) {
        LiveBrokers live = new LiveBrokers();
        live.listen(() -> {
            if (waitingDeletions.delayed() > 0) {
                table.all().forEach(each -> waitingDeletions.signal(each.partition()));
            }
        });
        return live;
    }

    /** Stands for the proposals until they are made. */
    private static final class LateProposals {
        private volatile @Nullable IsrProposals target;

        void send(IsrProposal proposal) {
            IsrProposals made = target;
            if (made == null) {
                throw new IllegalStateException("a proposal before the assembly was complete: " + proposal);
            }
            made.send(proposal);
        }
    }

    private static FetchWaits waits(World world, FetchSettings settings, ReplicationThrottle throttle) {
        Purgatory<Long, DelayedOperation> followers = purgatory(world, "replica-fetch");
        return new FetchWaits(
                purgatory(world, "fetch"),
                followers,
                new FetchSessions(settings, world.randomness()),
                new SourceThrottle(throttle, followers, world.clock(), world.scheduler()));
    }

    private static <K> Purgatory<K, DelayedOperation> purgatory(World world, String name) {
        return new Purgatory<>(
                name,
                world.clock(),
                world.scheduler(),
                world.taskFailures(),
                new PurgatoryMetrics(world.registry(), name),
                world.stripes());
    }

    private static @Nullable FollowerReaders readers(World world, Settings settings, PurgatorySignals signals) {
        FetchSettings fetch = settings.fetch();
        return fetch.followerReads() && !fetch.rack().isEmpty()
                ? new FollowerReaders(
                        fetch.rack(),
                        settings.fetcher().maxWait(),
                        world.clock(),
                        world.scheduler(),
                        signals::wakeConsumers)
                : null;
    }

    private FetcherEnvironment environment(
            Self self, World world, FollowerFlush flush, @Nullable FollowerReaders readers) {
        return new FetcherEnvironment(
                self.leaders(),
                world.loops(),
                world.clock(),
                world.randomness(),
                () -> new Follower(self.brokerId(), self.brokerEpoch().getAsLong()),
                flush,
                world.storageFailures(),
                throttle,
                disks,
                new ReplicationLagMetrics(world.registry(), world.clock()),
                readers);
    }

    public ReplicaManager replicas() {
        return replicas;
    }

    public LocalReplicas local() {
        return local;
    }

    public ProduceHandler produces() {
        return produces;
    }

    public MarkerHandler markers() {
        return markers;
    }

    public FetchHandler fetches() {
        return fetches;
    }

    /** For the fetch sessions of consumers. Not part of the API. */
    public PartitionWatches watches() {
        return watches;
    }

    public DeleteRecordsHandler deletions() {
        return deletions;
    }

    public ReplicaInventory inventory() {
        return inventory;
    }

    public FetcherPool fetchers() {
        return fetchers;
    }

    /** Which replicas are copied at a limited rate, as pushes have set it. */
    public ReplicationThrottle throttle() {
        return throttle;
    }

    /** How full the log directories are; whoever measures them says it here. */
    public DiskLevels disks() {
        return disks;
    }

    /** Which log directories are slow. */
    public DiskIo io() {
        return io;
    }

    public IsrProposals proposals() {
        return proposals;
    }
}
