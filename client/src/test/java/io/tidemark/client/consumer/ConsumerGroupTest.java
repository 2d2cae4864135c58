package io.tidemark.client.consumer;

import static io.tidemark.client.consumer.FakeLeaders.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.FetchOffsetsRequest;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A consumer in a group, with its member and calls, on a loop that the test moves. */
final class ConsumerGroupTest implements RebalanceListener {
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);
    private static final GroupConfig AUTOMATIC = GroupConfig.of("g");
    private static final GroupConfig BY_HAND = AUTOMATIC.withoutAutoCommit();

    private final ManualLoop loop = new ManualLoop();
    private final FakeLeaders brokers = new FakeLeaders(2);
    private final FakeCoordinator coordinator = brokers.coordinator;
    private final List<String> events = new ArrayList<>();
    private final Consumer consumer = new Consumer(
            ConsumerConfig.of(List.of(FakeLeaders.endpoint(1))),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});
    private Runnable whenAssigned = () -> {};
    private Runnable whenRevoked = () -> {};

    @Override
    public void onAssigned(SortedSet<TopicPartition> partitions) {
        events.add("assigned " + partitions);
        whenAssigned.run();
    }

    @Override
    public void onRevoked(SortedSet<TopicPartition> partitions) {
        events.add("revoked " + partitions);
        whenRevoked.run();
    }

    @Override
    public void onLost(SortedSet<TopicPartition> partitions) {
        events.add("lost " + partitions);
    }

    private void run(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            loop.advance(Duration.ofMillis(500));
            brokers.answer();
            loop.run();
        }
    }

    private List<String> poll() {
        List<String> records = consumer.poll(Duration.ZERO).stream()
                .map(record -> record.partition().partition() + "@" + record.offset())
                .toList();
        loop.run();
        return records;
    }

    /** Afterwards the consumer has both partitions, and has fetched what they hold. */
    private void join(GroupConfig config) {
        coordinator.assign(0, 1);
        consumer.subscribe(config, List.of(TOPIC), this);
        run(1);
        assertThat(poll()).isEmpty();
        run(1);
        assertThat(events).containsExactly("assigned [orders-0, orders-1]");
        events.clear();
    }

    private void joinAndReadTwoOfEach(GroupConfig config) {
        appendToEach();
        join(config);
        assertThat(poll()).containsExactlyInAnyOrder("0@0", "0@1", "1@0", "1@1");
    }

    private void appendToEach() {
        brokers.append(0, 2, 10);
        brokers.append(1, 2, 10);
    }

    private CompletableFuture<Void> commit(TopicPartition partition, long offset) {
        CompletableFuture<Void> commit = consumer.commitAsync(new TreeMap<>(Map.of(partition, offset)));
        loop.run();
        return commit;
    }

    private void refuse(Class<?> requests, ErrorCode error) {
        coordinator.refusal = request -> requests.isInstance(request) ? error : ErrorCode.NONE;
    }

    private static ErrorCode errorOf(CompletableFuture<Void> commit) {
        assertThat(commit).isCompletedExceptionally();
        return commit.handle((none, why) -> ((TidemarkException) why).error()).join();
    }

    @Test
    void shouldCommitAutomaticallyOnlyWhatAnEarlierPollReturned() {
        joinAndReadTwoOfEach(AUTOMATIC);
        appendToEach();
        run(8);
        assertThat(coordinator.commits).isEmpty();

        assertThat(poll()).hasSize(4);

        assertThat(coordinator.offsets.values()).hasSize(2).allSatisfy(stored -> {
            assertThat(stored.getOffset()).isEqualTo(2);
            assertThat(stored.getTopicId()).isEqualTo("id");
            assertThat(stored.getLeaderEpoch()).isEqualTo(1);
        });
    }

    @Test
    void shouldResumeAtTheCommittedOffsetWithItsLeaderEpoch() {
        coordinator.store(0, "id", 1, 1);
        appendToEach();
        coordinator.assign(0);
        consumer.subscribe(BY_HAND, List.of(TOPIC));
        run(1);
        poll();

        assertThat(brokers.asked.get(0).call().parts().get(0).lastFetchedEpoch())
                .isEqualTo(1);
        run(1);
        assertThat(poll()).containsExactly("0@1");
    }

    @Test
    void shouldCommitTheStartThatItLookedUpSoThatTheNextOwnerSkipsNothing() {
        appendToEach();
        join(AUTOMATIC.withWhenNoOffset(StartAt.Edge.LATEST));
        run(5);

        assertThat(poll()).isEmpty();
        assertThat(coordinator.offset(0)).isEqualTo(2);
    }

    // Fails if: the earliest offset that was looked up is fetched like a committed one.
    @Test
    void shouldFollowALogStartThatMovesBeforeTheFirstFetch() {
        appendToEach();
        coordinator.assign(0, 1);
        consumer.subscribe(BY_HAND, List.of(TOPIC), this);
        run(1);
        assertThat(poll()).isEmpty();
        loop.advance(Duration.ofMillis(1));
        assertThat(consumer.position(SECOND)).isZero();

        brokers.deleteRecords(1);
        brokers.append(1, 1, 10);
        run(3);

        assertThat(poll()).containsExactlyInAnyOrder("0@0", "0@1", "1@2");
    }

    @Test
    void shouldLetTheListenerSeekBeforeAnyRecord() {
        appendToEach();
        whenAssigned = () -> consumer.seek(SECOND, 1);
        join(BY_HAND);

        assertThat(poll()).containsExactlyInAnyOrder("0@0", "0@1", "1@1");
    }

    @Test
    void shouldReleaseAPartitionOnlyAfterItsCommitAndReturnNothingOfIt() {
        joinAndReadTwoOfEach(AUTOMATIC.withAutoCommitInterval(Duration.ofHours(1)));
        appendToEach();
        coordinator.assign(0);
        run(2);
        assertThat(coordinator.owned()).containsExactly(0, 1);
        refuse(CommitOffsetsRequest.class, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

        assertThat(poll()).containsExactly("0@2", "0@3");
        run(2);
        assertThat(events).containsExactly("revoked [orders-1]");
        assertThat(coordinator.owned()).containsExactly(0, 1);

        coordinator.refusal = request -> ErrorCode.NONE;
        run(1);
        assertThat(coordinator.offset(1)).isEqualTo(2);
        assertThat(coordinator.owned()).containsExactly(0);
        assertThat(consumer.assignment()).containsExactly(FIRST);
        assertThat(errorOf(commit(SECOND, 4))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void shouldReleaseWithoutACommitIfTheListenerThrows() {
        joinAndReadTwoOfEach(AUTOMATIC);
        whenRevoked = () -> consumer.poll(Duration.ZERO);
        coordinator.assign(0);
        run(1);

        assertThatThrownBy(this::poll).hasMessage("a rebalance listener must not poll");

        run(1);
        assertThat(coordinator.commits).isEmpty();
        assertThat(coordinator.owned()).containsExactly(0);
    }

    @Test
    void shouldClaimPartitionsWhileItFetchesTheirOffsetsAndDropThemUnseen() {
        refuse(FetchOffsetsRequest.class, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        coordinator.assign(0, 1);
        consumer.subscribe(BY_HAND, List.of(TOPIC), this);
        run(2);
        assertThat(coordinator.owned()).containsExactly(0, 1);

        coordinator.assign(1);
        run(2);
        coordinator.refusal = request -> ErrorCode.NONE;
        run(1);
        poll();

        assertThat(coordinator.owned()).containsExactly(1);
        assertThat(events).containsExactly("assigned [orders-1]");
    }

    @Test
    void shouldNotLetARetriedCommitOvertakeALaterOne() {
        join(BY_HAND);
        coordinator.losesResponse = request -> request instanceof CommitOffsetsRequest;
        List<CompletableFuture<Void>> commits = List.of(commit(FIRST, 1), commit(FIRST, 2), commit(FIRST, 3));
        coordinator.losesResponse = request -> false;

        run(7);

        assertThat(commits).allSatisfy(commit -> assertThat(commit).isCompleted());
        assertThat(coordinator.commits)
                .extracting(commit -> commit.getOffsets(0).getOffset())
                .containsExactly(1L, 1L, 3L);
    }

    @Test
    void shouldBoundTheCommitsThatWait() {
        join(BY_HAND);
        coordinator.losesResponse = request -> true;
        for (int offset = 0; offset < 10_000; offset++) {
            assertThat(commit(FIRST, offset).isDone()).isFalse();
        }

        assertThat(errorOf(commit(FIRST, 0))).isEqualTo(ErrorCode.THROTTLED);
    }

    @Test
    void shouldRepeatAHeartbeatWhoseResponseWasLost() {
        join(BY_HAND);
        coordinator.assign(0);
        coordinator.losesResponse = request -> true;
        run(1);
        GroupHeartbeatRequest unanswered = coordinator.lastHeartbeat();
        int sent = coordinator.heartbeats.size();
        coordinator.losesResponse = request -> false;

        run(7);
        poll();

        assertThat(coordinator.heartbeats.get(sent)).isEqualTo(unanswered);
        assertThat(events).containsExactly("revoked [orders-1]");
    }

    @Test
    void shouldCommitAtOnceAndKeepItsPartitionsAfterAFailover() {
        joinAndReadTwoOfEach(BY_HAND);
        refuse(Object.class, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        CompletableFuture<Void> commit = consumer.commitAsync();
        run(5);
        assertThat(commit).isNotDone();

        coordinator.broker = 2;
        coordinator.refusal = request -> ErrorCode.NONE;
        loop.advance(Duration.ofMillis(100));

        assertThat(commit).isCompleted();
        run(20);
        poll();
        assertThat(events).isEmpty();
        assertThat(coordinator.joins()).isEqualTo(1);
    }

    @Test
    void shouldNotWaitForASilentCoordinatorOnceAnotherHasTakenOver() {
        join(BY_HAND);
        coordinator.losesResponse = request -> request instanceof CommitOffsetsRequest;
        CompletableFuture<Void> commit = commit(FIRST, 1);
        run(1);
        assertThat(coordinator.commits).hasSize(1);

        coordinator.broker = 2;
        coordinator.losesResponse = request -> false;
        loop.advance(Duration.ofMillis(500));

        assertThat(commit).isCompleted();
    }

    @Test
    void shouldLoseItsPartitionsWhenNoHeartbeatSucceedsForASession() {
        appendToEach();
        join(BY_HAND);
        refuse(Object.class, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        CompletableFuture<Void> commit = commit(FIRST, 1);

        run(12);

        assertThat(poll()).isEmpty();
        assertThat(events).containsExactly("lost [orders-0, orders-1]");
        assertThat(errorOf(commit)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        run(10);
        assertThat(consumer.groupProblem()).contains("COORDINATOR_NOT_AVAILABLE");
    }

    @Test
    void shouldNotCommitOldPositionsAfterItWasFencedAndGotThePartitionsBack() {
        joinAndReadTwoOfEach(BY_HAND);
        coordinator.refusal = request -> coordinator.joins() == 1
                        && request instanceof GroupHeartbeatRequest heartbeat
                        && heartbeat.getMemberEpoch() > 0
                ? ErrorCode.FENCED_MEMBER_EPOCH
                : ErrorCode.NONE;
        run(3);
        assertThat(coordinator.joins()).isEqualTo(2);

        assertThat(errorOf(consumer.commitAsync())).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);

        // A transaction may commit offsets until the next poll, so the new positions are fetched after that.
        coordinator.store(0, "id", 1, 1);
        poll();
        poll();
        run(1);
        assertThat(events).containsExactly("lost [orders-0, orders-1]", "assigned [orders-0, orders-1]");
        assertThat(poll()).containsExactlyInAnyOrder("0@1", "1@0", "1@1");
    }

    @Test
    void shouldGiveTransactionsTheMemberEpochOfTheLastPoll() {
        joinAndReadTwoOfEach(BY_HAND);
        int polledIn = coordinator.epoch;
        coordinator.assign(0, 1);
        run(2);

        assertThat(consumer.groupMembership())
                .isEqualTo(new GroupMembership("g", coordinator.lastHeartbeat().getMemberId(), polledIn, ""));
        assertThat(consumer.positions()).containsEntry(FIRST, CommittedOffset.of("id", 2, 1));
    }

    @Test
    void shouldRefuseTransactionsBesideAutomaticCommits() {
        join(AUTOMATIC);

        assertThatThrownBy(consumer::groupMembership).hasMessageContaining("enable.auto.commit=false");
    }

    @Test
    void shouldWaitForStableOffsets() {
        coordinator.refusal = request -> request instanceof FetchOffsetsRequest fetch && fetch.getRequireStable()
                ? ErrorCode.UNSTABLE_OFFSET_COMMIT
                : ErrorCode.NONE;
        coordinator.assign(0);
        consumer.subscribe(BY_HAND, List.of(TOPIC), this);
        run(15);
        poll();
        assertThat(events).isEmpty();

        coordinator.store(0, "id", 1, 1);
        coordinator.refusal = request -> ErrorCode.NONE;
        run(1);
        poll();
        assertThat(consumer.position(FIRST)).isEqualTo(1);
    }

    @Test
    void shouldLeaveWhileTheApplicationDoesNotPollAndJoinAtItsNextPoll() {
        joinAndReadTwoOfEach(AUTOMATIC.withRebalanceTimeout(Duration.ofSeconds(20)));
        run(19);
        assertThat(coordinator.owned()).containsExactly(0, 1);

        run(5);
        assertThat(coordinator.lastHeartbeat().getMemberEpoch()).isEqualTo(-1);

        poll();
        poll();
        assertThat(events).containsExactly("lost [orders-0, orders-1]", "assigned [orders-0, orders-1]");
        assertThat(coordinator.commits).isEmpty();
    }

    @Test
    void shouldReserveTheStaticMembersPartitionsWhenItLeaves() {
        join(BY_HAND.withInstanceId("a").withRebalanceTimeout(Duration.ofSeconds(3)));
        run(3);

        assertThat(coordinator.lastHeartbeat().getMemberEpoch()).isEqualTo(-2);
        assertThat(coordinator.lastHeartbeat().getInstanceId()).isEqualTo("a");
    }

    @Test
    void shouldStartAfreshInATopicThatWasCreatedAgain() {
        joinAndReadTwoOfEach(BY_HAND);
        assertThat(commit(FIRST, 2)).isCompleted();
        coordinator.losesResponse = request -> true;
        brokers.createAgain("new");
        brokers.append(0, 3, 10);
        run(3);
        assertThat(poll()).isEmpty();
        coordinator.losesResponse = request -> false;

        run(5);
        poll();
        poll();
        run(2);

        assertThat(poll()).containsExactly("0@0", "0@1", "0@2");
        assertThat(events).containsExactly("revoked [orders-0, orders-1]", "assigned [orders-0, orders-1]");
    }

    @Test
    void shouldFailOnACommittedOffsetThatIsOutOfRangeUntilThePartitionIsRevoked() {
        coordinator.store(1, "id", 1, 1);
        appendToEach();
        brokers.deleteRecords(1);
        join(BY_HAND);
        assertThatThrownBy(this::poll).isInstanceOf(OffsetOutOfRangeException.class);

        coordinator.assign(0);
        run(2);

        assertThat(poll()).containsExactly("0@0", "0@1");
        assertThat(poll()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTHORIZATION_FAILED", "INCONSISTENT_GROUP_PROTOCOL", "GROUP_MAX_SIZE_REACHED"})
    void shouldThrowAFinalRefusalUntilItSubscribesAgain(ErrorCode error) {
        join(BY_HAND);
        refuse(GroupHeartbeatRequest.class, error);
        run(2);

        assertThatThrownBy(this::poll).hasMessageStartingWith(error + ": refused");
        assertThatThrownBy(this::poll).hasMessageStartingWith(error + ": refused");
        assertThat(events).containsExactly("lost [orders-0, orders-1]");

        coordinator.refusal = request -> ErrorCode.NONE;
        events.clear();
        join(BY_HAND);
    }

    @Test
    void shouldSayThatBrokersWithoutGroupsNeedAnUpgrade() {
        coordinator.old = List.of(1, 2);
        consumer.subscribe(BY_HAND, List.of(TOPIC));
        run(1);

        assertThatThrownBy(this::poll).hasMessageContaining("has no consumer groups; upgrade all brokers");
    }

    @Test
    void shouldFindTheCoordinatorPastABrokerWithoutGroups() {
        coordinator.old = List.of(1);
        coordinator.broker = 2;

        join(BY_HAND);
    }

    @Test
    void shouldRefuseWhatDoesNotFitItsMode() {
        assertThatThrownBy(consumer::commit).hasMessageContaining("subscribe first");
        assertThatThrownBy(() -> consumer.subscribe(BY_HAND, List.of())).hasMessageContaining("at least one topic");
        join(BY_HAND);

        assertThatThrownBy(() -> consumer.assign(new TreeMap<>())).hasMessageContaining("unsubscribe first");
        assertThatThrownBy(() -> consumer.seek(new TopicPartition(TOPIC, 2), 0)).hasMessageContaining("not assigned");
        assertThatThrownBy(() -> commit(FIRST, -1)).hasMessageContaining("negative");
    }
}
