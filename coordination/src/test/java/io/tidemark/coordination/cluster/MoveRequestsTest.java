package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static io.tidemark.model.ErrorCode.INVALID_REPLICA_ASSIGNMENT;
import static io.tidemark.model.ErrorCode.NONE;
import static io.tidemark.model.ErrorCode.NO_REASSIGNMENT_IN_PROGRESS;
import static io.tidemark.model.ErrorCode.REASSIGNMENT_IN_PROGRESS;
import static io.tidemark.model.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MoveRequestsTest {
    private static final String LEADER_RATE = "leader.replication.throttled.rate";
    private static final String FOLLOWER_RATE = "follower.replication.throttled.rate";

    private final MoveFixture moves = new MoveFixture(2, 2);

    private static PartitionTarget target(int partition, String replicas) {
        return new PartitionTarget(new TopicPartition("t", partition), ids(replicas));
    }

    private Answer ask(String owner, PartitionTarget... targets) {
        return moves.ask(new ClusterEvent.MovesRequested(TOKEN, owner, List.of(targets), 7, 0));
    }

    private static List<ErrorCode> errors(Answer answer) {
        return ((Answer.MoveResults) answer)
                .refusals().stream()
                        .map(each -> each.map(Answer.Refused::error).orElse(NONE))
                        .toList();
    }

    private List<ErrorCode> move(PartitionTarget... targets) {
        return errors(ask("ann", targets));
    }

    private void configure(int broker, Map<String, String> set, Set<String> unset) {
        ConfigChange change = new ConfigChange(broker, new TreeMap<>(set), new TreeSet<>(unset));
        assertThat(moves.ask(new ClusterEvent.BrokerConfigsRequested(TOKEN, change, Effect.APPLIED)))
                .isInstanceOf(Answer.BrokerConfigs.class);
    }

    @Test
    void eachPartitionHasItsOwnResult() {
        assertThat(move(target(9, "12"), target(1, "19"), target(0, "45"), target(2, "-")))
                .containsExactly(
                        UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT, NONE, NO_REASSIGNMENT_IN_PROGRESS);
        moves.finish(0);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids("45"));
    }

    @Test
    void aTargetThatIsReachedOrUnderWayWritesNothing() {
        move(target(0, "45"));
        int writes = moves.cluster.writeCount();
        assertThat(move(target(0, "45"), target(1, moves.partition(1).replicas().toString())))
                .containsExactly(NONE, NONE);
        assertThat(moves.cluster.writeCount()).isEqualTo(writes);
    }

    @Test
    void cancellingOnePartitionLeavesTheOthersMoving() {
        move(target(0, "45"), target(1, "15"));
        assertThat(move(target(0, "-"))).containsExactly(NONE);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids("12"));
        assertThat(moves.partition(1).movement().isUnderWay()).isTrue();
    }

    @Test
    void aMoveThatHasArrivedCannotBeCancelled() {
        move(target(0, "45"));
        moves.inSync(0, moves.partition(0).replicas());
        assertThat(move(target(0, "-"))).containsExactly(NO_REASSIGNMENT_IN_PROGRESS);
    }

    @Test
    void anotherTargetStartsOnceTheFormerMoveHasEnded() {
        moves.start("45");
        assertThat(move(target(0, "19"))).containsExactly(INVALID_REPLICA_ASSIGNMENT);
        assertThat(moves.partition(0).movement().adding()).isEqualTo(ids("45"));

        assertThat(move(target(0, "13"))).containsExactly(REASSIGNMENT_IN_PROGRESS);
        moves.failOver();
        assertThat(move(target(0, "45"))).containsExactly(REASSIGNMENT_IN_PROGRESS);
        moves.delete(0);
        assertThat(move(target(0, "13"))).containsExactly(NONE);
        moves.finish(0);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids("13"));
    }

    @Test
    void theThrottleFollowsTheLowestRateOfTheBrokersInvolved() {
        configure(1, Map.of(LEADER_RATE, "500"), Set.of());
        configure(3, Map.of(LEADER_RATE, "5"), Set.of());
        moves.start("r", 1, moves.move(1, "14"));
        move(target(0, "45"));
        assertThat(moves.partition(0).movement().bytesPerSecond()).isEqualTo(500);

        configure(4, Map.of(FOLLOWER_RATE, "0"), Set.of());
        assertThat(moves.partition(0).movement().bytesPerSecond()).isEqualTo(1);
        assertThat(moves.partition(1).movement().bytesPerSecond()).isEqualTo(MoveFixture.RATE);

        Set<String> all = Set.of(LEADER_RATE, FOLLOWER_RATE, "replica.alter.log.dirs.io.max.bytes.per.second");
        configure(1, Map.of(), all);
        configure(4, Map.of(), all);
        assertThat(moves.partition(0).movement().bytesPerSecond()).isZero();
    }

    @Test
    void aLimitRefusesOnlyTheNewMoves() {
        move(target(0, "45"));
        assertThat(errors(ask("x".repeat(256), target(0, "-"), target(1, "15"))))
                .containsExactly(NONE, ErrorCode.POLICY_VIOLATION);
        assertThat(ask("ann", target(1, "15"), target(1, "-"))).isInstanceOf(Answer.Refused.class);
        assertThat(moves.partition(1).movement().isUnderWay()).isFalse();
    }
}
