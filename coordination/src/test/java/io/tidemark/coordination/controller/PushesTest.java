package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.NextProducerIds;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pushes to brokers 1 to 10, which respond when the test lets them. */
final class PushesTest {
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final List<Runnable> responses = new ArrayList<>();
    private final ControllerProcess process = new ControllerProcess(1, ensemble, scheduler, null) {
        @Override
        public void push(BrokerRegistration to, Push.Request push, Consumer<Push.@Nullable Answer> answer) {
            pushed.add(push);
            responses.add(() -> answer.accept(new Push.Answer(push.sequence(), Push.Result.APPLIED)));
        }
    };

    // Fails if: the controller builds an update for each broker
    @Test
    void shouldGiveAllBrokersTheSameUpdate() {
        long session = ControllerProcess.makeCluster(ensemble);
        IntStream.rangeClosed(1, 10).forEach(id -> ControllerProcess.register(ensemble, session, id, 1));
        process.session.connect();
        process.controller.start();
        process.loops.runAll();
        process.loops.advance(Duration.ofSeconds(2));
        assertOneUpdate();

        responses.forEach(Runnable::run);
        process.pushed.clear();
        TopicSpec spec = new TopicSpec("t", 2, 3, new TreeMap<>());
        process.controller.request(
                token -> new ClusterEvent.TopicCreationRequested(token, spec, new TopicId(1, 1), 0), answer -> {});
        process.loops.runAll();
        assertOneUpdate();
        assertThat(process.pushed.get(0).update().topics()).hasSize(1);
    }

    private void assertOneUpdate() {
        ClusterUpdate first = process.pushed.get(0).update();
        assertThat(process.pushed)
                .hasSize(10)
                .allSatisfy(push -> assertThat(push.update()).isSameAs(first));
    }

    @Test
    void shouldSendLargePushesInTurnsThatNoSilentBrokerBlocks() {
        Pushes pushes = largePushes();
        assertThat(process.pushed).hasSize(LargePushes.AT_ONCE);

        responses.get(0).run();
        process.loops.runAll();
        assertThat(process.pushed).hasSize(5);

        pushes.end(6);
        process.loops.advance(LargePushes.LONGEST_TURN);
        assertThat(process.pushed)
                .extracting(Push.Request::brokerEpoch)
                .containsExactly(1L, 2L, 3L, 4L, 5L, 7L, 8L, 9L, 10L);
    }

    private Pushes largePushes() {
        TopicId id = new TopicId(1, 1);
        SortedMap<Integer, VersionedState> partitions = new TreeMap<>();
        for (int number = 0; number < LargePushes.MIN_PARTITIONS; number++) {
            PartitionState state = new PartitionState(
                    id,
                    new TopicPartition("t", number),
                    1,
                    0,
                    0,
                    List.of(1),
                    List.of(),
                    List.of(),
                    1,
                    1,
                    Movement.NONE);
            partitions.put(number, new VersionedState(state, 0));
        }
        Topic topic = new Topic("t", id, 0, 0, new TreeMap<>(), partitions);
        ClusterState state = ClusterState.loaded(1, List.of(), List.of(topic), List.of(), NextProducerIds.NONE);
        Pushes pushes = new Pushes(
                new Mandate(1, 0, 1, 0),
                1,
                process,
                process.loops.open("pushes"),
                new SharedUpdates(state, 1),
                new NoOutcome());
        for (int broker = 1; broker <= 10; broker++) {
            Endpoint at = ControllerProcess.address(broker);
            pushes.full(new BrokerRegistration(broker, broker, 1, at, at, at, "", List.of("d"), -1));
        }
        return pushes;
    }

    private static final class NoOutcome implements Pushes.Outcome {
        @Override
        public void deletionsApplied(BrokerRegistration broker, List<ClusterUpdate.DeletedTopic> topics) {
            throw new AssertionError("nothing is deleted");
        }

        @Override
        public void copiesDeleted(int brokerId, List<PartitionState> told) {
            throw new AssertionError("nothing is deleted");
        }

        @Override
        public void deposed(int brokerId) {
            throw new AssertionError("there is no other controller");
        }
    }
}
