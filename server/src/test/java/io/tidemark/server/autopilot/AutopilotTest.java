package io.tidemark.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.NextProducerIds;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.VersionedPolicy;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.internal.AutopilotControl;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.runtime.FailureRouter;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.status.States;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The shell, with a controller that has one partition of two replicas. */
final class AutopilotTest {
    private final ManualScheduler time = new ManualScheduler(new ManualClock());
    private final ManualEventLoops loops = new ManualEventLoops(time);
    private final List<Throwable> fatal = new ArrayList<>();
    private Optional<ClusterState> state = Optional.of(cluster(1, "advise"));
    private int failuresLeft;

    private final class Control implements AutopilotControl {
        @Override
        public void view(Consumer<Optional<AutopilotView>> result) {
            result.accept(state.map(now -> new AutopilotView(
                    now.controllerEpoch(),
                    LiveConfig.autopilot(now.policy()),
                    List.of(new AutopilotStatus.Hold("broker-started", false, "broker 1 is newly started", "")),
                    new TreeMap<>(),
                    new TreeSet<>(),
                    List.of())));
        }

        @Override
        public void start(
                int epoch, Duty duty, String reason, ReassignmentSpec spec, Consumer<Optional<String>> refusal) {
            refusal.accept(Optional.empty());
        }

        @Override
        public void cancel(int epoch, String id, List<TopicPartition> partitions, Consumer<Optional<String>> refusal) {
            refusal.accept(Optional.empty());
        }

        @Override
        public void throttle(int epoch, String id, long bytesPerSecond, Consumer<Optional<String>> refusal) {
            refusal.accept(Optional.empty());
        }
    }

    @Test
    void shouldReadEachMinuteOfItsOwnTermUnlessItIsOff() {
        Autopilot autopilot = start(4_096);
        long firstMs = after(2, autopilot).readAtMs();
        assertThat(after(59, autopilot).readAtMs()).isEqualTo(firstMs);
        assertThat(after(1, autopilot).readAtMs()).isEqualTo(firstMs + 60_000);
        assertThat(after(0, autopilot).holds()).hasSize(1);

        state = Optional.of(cluster(3, "off"));
        assertThat(autopilot.snapshot()).isEmpty();
        assertThat(after(300, autopilot).readAtMs()).isZero();
        assertThat(after(0, autopilot).holds()).isEmpty();
    }

    @Test
    void shouldNeitherHaltTheBrokerNorStopAfterABrokenInvariant() {
        failuresLeft = 2;

        assertThat(after(122, start(4_096)).readAtMs()).isPositive();
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldTakeNoReadingThatTheHeapCannotHold() {
        AutopilotStatus status = after(300, start(4_095));

        assertThat(status.readAtMs()).isZero();
        assertThat(status.duties())
                .hasSize(6)
                .allMatch(each -> each.state() == State.STUCK && each.remedy().contains("heap"));
    }

    @Test
    void shouldAskFewBrokersAtOnceAndKeepOnlyTheirOwnReports() {
        Deque<Consumer<Optional<BrokerReplicas>>> calls = new ArrayDeque<>();
        List<SortedMap<Integer, BrokerReplicas>> results = new ArrayList<>();
        new ReplicaSurvey((broker, callback) -> calls.add(callback), Runnable::run, results::add)
                .ask(IntStream.rangeClosed(1, 20).mapToObj(States::broker).toList());

        for (int id = 1; id <= 20; id++) {
            assertThat(calls).hasSize(Math.min(16, 21 - id));
            calls.remove()
                    .accept(id == 1 ? Optional.empty() : Optional.of(new BrokerReplicas(20, List.of(), List.of())));
        }

        assertThat(results)
                .singleElement()
                .satisfies(reports -> assertThat(reports).containsOnlyKeys(20));
    }

    @Test
    void shouldFindPinnedTopics() {
        assertThat(new CommittedCluster(state.orElseThrow()).pinned()).containsExactly("t");
    }

    private Autopilot start(long heapBytes) {
        Autopilot.Ports ports = new Autopilot.Ports(
                "c",
                new Control(),
                () -> state,
                (broker, callback) -> callback.accept(Optional.empty()),
                new Journal(AuditSink.NONE, new SimpleMeterRegistry()),
                new FailureRouter(fatal::add, fatal::add),
                heapBytes);
        Autopilot autopilot = new Autopilot(ports, loops.open("autopilot"), time.clock(), () -> {
            Invariant.check(failuresLeft-- <= 0, "a bug");
            return new Planners(SafetyRules.ALL);
        });
        autopilot.wake();
        return autopilot;
    }

    private AutopilotStatus after(int seconds, Autopilot autopilot) {
        loops.advance(Duration.ofSeconds(seconds));
        return autopilot.snapshot().orElseThrow().status();
    }

    private static ClusterState cluster(int epoch, String mode) {
        TopicId id = new TopicId(1, 1);
        PartitionState partition = new PartitionState(
                id,
                new TopicPartition("t", 0),
                1,
                0,
                0,
                List.of(1, 2),
                List.of(new Member(1, 5)),
                List.of(),
                1,
                1,
                Movement.NONE);
        Topic topic = new Topic(
                "t",
                id,
                0,
                0,
                new TreeMap<>(Map.of(AutopilotSettings.PINNED, "true")),
                new TreeMap<>(Map.of(0, new VersionedState(partition, 0))));
        BrokerPolicy policy =
                BrokerPolicy.NONE.withConfigs(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of("autopilot.mode", mode)));
        return ClusterState.loaded(epoch, List.of(), List.of(topic), List.of(), NextProducerIds.NONE)
                .withPolicy(new VersionedPolicy(policy, 0));
    }
}
