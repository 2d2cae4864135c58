package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.PARTITION;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ElectionType;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A controller on a restored ZooKeeper, whose backup has one partition on brokers 1, 2, 3 with broker 1 as leader. */
final class RestoreElectionTest {
    private static final long BEFORE_CLOCK_FLOORS = 0;
    private static final long NOW_MS = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();
    private static final int EPOCH_FLOOR = 86_400;
    private static final TopicPartition ADDED = new TopicPartition("t", 1);

    private final ClusterFixture backup = ClusterFixture.withTopic(3, 1, "unclean.leader.election.enable=true");
    private final SortedMap<Integer, SortedMap<TopicPartition, LogEnd>> disks = new TreeMap<>();
    private final SortedMap<Integer, BrokerRegistration> nodes = new TreeMap<>();
    private final List<Notice> notices = new ArrayList<>();
    private ClusterState state;

    @Test
    void shouldWaitForAllBrokersAndElectTheLongestLogAboveItsEpoch() {
        hold(1, PARTITION, 0, 90);
        hold(3, PARTITION, 70, 20);
        restore(ClusterMark.NONE);

        start(1, 2);
        assertThat(partition(PARTITION).hasLeader()).isFalse();
        start(3);

        assertThat(partition(PARTITION).isrIds()).containsExactly(3);
        assertThat(partition(PARTITION).leader()).isEqualTo(3);
        assertThat(partition(PARTITION).leaderEpoch()).isGreaterThan(70);
    }

    @Test
    void shouldRaiseEpochsAndProducerIdsAboveWhatBrokersReported() {
        Decision fenced = restore(new ClusterMark(9, 4, 500, 7_000, new TreeSet<>()));
        start(1);

        assertThat(ClusterFixture.notices(fenced)).containsExactly(Notice.Kind.ZOOKEEPER_RESTORED);
        assertThat(partition(PARTITION).leaderEpoch()).isGreaterThan(500);
        assertThat(partition(PARTITION).partitionEpoch()).isGreaterThan(500);
        assertThat(firstProducerId()).isEqualTo(7_000);
    }

    @Test
    void shouldTakeOnlyProducerIdsFromTheClockAtAFailover() {
        Decision begun = begin(new RestoreFence.Start(NOW_MS, false, Optional.empty()));
        start(1, 2, 3);

        assertThat(begun.writes()).isEmpty();
        assertThat(firstProducerId()).isEqualTo(Duration.ofDays(1).toMillis() * ProducerIdBlocks.SIZE);
    }

    @Test
    void shouldRaiseEpochsAndKeepTheInSyncSetAtAColdStart() {
        begin(new RestoreFence.Start(NOW_MS, true, Optional.empty()));

        assertThat(partition(PARTITION).leaderEpoch()).isEqualTo(EPOCH_FLOOR);
        assertThat(partition(PARTITION).isr()).isEqualTo(backup.partition().isr());
    }

    @Test
    void shouldRaiseAnEpochThatIsAheadByTheTimeOfEachColdStart() {
        // given: a cold start a day later has put the epoch ahead
        raiseBackupTo(NOW_MS + Duration.ofDays(1).toMillis());

        // when
        begin(new RestoreFence.Start(NOW_MS, true, Optional.empty()));
        int forgotten = partition(PARTITION).leaderEpoch();
        begin(new RestoreFence.Start(NOW_MS + 60_000, true, Optional.empty()));

        // then
        assertThat(forgotten).isEqualTo(EPOCH_FLOOR + ClockFloors.PERIOD);
        assertThat(partition(PARTITION).leaderEpoch()).isEqualTo(forgotten + 60);
    }

    @Test
    void shouldNotTakeAnEpochForAheadBecauseOneClockIsBehind() {
        raiseBackupTo(NOW_MS);

        Decision begun = begin(new RestoreFence.Start(NOW_MS - 3_600_000, true, Optional.empty(), NOW_MS));

        assertThat(begun.writes()).isEmpty();
    }

    private void raiseBackupTo(long wallMs) {
        backup.replaceState(
                begin(new RestoreFence.Start(wallMs, true, Optional.empty())).next());
    }

    @Test
    void shouldNotUseUpTheEpochsForAClockFarInTheFuture() {
        long wrongMs = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

        assertThat(begin(new RestoreFence.Start(wrongMs, true, Optional.empty()))
                        .writes())
                .isEmpty();
    }

    @Test
    void shouldFindReplicasThatMovedToABrokerWhichJoinedAfterTheBackup() {
        hold(2, PARTITION, 0, 5);
        hold(3, PARTITION, 2, 40);
        hold(4, PARTITION, 2, 50);
        restore(new ClusterMark(9, 1, 0, 0, new TreeSet<>(List.of(1, 2, 3, 4))));

        start(1, 2, 3);
        assertThat(partition(PARTITION).hasLeader()).isFalse();
        start(4);

        assertThat(partition(PARTITION).leader()).isEqualTo(4);
        assertThat(partition(PARTITION).replicas()).containsExactly(2, 3, 4);
        assertThat(partition(PARTITION).movement()).isEqualTo(Movement.NONE);
    }

    @Test
    void shouldRecoverPartitionsThatWereAddedAfterTheBackup() {
        TopicPartition third = new TopicPartition("t", 2);
        hold(2, ADDED, -1, 0);
        hold(3, third, 4, 10);
        restore(ClusterMark.NONE);

        start(1, 2);
        Decision tooEarly = on(new ClusterEvent.PartitionsRequested(TOKEN, "t", 2, List.of(), Effect.APPLIED));
        start(3);

        assertThat(((Answer.Refused) ClusterFixture.answer(tooEarly)).message()).contains("restore");
        assertThat(state.topics().get("t").partitions()).containsOnlyKeys(0, 1, 2);
        assertThat(partition(ADDED).hasLeader()).isTrue();
        assertThat(partition(third).leader()).isEqualTo(3);
        assertThat(partition(third).leaderEpoch()).isGreaterThan(4);
    }

    // I23. Fails if: an added partition begins in leader epoch 0, as a forgotten one of its number has
    @Test
    void shouldAddAPartitionAboveTheEpochsThatARestoreHasForgotten() {
        restore(new ClusterMark(9, 1, 40, 0, new TreeSet<>(List.of(1, 2, 3))));
        start(1, 2, 3);

        on(new ClusterEvent.PartitionsRequested(TOKEN, "t", 2, List.of(), Effect.APPLIED));

        assertThat(partition(ADDED).leaderEpoch()).isGreaterThan(40);
        assertThat(partition(ADDED).partitionEpoch()).isZero();
    }

    // Fails if: the recovered partition keeps the tier or mirror state of the one in front of it
    @Test
    void shouldGiveARecoveredPartitionNoOffsetsOfAnother() {
        hold(2, ADDED, 0, 10);
        restore(ClusterMark.NONE);
        ClusterDraft draft = new ClusterDraft(state, SafetyRules.ALL);
        draft.put(RestoreFence.raised(partition(PARTITION), 0)
                .withTier(new TierState(1, -1, 70, true))
                .withMirror(MirrorSteps.restored(MirrorState.copying("old", new UUID(1, 1), 0))
                        .truncatedFrom(90)));
        state = draft.decide().next();

        start(1, 2, 3);

        assertThat(partition(PARTITION).tier().startOffset()).isEqualTo(70);
        assertThat(partition(ADDED).tier())
                .isEqualTo(new TierState(1, partition(ADDED).leaderEpoch()));
        assertThat(partition(ADDED).mirror().mode()).isEqualTo(MirrorState.Mode.STOPPED);
        assertThat(partition(ADDED).mirror().removedBelow()).isZero();
    }

    @Test
    void shouldDropAReassignmentAndTheDeletionThatItOrdered() {
        PartitionMove move = new PartitionMove(
                ClusterFixture.TOPIC_ID,
                PARTITION,
                backup.partition().partitionEpoch(),
                List.of(1, 2, 3),
                List.of(1, 2));
        backup.on(new ClusterEvent.ReassignmentRequested(
                TOKEN, new ReassignmentSpec("shrink", "test", 0, 1, List.of(move)), 0, Effect.APPLIED));
        backup.on(new ClusterEvent.ReassignmentsDue(0));
        backup.on(new ClusterEvent.ReassignmentsDue(0));
        assertThat(backup.partition().movement().deleting()).containsExactly(3);
        hold(3, PARTITION, 5, 10);

        restore(ClusterMark.NONE);
        assertThat(partition(PARTITION).movement()).isEqualTo(Movement.NONE);
        assertThat(state.reassignments()).isEmpty();
        start(1, 2, 3);

        assertThat(partition(PARTITION).leader()).isEqualTo(3);
    }

    @Test
    void shouldCancelOnlyTheMoveWhoseOriginAnElectionChanges() {
        TopicPartition other = new TopicPartition("u", 0);
        TopicId otherId = new TopicId(8, 8);
        backup.on(
                new ClusterEvent.TopicCreationRequested(TOKEN, new TopicSpec("u", 1, 3, new TreeMap<>()), otherId, 0));
        hold(4, PARTITION, 2, 50);
        restore(new ClusterMark(0, 0, 0, 0, new TreeSet<>(List.of(4))));
        start(1, 2, 4);
        List<PartitionMove> moves = List.of(shrinking(PARTITION), shrinking(other));
        on(new ClusterEvent.ReassignmentRequested(
                TOKEN, new ReassignmentSpec("shrink", "test", 0, 2, moves), 0, Effect.APPLIED));

        start(3);
        for (int step = 0; step < 2; step++) {
            on(new ClusterEvent.ReassignmentsDue(0));
        }

        assertThat(partition(PARTITION).replicas()).containsExactly(1, 2, 4);
        assertThat(partition(PARTITION).movement()).isEqualTo(Movement.NONE);
        assertThat(partition(other).movement().isUnderWay()).isTrue();
        assertThat(state.reassignments().get("shrink").marks())
                .containsExactly(Reassignment.Mark.CANCELLED, Reassignment.Mark.OPEN);
        assertThat(notices).anyMatch(notice -> notice.text().startsWith("reassignment shrink does not move t-0"));
    }

    @Test
    void shouldLetAnOperatorElectAmongTheLiveBrokersWhenAllReplicasAreGone() {
        hold(4, PARTITION, 2, 50);
        restore(ClusterMark.NONE);
        start(4);

        on(new ClusterEvent.ElectionRequested(
                TOKEN, ElectionType.UNCLEAN, new TreeSet<>(List.of(PARTITION)), Effect.APPLIED));

        assertThat(partition(PARTITION).leader()).isEqualTo(4);
    }

    private PartitionMove shrinking(TopicPartition name) {
        PartitionState now = partition(name);
        return new PartitionMove(now.topicId(), name, now.partitionEpoch(), now.replicas(), List.of(1, 2));
    }

    private void hold(int brokerId, TopicPartition partition, int lastEpoch, long endOffset) {
        disks.computeIfAbsent(brokerId, id -> new TreeMap<>()).put(partition, new LogEnd(lastEpoch, endOffset));
    }

    private Decision restore(ClusterMark reported) {
        return begin(new RestoreFence.Start(BEFORE_CLOCK_FLOORS, true, Optional.of(reported)));
    }

    private Decision begin(RestoreFence.Start start) {
        backup.newController();
        Decision decision = RestoreFence.decide(backup.state(), start, SafetyRules.ALL);
        state = decision.next();
        return decision;
    }

    private void start(int... brokerIds) {
        for (int id : brokerIds) {
            long continued = id <= 3 ? backup.recorded(id).brokerEpoch() : BrokerRegistration.PROVES_NOTHING;
            nodes.put(id, backup.registration(id, 2, continued));
        }
        on(new ClusterEvent.BrokersChanged(nodes));
    }

    /** Decides the event. Absent brokers are silent, and the others answer from their disks. */
    private Decision on(ClusterEvent event) {
        Decision decision = new ClusterMachine(ClusterFixture.settings()).decide(state, event);
        state = decision.next();
        notices.addAll(decision.notices());
        for (Command.Identify asked : ClusterFixture.all(decision, Command.Identify.class)) {
            on(new ClusterEvent.IdentifyAnswered(asked.at().id(), asked.at().brokerEpoch(), OptionalLong.empty()));
        }
        for (Command.DescribeLogEnds asked : ClusterFixture.all(decision, Command.DescribeLogEnds.class)) {
            SortedMap<TopicPartition, LogEnd> ends =
                    new TreeMap<>(disks.getOrDefault(asked.of().id(), new TreeMap<>()));
            ends.keySet().retainAll(asked.logs().keySet());
            asked.logs().keySet().stream()
                    .filter(name -> state.partition(name) != null)
                    .forEach(name -> ends.putIfAbsent(name, LogEnd.EMPTY));
            on(new ClusterEvent.LogEndsAnswered(
                    asked.round(), asked.of().id(), asked.of().brokerEpoch(), ends));
        }
        return decision;
    }

    private long firstProducerId() {
        Decision decision =
                on(new ClusterEvent.ProducerIdsRequested(TOKEN, 1, nodes.get(1).brokerEpoch()));
        return ((Answer.ProducerIdBlock) ClusterFixture.answer(decision)).firstId();
    }

    private PartitionState partition(TopicPartition name) {
        return state.partition(name).state();
    }
}
