package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.IsrProposal;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.coordination.controller.ControllerPorts;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What many partitions cost the controller at the simulated ZooKeeper; the figures are printed. Every round trip takes the
 * same simulated time, so the time that passes counts those that follow one another. Brokers are nodes that take every push.
 */
final class ControllerScaleTest {
    private static final int PER_TOPIC = 1_000;
    private static final Duration ONE_WAY = Duration.ofMillis(1);
    private static final Duration SESSION = Duration.ofSeconds(6);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final ManualEventLoops loops = new ManualEventLoops(scheduler);
    private final SimZooKeeper zooKeeper = new SimZooKeeper(
            scheduler.clock(),
            scheduler,
            new SeededRandomness(1),
            new SimZooKeeper.Settings(ONE_WAY, ONE_WAY, SESSION));
    private final ZkTree tree = zooKeeper.tree();
    private final long brokers = tree.openSession();

    private record Cost(long requests, long roundTrips) {}

    // Fails if: StateLoader waits for each answer before the next read, or StateStore sends a multi for each partition
    @Test
    void shouldNeedFewRoundTripsForThousandsOfPartitions() {
        createAndFailOver(3);
    }

    @Test
    @Tag("slow")
    void shouldNeedNoMoreRoundTripsForAHundredThousand() {
        createAndFailOver(100);
    }

    private void createAndFailOver(int topics) {
        int partitions = topics * PER_TOPIC;
        ZkPaths.SKELETON.forEach(path -> tree.create(brokers, path, "", ZkSession.CreateMode.PERSISTENT));
        List.of(1, 2, 3).forEach(this::register);
        ControllerLoop first = stand(1);
        measure("first election", first, state -> true);

        for (int number = 0; number < topics; number++) {
            TopicSpec spec = new TopicSpec("orders-" + number, PER_TOPIC, 3, new TreeMap<>());
            first.request(
                    token -> new ClusterEvent.TopicCreationRequested(token, spec, new TopicId(1, token), token),
                    answer -> {});
        }
        Cost creation = measure(
                "creation of " + partitions, first, state -> state.topics().size() == topics);
        assertThat(creation).isEqualTo(new Cost(topics, 1));
        long bytes = tree.contents().entrySet().stream()
                .mapToLong(node -> node.getKey().length() + node.getValue().length())
                .sum();
        System.out.println("bytes of paths and content for each partition: " + bytes / partitions);

        ControllerLoop standby = stand(3);
        loops.advance(ONE_WAY.multipliedBy(100));
        long beforeRehearsal = zooKeeper.requests();
        standby.rehearse();
        loops.advance(ONE_WAY.multipliedBy(100));
        assertThat(zooKeeper.requests() - beforeRehearsal).as("a warm-up").isBetween(300L, 420L);
        standby.stop();

        first.stop();
        ControllerLoop second = stand(2);
        Cost failover = measure("failover", second, state -> state.topics().size() == topics);
        assertThat(failover.roundTrips()).isLessThan(15);
        assertThat(failover.requests()).isLessThan(partitions + 2 * topics + 30);

        Cost proposals = proposeForOneTopic(second);
        assertThat(proposals.roundTrips()).isLessThan(3);
        assertThat(proposals.requests()).isLessThan(10);

        tree.delete(brokers, ZkPaths.broker(1), ZkSession.ANY_VERSION);
        Cost loss = measure("loss of a broker", second, state -> isLedWithout(1, state));
        assertThat(loss.roundTrips()).isLessThan(6);
        assertThat(loss.requests()).isLessThan(partitions / 400 + 10);
    }

    /** Each leader proposes the set that it has, which costs a write like any other. */
    private Cost proposeForOneTopic(ControllerLoop controller) {
        ClusterState before = controller.state().orElseThrow();
        List<Answer> answers = new ArrayList<>();
        before.topics().values().iterator().next().partitions().values().forEach(each -> {
            PartitionState state = each.state();
            List<IsrProposal.ProposedMember> members = state.isrIds().stream()
                    .map(id -> new IsrProposal.ProposedMember(id, -1))
                    .toList();
            IsrProposal proposal = new IsrProposal(
                    state.topicId(), state.partition(), state.leaderEpoch(), state.partitionEpoch(), members);
            long epoch = Objects.requireNonNull(before.reachable().get(state.leader()))
                    .brokerEpoch();
            controller.request(
                    token -> new ClusterEvent.IsrProposed(token, state.leader(), epoch, proposal), answers::add);
        });
        Cost cost = measure(PER_TOPIC + " proposals", controller, state -> answers.size() == PER_TOPIC);
        assertThat(answers).hasOnlyElementsOfType(Answer.IsrState.class);
        return cost;
    }

    private static boolean isLedWithout(int broker, ClusterState state) {
        return state.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .allMatch(each -> each.state().hasLeader() && !each.state().inIsr(broker));
    }

    private Cost measure(String what, ControllerLoop controller, Predicate<ClusterState> done) {
        long requestsBefore = zooKeeper.requests();

        int ways = 0;
        loops.runAll();
        while (controller
                .state()
                .filter(state -> !state.isStarting())
                .filter(done)
                .isEmpty()) {
            assertThat(ways).as(what).isLessThan(1_000);
            loops.advance(ONE_WAY);
            ways++;
        }
        Cost cost = new Cost(zooKeeper.requests() - requestsBefore, (ways + 1) / 2);
        System.out.println(what + ": " + cost);
        return cost;
    }

    private void register(int id) {
        Endpoint at = new Endpoint("broker", id);
        BrokerRegistration broker = new BrokerRegistration(
                id, -1, id, at, at, at, "", List.of("d" + id), BrokerRegistration.PROVES_NOTHING);
        tree.create(brokers, ZkPaths.broker(id), ZkCodec.encodeBroker(broker), ZkSession.CreateMode.EPHEMERAL);
    }

    private ControllerLoop stand(int id) {
        EventLoop loop = loops.open("controller-" + id);
        Obedient others = new Obedient();
        ControllerLoop controller = new ControllerLoop(
                new ControllerPorts(
                        id,
                        new Endpoint("broker", id),
                        loop,
                        scheduler.clock(),
                        zooKeeper.connect(loop, SESSION),
                        others,
                        "cluster",
                        null),
                new ClusterSettings(SESSION, SESSION, PER_TOPIC, new TopicDefaults(1, 3, 2, false)),
                others);
        controller.start();
        return controller;
    }

    /** Takes every push, and answers no question. */
    private static final class Obedient implements BrokerCommands, ControllerLoop.Listener {
        @Override
        public void push(BrokerRegistration to, Push.Request push, Consumer<Push.@Nullable Answer> answer) {
            answer.accept(new Push.Answer(push.sequence(), Push.Result.APPLIED));
        }

        @Override
        public void identify(BrokerRegistration at, Consumer<@Nullable Identity> answer) {
            answer.accept(null);
        }

        @Override
        public void describeLogEnds(BrokerRegistration of, List<LogQuery> logs, Consumer<@Nullable LogEnds> answer) {
            answer.accept(null);
        }

        @Override
        public void hold(BrokerRegistration to) {}

        @Override
        public void disconnect(int brokerId) {}

        @Override
        public void controllerIs(ZkContent.@Nullable Controller controller) {}

        @Override
        public void tookOffice(int controllerEpoch) {}

        @Override
        public void noticed(Notice notice) {}
    }
}
