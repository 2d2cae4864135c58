package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.IsrProposal;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.CuratorZkSession;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.SystemClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The controller and a real ZooKeeper, with stand-ins for the brokers: registrations that confirm each push at once.
 * So the times leave out the network and the brokers' own work. They are printed, and must grow no faster than the cluster.
 *
 * <p>{@code -Dtidemark.brokers} and {@code -Dtidemark.partitions} set the size. 200,000 partitions need {@code -Dtidemark.it.jvm=-Xmx2g}.
 */
@Tag("slow")
final class LargeClusterIT {
    private static final int BROKERS = Integer.getInteger("tidemark.brokers", 100);
    private static final int PARTITIONS = Integer.getInteger("tidemark.partitions", 50_000);
    private static final int REPETITIONS = Integer.getInteger("tidemark.repetitions", 9);
    private static final int MAX_GROWTH = 12;
    private static final int PER_TOPIC = 10_000;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration SESSION = Duration.ofSeconds(40);

    @TempDir
    private Path directory;

    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();

    /** Medians. */
    private record Times(Duration deadBroker, Duration takeOver) {}

    @AfterEach
    void restoreHandler() {
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldFailOverInTimeProportionalToTheCluster() throws Exception {
        int fewerBrokers = Math.max(4, BROKERS / 10);
        // At full size, so that the JIT compiler is as far for the first measurement as for the last.
        measure("warm-up", BROKERS, PARTITIONS);

        Times full = measure("full", BROKERS, PARTITIONS);
        List<Times> tenths = List.of(
                measure("fewer-partitions", BROKERS, PARTITIONS / 10),
                measure("fewer-of-both", fewerBrokers, PARTITIONS / 10));

        for (Times tenth : tenths) {
            assertThat(full.deadBroker()).isLessThanOrEqualTo(tenth.deadBroker().multipliedBy(MAX_GROWTH));
            assertThat(full.takeOver()).isLessThanOrEqualTo(tenth.takeOver().multipliedBy(MAX_GROWTH));
        }
    }

    private Times measure(String label, int brokers, int partitions) throws Exception {
        Cluster cluster = new Cluster(Files.createDirectory(directory.resolve(label)));
        cluster.start(brokers);
        try {
            for (int made = 0; made < partitions; made += PER_TOPIC) {
                cluster.createTopic("topic-" + made, Math.min(PER_TOPIC, partitions - made));
            }
            List<Duration> takeOvers = new ArrayList<>();
            List<Duration> deaths = new ArrayList<>();
            for (int run = 0; run < REPETITIONS; run++) {
                takeOvers.add(cluster.replaceController(partitions));
                deaths.add(cluster.killAndRestore(1 + run % brokers));
            }
            System.out.printf(
                    "%s, %d brokers, %d partitions: leaderships moved in %s ms, a new controller in %s ms%n",
                    label, brokers, partitions, millis(deaths), millis(takeOvers));
            return new Times(median(deaths), median(takeOvers));
        } finally {
            cluster.stop();
        }
    }

    private static List<Long> millis(List<Duration> times) {
        return times.stream().map(Duration::toMillis).sorted().toList();
    }

    private static Duration median(List<Duration> times) {
        return times.stream().sorted().toList().get(times.size() / 2);
    }

    /** One ZooKeeper, one controller at a time, and the stand-ins. */
    private static final class Cluster implements BrokerCommands, ControllerLoop.Listener {
        private final List<Throwable> failures = new CopyOnWriteArrayList<>();
        private final SystemClock clock = new SystemClock();
        private final SystemEventLoops loops = new SystemEventLoops(
                clock, (runner, failure) -> failures.add(failure), new LoopMetrics(new SimpleMeterRegistry()));
        private final EventLoop loop = loops.open("controller");
        private final EmbeddedZooKeeper server;
        private final CuratorZkSession registrations;
        private CuratorZkSession session;
        private ControllerLoop controller;
        private int brokers;
        private long lastNonce;
        private volatile Awaited awaited = new Awaited(update -> false, 1);

        /** Completes, with the time, once so many brokers have had a push that matches. */
        private record Awaited(
                Predicate<ClusterUpdate> wanted, int brokers, Set<Integer> told, CompletableFuture<Long> atNs) {
            Awaited(Predicate<ClusterUpdate> wanted, int brokers) {
                this(wanted, brokers, new TreeSet<>(), new CompletableFuture<>());
            }
        }

        Cluster(Path directory) throws Exception {
            server = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory, 0), () -> {});
            registrations = connect(loops.open("brokers"));
        }

        void start(int count) throws Exception {
            brokers = count;
            for (String path : ZkPaths.SKELETON) {
                write(new ZkOp.Create(path, "", CreateMode.PERSISTENT));
            }
            for (int id = 1; id <= count; id++) {
                register(id);
            }
            session = connect(loop);
            awaited = new Awaited(ClusterUpdate::full, brokers);
            stand();
            await();
        }

        void createTopic(String name, int partitions) throws Exception {
            TopicSpec spec = new TopicSpec(name, partitions, 3, new TreeMap<>());
            assertThat(ask(token -> new ClusterEvent.TopicCreationRequested(token, spec, new TopicId(1, token), token))
                            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(Answer.TopicCreated.class);
        }

        /** From the end of the controller's session until every broker has the whole state from its successor. */
        Duration replaceController(int partitions) throws Exception {
            CuratorZkSession next = connect(loop);
            controller.stop();
            close(session);
            session = next;
            awaited = new Awaited(update -> update.full() && sizeOf(update) == partitions, brokers);
            System.gc();
            long startNs = clock.monotonicNs();
            stand();
            return Duration.ofNanos(await() - startNs);
        }

        /** From the end of the broker's registration until all others have the new leaders. Then it returns, and leads as before. */
        Duration killAndRestore(int id) throws Exception {
            List<TopicPartition> held = partitions()
                    .filter(state -> state.isReplica(id))
                    .map(PartitionState::partition)
                    .toList();
            assertThat(partitions().anyMatch(state -> state.leader() == id)).isTrue();
            awaited = new Awaited(
                    update -> !update.brokers().containsKey(id) && sizeOf(update) == held.size(), brokers - 1);
            System.gc();
            long startNs = clock.monotonicNs();
            write(new ZkOp.Delete(ZkPaths.broker(id), ZkSession.ANY_VERSION));
            Duration took = Duration.ofNanos(await() - startNs);
            assertThat(partitions().allMatch(state -> state.hasLeader() && !state.inIsr(id)))
                    .isTrue();
            restore(id, held);
            return took;
        }

        private void restore(int id, List<TopicPartition> held) throws Exception {
            awaited = new Awaited(ClusterUpdate::full, 1);
            register(id);
            await();
            ClusterState state = controller.state().orElseThrow();
            for (int from = 0; from < held.size(); from += 1_000) {
                List<CompletableFuture<Answer>> answers =
                        held.subList(from, Math.min(held.size(), from + 1_000)).stream()
                                .map(partition -> proposeAll(
                                        state, state.partition(partition).state()))
                                .toList();
                for (CompletableFuture<Answer> answer : answers) {
                    assertThat(answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                            .isInstanceOf(Answer.IsrState.class);
                }
            }
            controller.preferredElectionDue();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> partitions()
                            .allMatch(each -> each.leader() == each.replicas().get(0)));
        }

        private CompletableFuture<Answer> proposeAll(ClusterState state, PartitionState partition) {
            IsrProposal proposal = new IsrProposal(
                    partition.topicId(),
                    partition.partition(),
                    partition.leaderEpoch(),
                    partition.partitionEpoch(),
                    partition.replicas().stream()
                            .map(id -> new IsrProposal.ProposedMember(
                                    id, state.registrations().get(id).brokerEpoch()))
                            .toList());
            long epoch = state.registrations().get(partition.leader()).brokerEpoch();
            return ask(token -> new ClusterEvent.IsrProposed(token, partition.leader(), epoch, proposal));
        }

        private Stream<PartitionState> partitions() {
            return controller.state().orElseThrow().topics().values().stream()
                    .flatMap(topic -> topic.partitions().values().stream())
                    .map(VersionedState::state);
        }

        private static int sizeOf(ClusterUpdate update) {
            return update.topics().stream()
                    .mapToInt(topic -> topic.partitions().size())
                    .sum();
        }

        private void stand() {
            controller = new ControllerLoop(
                    new ControllerPorts(1, ControllerProcess.address(1), loop, clock, session, this, "cluster", null),
                    new ClusterSettings(SESSION, SESSION, PER_TOPIC, new TopicDefaults(1, 3, 2, false)),
                    this);
            controller.start();
        }

        private void register(int id) throws Exception {
            Endpoint at = ControllerProcess.address(id);
            BrokerRegistration broker = new BrokerRegistration(
                            id, -1, ++lastNonce, at, at, at, "", List.of("d" + id), BrokerRegistration.PROVES_NOTHING)
                    .withMaxFormat(StorageFormat.LATEST);
            write(new ZkOp.Create(ZkPaths.broker(id), ZkCodec.encodeBroker(broker), CreateMode.EPHEMERAL));
        }

        private CompletableFuture<Answer> ask(LongFunction<ClusterEvent.Request> request) {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            controller.request(request, answer::complete);
            return answer;
        }

        private long await() throws Exception {
            return awaited.atNs().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        private void write(ZkOp operation) throws Exception {
            CompletableFuture<ZkResult.Kind> result = new CompletableFuture<>();
            registrations.multi(List.of(operation), answer -> result.complete(answer.kind()));
            assertThat(result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(ZkResult.Kind.OK);
        }

        private CuratorZkSession connect(EventLoop on) throws Exception {
            CuratorZkSession opened =
                    CuratorZkSession.open(ZkSettings.plain("127.0.0.1:" + server.port(), SESSION), on);
            List<ZkSession.State> states = new CopyOnWriteArrayList<>();
            opened.onState(states::add);
            Awaitility.await().atMost(PATIENCE).until(() -> states.contains(ZkSession.State.CONNECTED));
            return opened;
        }

        private static void close(CuratorZkSession open) throws Exception {
            open.close();
            assertThat(open.awaitClosed(PATIENCE)).isTrue();
        }

        void stop() throws Exception {
            controller.stop();
            close(session);
            close(registrations);
            server.close();
            loops.close();
            assertThat(failures).isEmpty();
        }

        @Override
        public void push(BrokerRegistration to, Push.Request push, Consumer<Push.@Nullable Answer> answer) {
            Awaited now = awaited;
            if (now.wanted().test(push.update())
                    && now.told().add(to.id())
                    && now.told().size() == now.brokers()) {
                now.atNs().complete(clock.monotonicNs());
            }
            answer.accept(new Push.Answer(push.sequence(), Push.Result.APPLIED));
        }

        @Override
        public void identify(BrokerRegistration at, Consumer<@Nullable Identity> answer) {
            answer.accept(null);
        }

        @Override
        public void describeLogEnds(BrokerRegistration of, List<LogQuery> logs, Consumer<@Nullable LogEnds> answer) {
            throw new AssertionError("every partition keeps an in-sync replica");
        }

        @Override
        public int storageFormat() {
            return StorageFormat.LATEST;
        }

        @Override
        public void hold(BrokerRegistration to) {}

        @Override
        public void disconnect(int brokerId) {}

        @Override
        public void controllerIs(ZkContent.@Nullable Controller other) {}

        @Override
        public void tookOffice(int controllerEpoch) {}

        @Override
        public void noticed(Notice notice) {}
    }
}
