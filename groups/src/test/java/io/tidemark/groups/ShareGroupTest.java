package io.tidemark.groups;

import static io.tidemark.groups.TestShard.CLIENT;
import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.ORDERS;
import static io.tidemark.groups.TestShard.RETENTION;
import static io.tidemark.groups.TestShard.SESSION;
import static io.tidemark.groups.TestShard.error;
import static io.tidemark.groups.TestShard.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.QueueSettings.Choices;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRequest.Claim;
import io.tidemark.groups.ShareRequest.DeleteStates;
import io.tidemark.groups.ShareRequest.ReadStates;
import io.tidemark.groups.ShareRequest.Save;
import io.tidemark.groups.ShareRequest.Seek;
import io.tidemark.groups.ShareRequest.ShareHeartbeat;
import io.tidemark.groups.ShareResponse.Claimed;
import io.tidemark.groups.ShareResponse.Fenced;
import io.tidemark.groups.ShareResponse.Saved;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A queue at its coordinator. */
final class ShareGroupTest {
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final TopicPartition NAMED = new TopicPartition("orders", 0);
    private static final DeadLetters TARGET = new DeadLetters("dlq.orders", "ann", "10.0.0.1", true);
    private static final Run DEAD =
            new Run(7, 8, 5, Status.DEAD, 0, "", new ShareState.Dead(ShareState.Cause.REJECTED, TARGET));
    private static final ShareState BUSY = new ShareState(
            20, List.of(new Run(3, 4, 1, Status.HELD, 0, "a", null), DEAD), List.of(new EpochStart(2, 0)), 2);
    private static final ConsumerTiming TIMING = new ConsumerTiming(SESSION, 1_000);

    private Choices choices = Choices.ABSENT;
    private final TestShard shard = new TestShard(TestShard.settings(9, group -> TIMING, this::settings));

    private QueueSettings settings(String group) {
        return group.equals(GROUP) ? new QueueSettings(TIMING, 6, choices) : QueueSettings.DEFAULTS;
    }

    private Response join(String group, String id, boolean isNative) {
        return shard.send(
                t -> new ShareHeartbeat(t, group, id, 0, CLIENT, "rack", new TreeSet<>(List.of("orders")), isNative));
    }

    private Assigned join(String id) {
        return (Assigned) join(GROUP, id, false);
    }

    private Response heartbeat(String id, int epoch) {
        return shard.send(t -> new ShareHeartbeat(t, GROUP, id, epoch, CLIENT, null, null, false));
    }

    private Response claim(PartitionId partition, int leaderEpoch) {
        return shard.send(t -> new Claim(t, GROUP, partition, leaderEpoch));
    }

    private Claimed claim() {
        return (Claimed) claim(FIRST, 3);
    }

    private Response save(Claimed claimed, long sequence, ShareState state) {
        return shard.send(t -> new Save(t, GROUP, FIRST, claimed.claim(), sequence, state));
    }

    private static Seek seek(long token, long offset) {
        return new Seek(token, GROUP, new TreeMap<>(Map.of(NAMED, offset)));
    }

    private SortedMap<TopicPartition, ShareState> states() {
        return ((ShareResponse.States) shard.send(t -> new ReadStates(t, GROUP))).states();
    }

    private List<Long> nextOffsets() {
        return states().values().stream().map(ShareState::next).toList();
    }

    private List<SortedSet<PartitionId>> assignments() {
        return ((ShareResponse.ShareDescription) shard.describe(GROUP))
                .members().values().stream()
                        .map(ShareResponse.Member::assignment)
                        .toList();
    }

    /** Through the encoded records. */
    private void failOver() {
        shard.log.replaceAll((key, value) -> SavedStateTest.reread(new GroupRecord(key, value)));
        long bytes = shard.shard.heapBytes();
        shard.failOver();
        assertThat(shard.shard.heapBytes()).isEqualTo(bytes);
    }

    @Test
    void shouldDividePartitionsAmongKafkasClientsAndGiveAllToOurOwn() {
        join("a");
        join("b");
        join(GROUP, "own", true);
        assertThat(assignments()).containsExactlyInAnyOrder(orders(0, 1), orders(2, 3), orders(0, 1, 2, 3));

        List.of("c", "d", "e").forEach(this::join);
        failOver();

        assertThat(assignments())
                .containsExactlyInAnyOrder(orders(0), orders(0), orders(1), orders(2), orders(3), orders(0, 1, 2, 3));
        assertThat(error(join(GROUP, "seventh", false))).isEqualTo(GroupError.GROUP_MAX_SIZE_REACHED);
        assertThat(join("a").assignment()).hasSize(1);
    }

    @Test
    void shouldRepeatAnAssignmentUntilTheMemberHasItsEpoch() {
        int old = join("a").epoch();
        int current = join("b").epoch();

        assertThat(((Assigned) heartbeat("a", old)).assignment()).hasSize(2);
        failOver();
        assertThat(((Assigned) heartbeat("a", old)).assignment()).hasSize(2);
        assertThat(shard.last.records()).isEmpty();
        assertThat(heartbeat("a", current)).isEqualTo(new Assigned("a", current, SESSION, 1_000, null));
        assertThat(error(heartbeat("a", current + 1))).isEqualTo(GroupError.FENCED_MEMBER_EPOCH);

        shard.advance(SESSION - 1);
        heartbeat("a", current);
        shard.advance(1);
        assertThat(error(heartbeat("b", current))).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
        assertThat(((Assigned) heartbeat("a", current)).assignment()).hasSize(4);
    }

    @Test
    void shouldStoreNothingForARefusedRequestOrADryRun() {
        assertThat(error(heartbeat("a", 1))).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
        assertThat(error(heartbeat("a", 0))).isEqualTo(GroupError.INVALID_REQUEST);
        assertThat(error(join("", "a", false))).isEqualTo(GroupError.INVALID_GROUP_ID);
        assertThat(error(join(GROUP, "a".repeat(1_025), false))).isEqualTo(GroupError.INVALID_REQUEST);
        assertThat(claim(FIRST, 0)).isEqualTo(new Fenced());
        assertThat(shard.send(t -> new GroupEvent.Validation(GROUP, seek(t, 5))))
                .isEqualTo(new Response.PartitionResults(new TreeMap<>(Map.of(NAMED, GroupError.NONE))));

        shard.changeTopics(TestShard.topics(ORDERS, 4).withFormat(StorageFormat.QUEUES - 1));
        assertThat(((Failed) join(GROUP, "a", false)).message()).contains("cluster upgrade-format");
        assertThat(error(shard.send(t -> seek(t, 5)))).isEqualTo(GroupError.UNSUPPORTED_VERSION);

        assertThat(shard.log).isEmpty();
        assertThat(shard.shard.heapBytes()).isZero();
    }

    @Test
    void shouldKeepQueuesAndConsumerGroupsApartEvenWhenEmpty() {
        GroupEvent.Identity nobody = GroupEvent.Identity.NONE;
        shard.send(t -> seek(t, 5));
        shard.commit("consumers", nobody, -1, 0, 1);

        assertThat(error(join("consumers", "a", false))).isEqualTo(GroupError.GROUP_ID_NOT_FOUND);
        assertThat(error(shard.send(t -> TestShard.joinRequest(t, GROUP, nobody, "", false))))
                .isEqualTo(GroupError.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(error(shard.send(t -> TestShard.heartbeatRequest(t, GROUP, nobody, 0, orders()))))
                .isEqualTo(GroupError.GROUP_ID_NOT_FOUND);
        assertThat(error(shard.send(t -> new GroupEvent.Leave(t, GROUP, List.of(nobody)))))
                .isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
        assertThat(shard.commit(GROUP, nobody, -1, 0, 1)).isEqualTo(GroupError.GROUP_ID_NOT_FOUND);
        assertThat(shard.offsets(GROUP)).isEmpty();
        assertThat(((Response.Listed) shard.send(GroupEvent.ListGroups::new)).groups())
                .contains(new Response.Listing(GROUP, GroupType.SHARE, "share", GroupState.EMPTY));
    }

    @Test
    void shouldTakeOnlyNewerSavesOfTheLastClaim() {
        join("a");
        Claimed deposed = claim();
        Claimed current = claim();
        save(current, 2, BUSY);
        failOver();

        assertThat(save(deposed, 9, ShareState.startingAt(1))).isEqualTo(new Fenced());
        assertThat(save(current, 2, ShareState.startingAt(1))).isInstanceOf(Saved.class);
        assertThat(error(save(current, 3, new ShareState(20, List.of(DEAD, DEAD), List.of(), 0))))
                .isEqualTo(GroupError.INVALID_REQUEST);
        assertThat(claim(FIRST, 2)).isEqualTo(new Fenced());
        assertThat(claim(new PartitionId(new TopicId(2, 2), 0), 3)).isEqualTo(new Fenced());
        assertThat(claim().state()).isEqualTo(BUSY);
        assertThat(shard.shard.summaries().get(GROUP).queue())
                .containsEntry(NAMED, new ShareTotals(3, 20, 4, 2, 0, 2, 2));
    }

    /** KAFKA-20742. */
    @Test
    void shouldStartAnAddedPartitionAtItsFirstRecord() {
        int epoch = join("a").epoch();
        PartitionId added = new PartitionId(ORDERS, 5);
        assertThat(error(claim(added, 0))).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);

        shard.changeTopics(TestShard.topics(ORDERS, 6));
        assertThat(((Claimed) claim(added, 0)).state().next()).isEqualTo(ShareState.LOG_START);
        shard.changeTopics(TestShard.topics(ORDERS, 7));

        assertThat(((Assigned) heartbeat("a", epoch)).assignment()).hasSize(7);
        assertThat(nextOffsets()).containsExactly(-1L, -1L, -1L, -1L, -2L, -2L, -2L);
    }

    @Test
    void shouldTakeNoPartitionForAddedBecauseItsTopicNeededSeveralBatches() {
        shard.changeTopics(TestShard.topics(ORDERS, 150));

        assertThat(error(join(GROUP, "a", false))).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        failOver();

        assertThat(join("a").assignment()).hasSize(150);
        assertThat(nextOffsets()).hasSize(150).containsOnly(ShareState.UNSET);
    }

    /** nats-server's issue 6093: otherwise they would count as held for ever once their leader and their member are gone. */
    @Test
    void shouldAskForALeaderWhileRecordsAreHeld() {
        join("a");
        Claimed claimed = claim();

        save(claimed, 1, new ShareState(5, List.of(new Run(3, 4, 1, Status.HELD, 0, "", null)), List.of(), 0));
        assertThat(shard.shard.unattended()).hasSize(1);
        save(claimed, 2, new ShareState(5, List.of(new Run(3, 4, 1, Status.AVAILABLE, 0, "", null)), List.of(), 0));
        assertThat(shard.shard.unattended()).isEmpty();
    }

    /** librdkafka's issue 3255. */
    @Test
    void shouldStartATopicThatIsCreatedUnderAMemberAtItsFirstRecord() {
        shard.changeTopics(new Topics(new TreeMap<>(), id -> false));
        int epoch = join("a").epoch();

        shard.changeTopics(TestShard.topics(ORDERS, 4));
        join("b");
        assertThat(nextOffsets()).hasSize(4).containsOnly(ShareState.LOG_START);

        shard.changeTopics(TestShard.topics(new TopicId(9, 9), 150));
        assertThat(error(heartbeat("a", epoch))).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        failOver();
        heartbeat("a", epoch);
        assertThat(nextOffsets()).hasSize(150).containsOnly(ShareState.LOG_START);
    }

    /** KAFKA-20910. */
    @Test
    void shouldFenceTheLeaderAtASeekAndKeepDeadRuns() {
        join("a");
        Claimed before = claim();
        save(before, 1, BUSY);
        assertThat(shard.shard.unattended()).containsExactly(new ShareResponse.Unattended(GROUP, FIRST, 3));
        assertThat(error(shard.send(t -> seek(t, 5)))).isEqualTo(GroupError.NON_EMPTY_GROUP);
        heartbeat("a", -1);

        shard.send(t -> seek(t, 5));

        assertThat(save(before, 1, BUSY)).isEqualTo(new Fenced());
        assertThat(shard.shard.unattended()).containsExactly(new ShareResponse.Unattended(GROUP, FIRST, -1));
        assertThat(claim().state()).isEqualTo(new ShareState(5, List.of(DEAD), List.of(), 2));
    }

    @Test
    void shouldLeaveNothingOfADeletedQueueAndFenceItsLeader() {
        shard.send(t -> seek(t, 5));
        assertThat(nextOffsets()).containsExactly(5L, -1L, -1L, -1L);
        Claimed before = claim();
        save(before, 1, SavedStateTest.scattered(0));

        assertThat(shard.send(t -> new DeleteStates(t, GROUP, new TreeSet<>(List.of("orders", "other")))))
                .isEqualTo(new ShareResponse.TopicResults(new TreeMap<>(
                        Map.of("orders", GroupError.NONE, "other", GroupError.UNKNOWN_TOPIC_OR_PARTITION))));
        assertThat(shard.log).containsOnlyKeys(RecordKey.head(GROUP));

        shard.send(t -> seek(t, 5));
        save(claim(), 1, SavedStateTest.scattered(0));
        assertThat(save(before, 2, BUSY)).isEqualTo(new Fenced());
        shard.send(t -> new GroupEvent.DeleteGroups(t, new TreeSet<>(List.of(GROUP))));
        assertThat(shard.log).isEmpty();
        assertThat(shard.shard.heapBytes()).isZero();
        assertThat(shard.commit(GROUP, GroupEvent.Identity.NONE, -1, 0, 1)).isEqualTo(GroupError.NONE);
    }

    @Test
    void shouldKeepAnIdleQueueUntilItsTopicIsKnownToBeDeleted() {
        join("a");
        save(claim(), 1, BUSY);
        shard.changeTopics(new Topics(new TreeMap<>(), id -> false));
        shard.advance(2L * RETENTION);
        shard.changeTopics(TestShard.topics(ORDERS, 4));
        shard.advance(2L * RETENTION);

        assertThat(shard.shard.evictable(shard.timeMs)).isEmpty();
        assertThat(shard.log).containsKey(RecordKey.head(GROUP));
        assertThat(states()).containsEntry(NAMED, BUSY);

        shard.changeTopics(TestShard.topics(new TopicId(9, 9), 4));
        assertThat(states()).isEmpty();
        shard.advance(SESSION);
        assertThat(shard.log).isEmpty();
    }

    @Test
    void shouldKeepTheStatesOfAQueueWhoseHeadCannotBeDecoded() {
        shard.send(t -> seek(t, 5));
        shard.log.remove(RecordKey.head(GROUP));
        Map<RecordKey, Value> before = new TreeMap<>(shard.log);

        shard.failOver();
        shard.shard.refuse(new TreeSet<>(List.of(RecordKey.head(GROUP))));
        shard.advance(SESSION);

        assertThat(error(claim(FIRST, 0))).isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(shard.log).isEqualTo(before);
    }

    @Test
    void shouldChangeThePolicyOnlyByAnExplicitSetting() {
        join(GROUP, "own", true);
        join("a");
        Claimed claimed = claim();
        assertThat(claimed.policy()).isEqualTo(new SharePolicy("earliest", null));

        choices = new Choices("latest", "dlq.orders", "ann", "10.0.0.1", true, true, 9);
        assertThat(save(claimed, 1, BUSY)).isEqualTo(new Saved(new SharePolicy("latest", TARGET, true, 9), false));
        choices = Choices.ABSENT;
        failOver();
        assertThat(claim().policy()).isEqualTo(new SharePolicy("latest", TARGET, true, 9));

        choices = new Choices("", "", null, null, null, null, null);
        assertThat(claim().policy()).isEqualTo(new SharePolicy("earliest", null, true, 9));
        choices = new Choices(null, null, null, null, null, false, 0);
        assertThat(claim().policy()).isEqualTo(new SharePolicy("earliest", null));
    }

    @Test
    void shouldTakeSavesButNoNewQueueWhenMemoryIsLow() {
        join("a");
        shard.heapBytesElsewhere = 3 << 18;
        assertThat(error(join("new", "a", false))).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);

        shard.heapBytesElsewhere = 1 << 20;

        assertThat(save(claim(), 1, SavedStateTest.scattered(0)))
                .isEqualTo(new Saved(new SharePolicy("latest", null), true));
        failOver();
        assertThat(claim().state()).isEqualTo(SavedStateTest.scattered(0));
    }

    @Test
    void shouldSaveWithoutTheHoldersIfTheirIdsExceedABatch() {
        join("a");
        List<Run> runs = IntStream.range(0, 40)
                .mapToObj(i -> new Run(i, i, 1, Status.HELD, 0, "x".repeat(1_000) + i, null))
                .toList();

        save(claim(), 1, new ShareState(40, runs, List.of(), 0));

        assertThat(claim().state().runs()).hasSize(40).extracting(Run::holder).containsOnly("");
    }
}
