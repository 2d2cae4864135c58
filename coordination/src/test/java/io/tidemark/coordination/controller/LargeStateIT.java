package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.CuratorZkSession;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.SystemClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller's reads and writes against the 1 MiB that a real ZooKeeper allows in one request. */
final class LargeStateIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String CHROOT = "/" + "c".repeat(4_095);
    private static final ClusterSettings SETTINGS = new ClusterSettings(
                    PATIENCE, PATIENCE, 1_000, new TopicDefaults(1, 1, 1, false))
            .withChrootBytes(CHROOT.length());
    private static final Mandate MANDATE = new Mandate(1, 0, 1, 0);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final SystemEventLoops loops = new SystemEventLoops(
            new SystemClock(), (runner, failure) -> failures.add(failure), new LoopMetrics(new SimpleMeterRegistry()));
    private final EventLoop loop = loops.open("controller");
    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private EmbeddedZooKeeper server;
    private CuratorZkSession session;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory, 0), () -> {});
        session = CuratorZkSession.open(ZkSettings.plain("127.0.0.1:" + server.port() + CHROOT, PATIENCE), loop);
        List<ZkSession.State> states = new CopyOnWriteArrayList<>();
        session.onState(states::add);
        Awaitility.await().atMost(PATIENCE).until(() -> states.contains(ZkSession.State.CONNECTED));
        create(Stream.concat(ZkPaths.SKELETON.stream(), Stream.of(ZkPaths.elections(1), ZkPaths.CONTROLLER_EPOCH)));
    }

    @AfterEach
    void stop() throws Exception {
        session.close();
        assertThat(session.awaitClosed(PATIENCE)).isTrue();
        server.close();
        loops.close();
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
        assertThat(failures).isEmpty();
    }

    @Test
    void shouldListMoreThanAMebibyteOfTopicNames() throws Exception {
        for (int from = 0; from < 4_400; from += 200) {
            create(IntStream.range(from, from + 200).mapToObj(number -> ZkPaths.topic("%0249d".formatted(number))));
        }

        ZkResult<List<String>> names = ask(answer -> session.children(ZkPaths.TOPICS, ZkSession.ZkWatch.NONE, answer));

        assertThat(names.value()).hasSize(4_400);
    }

    @Test
    void shouldLoadRewriteAndRemoveATopicThatOutgrewOneRequest() throws Exception {
        commit(List.of(new StateWrite.CreateTopic(topic(100, 0))));
        commit(List.of(new StateWrite.AddPartitions(topic(200, 1), 100, 0)));
        commit(List.of(new StateWrite.AddPartitions(topic(300, 2), 200, 1)));

        commit(topic(300, 2).partitions().values().stream()
                .<StateWrite>map(each -> new StateWrite.PutPartitionState(each.state(), 0))
                .toList());
        commit(List.of(new StateWrite.MarkTopicDeleting(load().topics().get("t"), 2)));

        // A controller that dies after the first step leaves what the next one can finish.
        Topic marked = load().deletions().get("t").topic();
        multi(TopicRemoval.steps(marked, new WriteEncoder(path -> ""), CHROOT.length())
                .get(0));
        Topic rest = load().deletions().get("t").topic();
        assertThat(rest.partitions()).hasSizeBetween(150, 299);
        commit(List.of(new StateWrite.RemoveTopic(rest)));

        assertThat(load().deletions()).isEmpty();
    }

    @Test
    void shouldStageATopicInRequestsThatFitAndRollBackAnUnfinishedOne() throws Exception {
        List<List<ZkOp>> steps = new WriteEncoder(path -> "")
                .steps(new StateWrite.StagePartitions(topic(300, 1), 0, StateWrite.NO_NODE));
        commitParts(steps.subList(0, steps.size() - 1));
        StateLoader.Loaded.State unfinished = (StateLoader.Loaded.State)
                this.<StateLoader.Loaded>ask(answer -> new StateLoader(session, MANDATE, 1, answer).start());
        assertThat(unfinished.state().topics()).isEmpty();

        commitParts(unfinished.rollback());
        commitParts(steps);

        assertThat(load().topics().get("t")).isEqualTo(topic(300, 1));
    }

    @Test
    void shouldRefuseALongerChroot() {
        assertThatThrownBy(() -> ZkSettings.plain("127.0.0.1:" + server.port() + CHROOT + "c", PATIENCE))
                .hasMessageContaining("at most 4096 bytes");
    }

    private static Topic topic(int partitions, int version) {
        TopicId id = new TopicId(1, 1);
        SortedMap<Integer, VersionedState> states = new TreeMap<>();
        for (int number = 0; number < partitions; number++) {
            PartitionState state = new PartitionState(
                    id,
                    new TopicPartition("t", number),
                    1,
                    0,
                    0,
                    List.of(1),
                    List.of(new Member(1, 1)),
                    List.of(),
                    1,
                    1,
                    Movement.NONE);
            states.put(number, new VersionedState(state, 0));
        }
        return new Topic("t", id, version, 0, new TreeMap<>(), states);
    }

    private void commit(List<StateWrite> writes) throws Exception {
        StateStore.Outcome outcome =
                ask(answer -> new StateStore(session, MANDATE, new TreeMap<>(), SETTINGS).commit(writes, answer));
        assertThat(outcome).isEqualTo(StateStore.Outcome.COMMITTED);
    }

    private void commitParts(List<List<ZkOp>> parts) throws Exception {
        StateStore.Outcome outcome =
                ask(answer -> new StateStore(session, MANDATE, new TreeMap<>(), SETTINGS).commitParts(parts, answer));
        assertThat(outcome).isEqualTo(StateStore.Outcome.COMMITTED);
    }

    private ClusterState load() throws Exception {
        StateLoader.Loaded loaded =
                ask(answer -> new StateLoader(session, MANDATE, StorageFormat.FIRST, answer).start());
        assertThat(loaded).isInstanceOf(StateLoader.Loaded.State.class);
        return ((StateLoader.Loaded.State) loaded).state();
    }

    private void create(Stream<String> paths) throws Exception {
        multi(paths.<ZkOp>map(path -> new ZkOp.Create(path, "", ZkSession.CreateMode.PERSISTENT))
                .toList());
    }

    private void multi(List<ZkOp> operations) throws Exception {
        ZkResult<List<ZkStat>> result = ask(answer -> session.multi(operations, answer));
        assertThat(result.kind()).isEqualTo(ZkResult.Kind.OK);
    }

    private <T> T ask(Consumer<Consumer<T>> question) throws Exception {
        CompletableFuture<T> answer = new CompletableFuture<>();
        loop.execute(() -> question.accept(answer::complete));
        return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
