package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.AutopilotFixture.GONE;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StopObstacle;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 has one replica, and broker 6 none. */
final class EmptiedBrokersTest {
    private final AutopilotFixture pilot = new AutopilotFixture(2);
    private final MoveFixture moves = pilot.moves;
    private final ClusterFixture cluster = pilot.cluster;
    private ClusterMark mark = ClusterMark.NONE;

    @Test
    void shouldNotKeepOthersFromStoppingUnderAnyControllerUntilItHasReturned() {
        emptyBrokerOne();

        pilot.failOver();

        assertThat(obstacles()).isEmpty();
        cluster.restart(1);
        pilot.lose(1);
        assertThat(obstacles()).containsExactly("1");
    }

    @Test
    void shouldChangeNothingWhileTheAutopilotOnlyAdvises() {
        pilot.mode("advise");
        cluster.register(cluster.registration(6, 1, -1));
        pilot.loseForGood(6);

        assertThat(pilot.view().gone()).containsExactly(6);
        assertThat(obstacles()).containsExactly("6");
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 0"})
    void shouldDelayARestoreOnlyIfItHasReturnedSinceTheBackup(boolean returned, int elections) {
        push();
        emptyBrokerOne();
        push();
        int backup = cluster.writeCount();
        if (returned) {
            cluster.restart(1);
            push();
            pilot.lose(1);
        }

        cluster.failOverAfter(backup);
        cluster.replaceState(RestoreFence.decide(
                        cluster.state(), new RestoreFence.Start(0, true, Optional.of(mark)), SafetyRules.ALL)
                .next());
        cluster.brokersChanged();
        moves.pass(GONE);

        assertThat(pilot.holds()).containsExactly("restore");
        cluster.brokersChanged();
        assertThat(cluster.state().recoveries()).hasSize(elections);
    }

    private void push() {
        mark = mark.after(ClusterUpdates.full(cluster.state(), 2), 1);
    }

    private void emptyBrokerOne() {
        pilot.loseForGood(1);
        pilot.start(Duty.REBUILD, "423");
        assertThat(obstacles()).containsExactly("1");
        moves.inSync(0, ids("234"));
    }

    private List<String> obstacles() {
        return ((Answer.StopObstacles) moves.ask(new ClusterEvent.StopAsked(TOKEN, List.of(5))))
                .obstacles().stream().map(StopObstacle::subject).toList();
    }
}
