package io.tidemark.server.broker;

import io.tidemark.coordination.controller.internal.StoredLeaders;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ReplicationConfig;
import io.tidemark.core.runtime.internal.ThreadCounts;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Finding;
import io.tidemark.replication.HighWatermarkCheckpointer;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.follower.FetcherConfig;
import io.tidemark.replication.internal.CommitFiles;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.internal.FetcherSpread;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.health.CorruptLogs;
import io.tidemark.server.health.PausedCleanup;
import io.tidemark.server.metadata.TopicSettings;
import io.tidemark.server.metrics.CapacityMeters;
import io.tidemark.server.metrics.SlowDiskMeters;
import io.tidemark.server.quota.DiskReads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The replicas of a broker and their fetchers, bound to its configuration, logs and peers. */
final class Replicas {
    private static final Duration MIN_FETCH_BACKOFF = Duration.ofMillis(1);

    /** For each leader, and a cluster may have a hundred. */
    private static final int MAX_DEFAULT_FETCHERS = 4;

    /** Appends that wait for a slow disk may take this part of the heap. */
    private static final int HEAP_PARTS = 16;

    private final ReplicationAssembly replication;
    private final Cancellable sampling;
    private final PausedCleanup pause;

    Replicas(BrokerContext context, Logs logs, BrokerEpoch epoch, Transport.Peers peers) {
        BrokerConfig config = context.config();
        BrokerEnvironment environment = context.environment();
        TopicSettings topics = new TopicSettings(config.brokerId(), config.log(), context.metadata());
        DiskIo io = diskIo(environment, logs.directories().directories());
        Runnable sample = () -> io.sampleEnds(logs.directories().logs());
        sample.run();
        replication = new ReplicationAssembly(
                new ReplicationAssembly.Self(
                        config.brokerId(), epoch::current, peers.leaders(), peers.isrChanges(), peers.damageReports()),
                new ReplicationAssembly.World(
                        environment.clock(),
                        environment.scheduler(),
                        environment.loops(),
                        environment.passes(),
                        environment.randomness("replication"),
                        environment.taskFailures(),
                        environment.storageFailures(),
                        environment.registry(),
                        environment.threadCounts().stripes()),
                new ReplicationAssembly.Data(
                        logs.directories(),
                        logs.storage().flushers(),
                        new HighWatermarkCheckpointer(
                                environment.files(), logs.directories().directories()),
                        config.replication().highWatermarkCheckpointInterval(),
                        topics::of,
                        topics::of),
                settings(config, environment),
                io);
        CapacityMeters.ofBroker(
                environment.registry(),
                config.brokerId(),
                environment.budget().maxReplicas(),
                context.metadata()::view,
                logs.directories());
        start(replication.replicas(), context, logs);
        context.health().add(() -> compactionFindings(environment.clock().wallMs()));
        context.health().add(new CorruptLogs(context.config().brokerId(), replication.replicas()::partitions));
        pause = new PausedCleanup(
                environment.clock()::monotonicNs,
                () -> context.metadata().view().brokers().values().stream()
                        .anyMatch(broker -> broker.softwareVersion().isEmpty()));
        context.health().add(pause);
        sampling = environment.logScheduler().scheduleEvery(DiskIo.SAMPLE_INTERVAL, sample);
    }

    private static void start(ReplicaManager replicas, BrokerContext context, Logs logs) {
        BrokerEnvironment environment = context.environment();
        CommitFiles commits =
                new CommitFiles(environment.files(), logs.directories().directories());
        replicas.recordCommitsIn(commits, environment.logScheduler());
        replicas.confirmLeadershipsIn(new StoredLeaders(context.zooKeeper().session())::confirm);
        replicas.startup();
    }

    private List<Finding> compactionFindings(long wallMs) {
        return replication.replicas().partitions().stream()
                .flatMap(replica -> replica.compaction().findings(wallMs).stream())
                .toList();
    }

    private static DiskIo diskIo(BrokerEnvironment environment, List<Path> directories) {
        DiskIo io = DiskIo.of(
                directories,
                name -> dividedIfForColdReads(name, environment),
                environment.diskClock(),
                environment.threadCounts().io(),
                environment.budget().heapBytes() / HEAP_PARTS);
        SlowDiskMeters.register(environment.registry(), io, directories);
        return io;
    }

    private static EventLoops.Loop dividedIfForColdReads(String name, BrokerEnvironment environment) {
        EventLoops.Loop loop = environment.loops().open(name);
        return name.startsWith(DiskIo.COLD_LOOPS) ? new DiskReads(loop, environment.clock()) : loop;
    }

    private static ReplicationAssembly.Settings settings(BrokerConfig broker, BrokerEnvironment environment) {
        ReplicationConfig config = broker.replication();
        return new ReplicationAssembly.Settings(
                new ReplicaSettings(
                        config.lagTimeMax(),
                        config.truncation(),
                        broker.log().flush().mode(),
                        environment.rules(),
                        broker.deletionWaitMax(),
                        broker.keyCompareInterval(),
                        TransactionBatches.in(broker, environment.rules())),
                fetchers(broker, environment.threadCounts(), environment.firstFetchBackoff()),
                FetchSettings.DEFAULTS
                        .withRoundsFor(config.lagTimeMax())
                        .withRack(broker.rack(), broker.followerReads()));
    }

    /** Fetchers beyond the configured number share the response limit, so that a leader's fetchers take no more memory together. */
    static FetcherConfig fetchers(BrokerConfig broker, ThreadCounts threads, Duration firstBackoff) {
        ReplicationConfig config = broker.replication();
        int wanted = broker.setsReplicaFetchers()
                ? config.fetchersPerLeader()
                : Math.max(1, Math.min(MAX_DEFAULT_FETCHERS, threads.background() / 2));
        int fetchers = FetcherSpread.of(
                        wanted, broker.storage().logDirectories().size())
                .fetchers();
        long sharedBytes = (long) config.fetchResponseMaxBytes() * config.fetchersPerLeader() / fetchers;
        Duration maxBackoff = Collections.max(List.of(config.fetchBackoff(), MIN_FETCH_BACKOFF));
        return new FetcherConfig(
                config.fetchWaitMax(),
                config.fetchMinBytes(),
                config.fetchMaxBytes(),
                (int) Math.min(config.fetchResponseMaxBytes(), Math.max(config.fetchMaxBytes(), sharedBytes)),
                Collections.min(List.of(firstBackoff, maxBackoff)),
                maxBackoff,
                wanted);
    }

    /** The replicas have taken a push with this policy. */
    void onPolicy(BrokerPolicy policy) {
        pause.observe(policy);
    }

    ReplicationAssembly replication() {
        return replication;
    }

    void close() {
        sampling.cancel();
        replication.fetchers().close();
        replication.replicas().shutdown();
    }
}
