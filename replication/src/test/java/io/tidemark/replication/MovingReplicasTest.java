package io.tidemark.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.TestStates;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What broker 1 does about the movements in the states that it is pushed. */
final class MovingReplicasTest {
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final TopicPartition T1 = new TopicPartition("t", 1);
    private static final List<Path> LOGS = List.of(Path.of("/logs"));

    private final SimDisk disk = new SimDisk();
    private ReplicaBroker broker = new ReplicaBroker(disk, LOGS);

    private static PartitionState adding(int brokerId, long rate, PartitionState state) {
        return state.withAssignment(state.replicas(), new Movement(List.of(brokerId), List.of(), rate, List.of()));
    }

    private static PartitionState elsewhere(int epoch, Integer... deleting) {
        return TestStates.led(T0, 2, epoch, epoch, 2, 3)
                .withAssignment(List.of(2, 3), Movement.NONE.withDeleting(List.of(deleting)));
    }

    @Test
    void shouldDeleteACopyOnlyWhenToldToEvenAfterARestart() {
        broker.full(TestStates.led(T0, 2, 0, 0, 1, 2, 3));
        broker.full(elsewhere(1));
        assertThat(broker.logs.find(T0)).isPresent();

        broker.logs.closeAtOnce();
        broker = new ReplicaBroker(disk, LOGS);
        broker.full(elsewhere(2, 1));

        assertThat(broker.logs.find(T0)).isEmpty();
        assertThat(broker.manager.strays()).isEmpty();
    }

    @Test
    void shouldKeepACopyThatWasAddedAgain() {
        broker.full(adding(1, 0, TestStates.led(T0, 2, 1, 2, 2, 3)));

        broker.changed(elsewhere(1, 1));

        assertThat(broker.logs.find(T0)).isPresent();
    }

    @Test
    void shouldKeepTheLogOfAnotherTopicOfThatName() {
        broker.logs.open(T0, new TopicId(404, 404), LogConfig.DEFAULTS);

        broker.full(elsewhere(1, 1));

        assertThat(broker.logs.find(T0)).isPresent();
    }

    // Scenario 52. Fails if: PushedThrottle covers every replica that is out of sync
    @Test
    void shouldThrottleExactlyTheAddingReplicasOutOfSyncAtTheLowestRate() {
        broker.full(adding(3, 100, TestStates.led(T0, 1, 0, 1, 1)), adding(1, 200, TestStates.led(T1, 2, 0, 1, 2)));
        assertThat(Stream.of(1, 2, 3).filter(id -> broker.throttle.covers(T0, id)))
                .containsExactly(3);
        assertThat(broker.throttle.received()).containsExactly(T1);
        assertThat(broker.throttle.bytesPerSecond()).isEqualTo(100);

        broker.changed(adding(3, 100, TestStates.led(T0, 1, 0, 2, 1, 3)));

        assertThat(broker.throttle.covers(T0, 3)).isFalse();
        assertThat(broker.throttle.bytesPerSecond()).isEqualTo(200);
    }

    static List<ClusterUpdate> ends() {
        return List.of(
                ReplicaBroker.update(false, elsewhere(2, 1)),
                ReplicaBroker.update(false, adding(1, 0, TestStates.led(T0, 2, 0, 2, 2, 3))),
                ReplicaBroker.update(true),
                new ClusterUpdate(
                        false,
                        ReplicaBroker.brokers(1, 2, 3),
                        2,
                        List.of(),
                        List.of(new ClusterUpdate.DeletedTopic("t", elsewhere(0).topicId()))));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void shouldEndTheThrottleOnEveryPath(ClusterUpdate end) {
        broker.full(adding(1, 100, TestStates.led(T0, 2, 0, 1, 2, 3)));

        broker.manager.apply(end);

        assertThat(broker.throttle.bytesPerSecond()).isZero();
    }

    @Test
    void shouldCopyNothingDuringAHardPause() {
        broker.full(adding(1, 100, TestStates.led(T0, 2, 0, 1, 2, 3)));
        broker.news();

        broker.changed(adding(1, Movement.PAUSED, TestStates.led(T0, 2, 0, 2, 2, 3)));
        assertThat(broker.news()).contains("unfollow t-0").noneMatch(told -> told.startsWith("follow "));

        broker.changed(adding(1, 100, TestStates.led(T0, 2, 0, 3, 2, 3)));
        assertThat(broker.news()).anyMatch(told -> told.startsWith("follow t-0 from 2"));
    }
}
