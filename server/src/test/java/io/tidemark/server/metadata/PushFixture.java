package io.tidemark.server.metadata;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.broker.PushReceiver;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.log.LogFlushers;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.HighWatermarkCheckpointer;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.follower.FetcherConfig;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.server.status.States;
import io.tidemark.sweep.SweptRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;

/** The replicas of one broker on a simulated disk, and pushes to them. */
abstract class PushFixture {
    private static final long BROKER_EPOCH = 101;
    private static final int CONTROLLER_EPOCH = 4;
    static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final Path LOGS = Path.of("/logs");

    final SimDisk disk = new SimDisk();
    final MetadataCache metadata = new MetadataCache();
    final List<ClusterUpdate> observed = new ArrayList<>();
    final StorageLatch storageFailures =
            new StorageLatch(SweptRun.<KafkaStorageException>watch(new ArrayList<>())::add);
    final List<String> steps = new ArrayList<>();
    boolean broken;
    ReplicationAssembly replicas;
    private PushApplication target;

    @BeforeEach
    void open() throws IOException {
        disk.createDirectory(LOGS);
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        SeededRandomness randomness = new SeededRandomness(1);
        ManualEventLoops loops = new ManualEventLoops(scheduler);

        LogFlushers flushers = LogFlushers.onLoops(List.of(LOGS), loops, storageFailures);
        LogDirectories logs = load(disk, scheduler, flushers);
        replicas = new ReplicationAssembly(
                new ReplicationAssembly.Self(
                        1,
                        () -> BROKER_EPOCH,
                        PushFixture::nobodyIsFollowed,
                        (proposal, answer) -> {},
                        (report, answer) -> {}),
                new ReplicationAssembly.World(
                        scheduler.clock(),
                        scheduler,
                        loops,
                        Runnable::run,
                        randomness,
                        (runner, failure) -> {
                            throw new AssertionError(runner, failure);
                        },
                        storageFailures,
                        new SimpleMeterRegistry()),
                new ReplicationAssembly.Data(
                        logs,
                        flushers,
                        new HighWatermarkCheckpointer(SweptRun.files(disk), logs.directories()),
                        Duration.ofSeconds(5),
                        this::config,
                        partition -> LogConfig.DEFAULTS),
                new ReplicationAssembly.Settings(
                        new ReplicaSettings(Duration.ofSeconds(30), TruncationMode.LEADER_EPOCH, FlushMode.ASYNC),
                        FetcherConfig.DEFAULTS,
                        FetchSettings.DEFAULTS));
        replicas.replicas().startup();
        register();
    }

    private static LogDirectories load(SimDisk disk, ManualScheduler scheduler, LogFlushers flushers) {
        LogDirectories.Settings settings = LogDirectories.Settings.of(List.of(LOGS), LogConfig.DEFAULTS);
        return SweptRun.load(
                disk, new LogDirectories.World(disk, scheduler, new SeededRandomness(1), flushers), settings);
    }

    private void register() {
        PushApplication.Observer observer = new PushApplication.Observer() {
            @Override
            public void beforeMetadata(ClusterView next, ClusterUpdate update) {
                note("before metadata");
            }

            @Override
            public void onMetadata(ClusterUpdate update) {
                note("metadata");
            }

            @Override
            public void onApplied(ClusterView before, ClusterUpdate update) {
                observed.add(update);
                note("applied");
            }
        };
        target = new PushApplication(
                1, new PushReceiver(), metadata, replicas.replicas(), replicas.fetchers(), storageFailures, observer);
        target.registered(BROKER_EPOCH);
    }

    void note(String step) {
        PendingPush push = metadata.pendingPush();
        steps.add(step
                + (metadata.view().partition(ORDERS_0).isPresent() ? ", listed" : "")
                + (!push.isFinished() && push.takesOver("orders", 0) ? ", requests wait" : ""));
    }

    private LogConfig config(SortedMap<String, String> overrides) {
        if (broken) {
            throw new IllegalStateException("as told");
        }
        return LogConfig.DEFAULTS;
    }

    private static LeaderChannel nobodyIsFollowed(int leader, Endpoint endpoint) {
        throw new AssertionError("broker 1 leads, and follows nobody");
    }

    Push.Answer push(long sequence, boolean full, PartitionState state) {
        ClusterUpdate update = new ClusterUpdate(full, States.brokers(1), 1, List.of(States.topic(state)), List.of());
        return target.onPush(new Push.Request(1, CONTROLLER_EPOCH, BROKER_EPOCH, sequence, update));
    }

    int leaderEpoch() {
        return replicas.replicas()
                .find(ORDERS_0)
                .flatMap(Partition::state)
                .map(PartitionState::leaderEpoch)
                .orElse(-1);
    }
}
