package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A settled {@link MoveFixture} in the mode on, with partitions on 123, 234 and 345; plays the autopilot, whose reassignment is "r". */
final class AutopilotFixture {
    static final Duration SETTLE = AutopilotSettings.DEFAULTS.settle();
    static final Duration GONE = AutopilotSettings.DEFAULTS.gone();

    final MoveFixture moves;
    final ClusterFixture cluster;

    AutopilotFixture(int minIsr) {
        moves = new MoveFixture(3, minIsr);
        cluster = moves.cluster;
        mode("on");
        moves.pass(SETTLE);
    }

    void mode(String mode) {
        ConfigChange change =
                new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of("autopilot.mode", mode)), new TreeSet<>());
        assertThat(moves.ask(new ClusterEvent.BrokerConfigsRequested(TOKEN, change, Effect.APPLIED)))
                .isInstanceOf(Answer.BrokerConfigs.class);
    }

    void alter(BrokerAction action, int broker) {
        assertThat(moves.ask(new ClusterEvent.BrokerAltered(TOKEN, broker, action, Effect.APPLIED)))
                .isInstanceOf(Answer.Brokers.class);
    }

    void lose(int broker) {
        moves.settle(cluster.lose(broker));
    }

    void loseForGood(int broker) {
        lose(broker);
        moves.pass(GONE);
    }

    void failOver() {
        moves.failOver();
        cluster.state()
                .questions()
                .forEach((id, question) -> moves.settle(cluster.on(new ClusterEvent.IdentifyAnswered(
                        id, question.registration().brokerEpoch(), OptionalLong.empty()))));
    }

    AutopilotView view() {
        return ((Answer.Autopilot) moves.ask(new ClusterEvent.AutopilotAsked(TOKEN))).view();
    }

    List<String> holds() {
        return view().holds().stream().map(Hold::kind).toList();
    }

    /** Moves the first partitions to these targets, one at a time; returns the refusal, or "". */
    String start(Duty duty, String... targets) {
        return start(
                "r",
                duty,
                IntStream.range(0, targets.length)
                        .mapToObj(at -> moves.move(at, targets[at]))
                        .toList());
    }

    String start(String id, Duty duty, List<PartitionMove> wanted) {
        return order(
                cluster.state().controllerEpoch(),
                new AutopilotOrder.Start(duty, "why", new ReassignmentSpec(id, "autopilot", RATE, 1, wanted), 0));
    }

    String order(int controllerEpoch, AutopilotOrder order) {
        return moves.ask(new ClusterEvent.AutopilotOrdered(TOKEN, controllerEpoch, order)) instanceof Answer.Refused no
                ? no.message()
                : "";
    }

    /** Of the first partition. */
    long rate() {
        return moves.partition(0).movement().bytesPerSecond();
    }
}
