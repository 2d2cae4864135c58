package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Five brokers and topic "t" of three partitions, the first on brokers 1, 2, ...; plays operator, leaders and the timer. */
final class MoveFixture {
    static final long RATE = 1_000;

    final ClusterFixture cluster = ClusterFixture.ofBrokers(5);
    private long nowMs;
    private long dueMs = Long.MAX_VALUE;

    MoveFixture(int replicas, int minIsr) {
        SortedMap<String, String> configs = new TreeMap<>(Map.of("min.insync.replicas", Integer.toString(minIsr)));
        cluster.on(
                new ClusterEvent.TopicCreationRequested(TOKEN, new TopicSpec("t", 3, replicas, configs), TOPIC_ID, 0));
    }

    /** "341" is brokers 3, 4 and 1; "-" is none. */
    static List<Integer> ids(String digits) {
        return digits.chars()
                .filter(Character::isDigit)
                .mapToObj(digit -> digit - '0')
                .toList();
    }

    PartitionState partition(int number) {
        return Objects.requireNonNull(cluster.state().partition(new TopicPartition("t", number)))
                .state();
    }

    PartitionMove move(int number, String target) {
        PartitionState now = partition(number);
        return new PartitionMove(TOPIC_ID, now.partition(), now.partitionEpoch(), now.replicas(), ids(target));
    }

    Answer start(String id, int batchSize, PartitionMove... moves) {
        return ask(new ClusterEvent.ReassignmentRequested(
                TOKEN, new ReassignmentSpec(id, "ann", RATE, batchSize, List.of(moves)), 0, Effect.APPLIED));
    }

    /** Reassignment "r" of the first partition. */
    void start(String target) {
        start("r", 1, move(0, target));
    }

    Answer alter(ReassignmentAction action) {
        return ask(new ClusterEvent.ReassignmentAltered(TOKEN, "r", action, Effect.APPLIED));
    }

    Answer ask(ClusterEvent.Request request) {
        return ClusterFixture.answer(settle(cluster.on(request)));
    }

    ReassignmentStatus status() {
        return ((Answer.Reassignments) ask(new ClusterEvent.ReassignmentsAsked(TOKEN, "r")))
                .statuses()
                .get(0);
    }

    List<Step> steps() {
        return status().moves().stream().map(ReassignmentStatus.Move::step).toList();
    }

    /** Fires the timer of reassignments for as long as decisions set it. */
    Decision settle(Decision decision) {
        ClusterFixture.all(decision, Command.StartTimer.class).stream()
                .filter(timer -> timer.event() instanceof ClusterEvent.ReassignmentsDue)
                .forEach(timer -> dueMs = nowMs + timer.delay().toMillis());
        pass(Duration.ZERO);
        return decision;
    }

    /** The wall clock, which begins at midnight, moves on; the timer fires if it is due then. */
    void pass(Duration time) {
        nowMs += time.toMillis();
        cluster.timeIs(nowMs);
        if (dueMs <= nowMs) {
            dueMs = Long.MAX_VALUE;
            settle(cluster.on(new ClusterEvent.ReassignmentsDue(nowMs)));
        }
    }

    void failOver() {
        dueMs = Long.MAX_VALUE;
        cluster.failOverAfter(cluster.writeCount());
        settle(cluster.brokersChanged());
    }

    void inSync(int number, List<Integer> brokers) {
        settle(propose(number, brokers));
    }

    /** The leader's proposal alone: the step that follows from it is not taken. */
    Decision propose(int number, List<Integer> brokers) {
        PartitionState now = partition(number);
        List<IsrProposal.ProposedMember> members = brokers.stream()
                .map(id -> new IsrProposal.ProposedMember(id, cluster.node(id).brokerEpoch()))
                .toList();
        return cluster.on(new ClusterEvent.IsrProposed(
                TOKEN,
                now.leader(),
                cluster.node(now.leader()).brokerEpoch(),
                new IsrProposal(TOPIC_ID, now.partition(), now.leaderEpoch(), now.partitionEpoch(), members)));
    }

    /** Registered brokers confirm what they were told to delete. */
    void delete(int number) {
        PartitionState told = partition(number);
        told.movement().deleting().stream()
                .filter(cluster.state().registrations()::containsKey)
                .forEach(broker -> settle(cluster.on(new ClusterEvent.CopiesDeleted(broker, List.of(told)))));
    }

    /** All replicas catch up, and old copies are deleted. */
    void finish(int number) {
        inSync(number, partition(number).replicas());
        delete(number);
    }
}
