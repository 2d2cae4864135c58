package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import io.tidemark.model.Acks;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Placeholder;
import io.tidemark.replication.HighWatermarkCheckpointer;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.fetch.internal.WatchedPartitions;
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
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a push does that fails half-way: nothing passes for applied that was not, and a full one heals it. */
final class PushApplicationTest {
    private static final long BROKER_EPOCH = 101;
    private static final int CONTROLLER_EPOCH = 4;
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final Path LOGS = Path.of("/logs");

    private final SimDisk disk = new SimDisk();
    private final MetadataCache metadata = new MetadataCache();
    private final List<ClusterUpdate> observed = new ArrayList<>();
    private final StorageLatch storageFailures =
            new StorageLatch(SweptRun.<KafkaStorageException>watch(new ArrayList<>())::add);
    private final List<String> steps = new ArrayList<>();
    private boolean broken;
    private ReplicationAssembly replicas;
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
                        PushApplicationTest::nobodyIsFollowed,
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

    private void note(String step) {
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

    private Push.Answer push(long sequence, boolean full, PartitionState state) {
        ClusterUpdate update = new ClusterUpdate(full, States.brokers(1), 1, List.of(States.topic(state)), List.of());
        return target.onPush(new Push.Request(1, CONTROLLER_EPOCH, BROKER_EPOCH, sequence, update));
    }

    private int leaderEpoch() {
        return replicas.replicas()
                .find(ORDERS_0)
                .flatMap(Partition::state)
                .map(PartitionState::leaderEpoch)
                .orElse(-1);
    }

    @Test
    void shouldAskForTheFullStateAfterAPushThatFailedHalfWay() {
        // given
        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result()).isEqualTo(Push.Result.APPLIED);
        assertThat(leaderEpoch()).isEqualTo(1);
        observed.clear();

        // when metadata has taken it, and the replicas fail
        broken = true;
        PartitionState second = States.partition(0, 1, 2, 1);
        assertThatThrownBy(() -> push(2, false, second)).hasMessage("as told");
        broken = false;

        // then its repetition does not pass for applied, nor does what comes after it
        assertThat(metadata.view().partition(ORDERS_0)).contains(second);
        assertThat(metadata.pendingPush().isFinished())
                .as("nobody waits for it")
                .isTrue();
        assertThat(push(2, false, second)).isEqualTo(new Push.Answer(2, Push.Result.NEED_FULL));
        assertThat(push(3, false, States.partition(0, 1, 3, 1)).result()).isEqualTo(Push.Result.NEED_FULL);
        assertThat(leaderEpoch()).isEqualTo(1);
        assertThat(observed).isEmpty();

        // when
        Push.Answer healed = push(3, true, States.partition(0, 1, 3, 1));

        // then
        assertThat(healed).isEqualTo(new Push.Answer(3, Push.Result.APPLIED));
        assertThat(leaderEpoch()).isEqualTo(3);
        assertThat(observed).hasSize(1);
        assertThat(push(4, false, States.partition(0, 1, 4, 1)).result()).isEqualTo(Push.Result.APPLIED);
        assertThat(leaderEpoch()).isEqualTo(4);
    }

    @Test
    void shouldLetRequestsWaitFromTheListingOfAPartitionUntilItIsLed() {
        push(1, true, States.partition(0, 1, 1, 1));
        note("confirmed");

        assertThat(steps)
                .containsExactly(
                        "before metadata",
                        "metadata, listed, requests wait",
                        "applied, listed, requests wait",
                        "confirmed, listed");
    }

    @Test
    void shouldLetRequestsWaitOnlyForANewLeadership() {
        push(1, true, States.partition(0, 1, 1, 1));

        push(2, true, States.partition(0, 1, 1, 1));
        assertThat(metadata.pendingPush().takesOverAny()).isFalse();

        push(3, false, States.partition(0, 1, 2, 1));
        assertThat(metadata.pendingPush().takesOver("orders", 0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, PartitionState.NO_LEADER})
    void shouldWakeAFetchSessionWhileAPushWaitsForAHungAppend(int nextLeader) throws InterruptedException {
        push(1, true, States.partition(0, 1, 1, 1));
        Partition replica = replicas.replicas().find(ORDERS_0).orElseThrow();
        WatchedPartitions<TopicPartition> session = replicas.watches().open();
        session.put(ORDERS_0, new ConsumerFetch.Entry(ORDERS_0, 1, 0, -1, 1_000));
        session.takeMarked();
        List<TopicPartition> woken = new CopyOnWriteArrayList<>();
        session.await(Isolation.READ_UNCOMMITTED, 1, 500, leftMs -> woken.addAll(session.takeMarked()));
        List<Runnable> queued = new ArrayList<>();
        LedReplicas led = new LedReplicas(replicas, queued::add);
        Thread append =
                new Thread(() -> replica.appendAsLeader(Placeholder.unassigned().bytes(), 1, Acks.LEADER));
        Thread demotion = new Thread(() -> push(2, false, States.partition(0, nextLeader, 2, 2)));

        // Every operation of the disk needs its monitor.
        synchronized (disk) {
            append.start();
            await().until(() -> append.getState() == Thread.State.BLOCKED);
            led.releaseWaiters();
            assertThat(queued).as("while it leads").isEmpty();
            demotion.start();
            await().until(() ->
                    demotion.getState() == Thread.State.WAITING && led.led().isEmpty());
            assertThat(woken).isEmpty();

            led.releaseWaiters();
            led.releaseWaiters();

            assertThat(queued).hasSize(1);
            queued.remove(0).run();
            assertThat(woken).containsExactly(ORDERS_0);
        }
        append.join();
        demotion.join();
        led.releaseWaiters();
        assertThat(queued).as("after the push").isEmpty();
    }

    @Test
    void shouldConfirmNoPushAfterAStorageFailure() {
        storageFailures.onStorageFailure(new KafkaStorageException("on another thread"));

        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result()).isEqualTo(Push.Result.RETRY);
        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result())
                .as("its repetition")
                .isEqualTo(Push.Result.RETRY);
    }
}
