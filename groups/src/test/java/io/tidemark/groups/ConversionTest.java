package io.tidemark.groups;

import static io.tidemark.groups.ClassicClient.assignment;
import static io.tidemark.groups.GroupError.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.groups.GroupError.GROUP_ID_NOT_FOUND;
import static io.tidemark.groups.GroupError.ILLEGAL_GENERATION;
import static io.tidemark.groups.GroupError.INCONSISTENT_GROUP_PROTOCOL;
import static io.tidemark.groups.GroupError.NONE;
import static io.tidemark.groups.GroupError.REBALANCE_IN_PROGRESS;
import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.error;
import static io.tidemark.groups.TestShard.id;
import static io.tidemark.groups.TestShard.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.Left;
import io.tidemark.groups.Response.MemberIdRequired;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group changes its protocol while it has members. The assignor deals partitions out by member id, so "z" comes last. */
final class ConversionTest {
    private TestShard shard = new TestShard();
    private ClassicClient old = new ClassicClient(shard);

    @Test
    void shouldHandOverOnlyWhatACooperativeGuestHasGivenUp() {
        startClassic(0, 1, 2, 3);
        Assigned z = (Assigned) join(id("z"));
        assertThat(z.assignment()).isEmpty();
        assertThat(shard.commit(GROUP, old.identity(), old.generation, 1, 5)).isEqualTo(NONE);

        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(old.rejoin(0, 1, 2, 3)).isEqualTo(assignment(0, 2));
        shard.failOver();
        assertThat(beat(z).assignment()).isEmpty();
        assertThat(shard.commit(GROUP, old.identity(), old.generation, 1, 6)).isEqualTo(NONE);
        assertThat(old.rejoin(0, 2)).isEqualTo(assignment(0, 2));

        assertThat(beat(z).assignment()).isEqualTo(orders(1, 3));
        assertThat(old.heartbeat()).isEqualTo(NONE);
        assertThat(mixed().state()).isEqualTo(GroupState.STABLE);
    }

    @Test
    void shouldKeepWhatIsBetweenTheRoundsOfACooperativeRebalance() {
        startClassic(0, 1, 2, 3);
        old.join(0, 1, 2, 3);
        old.sync(Map.of(old.id, assignment(0, 2)));

        Assigned z = (Assigned) join(id("z"));

        assertThat(z.assignment()).isEmpty();
        old.rejoin(0, 2);
        assertThat(beat(z).assignment()).isEqualTo(orders(1, 3));
    }

    @Test
    void shouldWaitForARebalanceAndForUnknownPartitions() {
        old.join();
        assertThat(error(join(id("z")))).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
        shard.advance(TestShard.DELAY);
        old.takeJoin();
        assertThat(error(join(id("z")))).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
        old.sync(Map.of(old.id, assignment(5)));
        assertThat(error(join(id("z")))).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);

        shard.changeTopics(TestShard.topics(TestShard.ORDERS, 6));

        assertThat(((Assigned) join(id("z"))).assignment()).isEqualTo(orders(1, 3));
    }

    // KAFKA-17733
    @Test
    void shouldConvertWithAMemberThatHasNeverSynced() {
        ClassicClient silent = startTwo();
        old.sync(Map.of(old.id, assignment(0, 1, 2, 3)));

        assertThat(error(join(id("z")))).isEqualTo(NONE);

        assertThat(silent.sync()).isEqualTo(assignment());
    }

    @Test
    void shouldNotConvertWhenAPartitionHasSeveralReaders() {
        ClassicClient second = startTwo();
        old.sync(Map.of(old.id, assignment(0), second.id, assignment(0)));

        assertRefused(join(id("z")), GROUP_ID_NOT_FOUND, "several");
    }

    // KAFKA-18134
    @Test
    void shouldRefuseACustomAssignorWithUserDataAndRunOn() {
        old.assignor = "stream";
        startClassic(0, 1, 2, 3);

        assertRefused(join(id("z")), GROUP_ID_NOT_FOUND, "custom assignor");
        assertThat(old.heartbeat()).isEqualTo(NONE);
    }

    @Test
    void shouldAdmitACustomAssignorOnlyWithoutUserData() {
        join(id("z"));
        old.assignor = "mine";
        assertRefused(old.join(), INCONSISTENT_GROUP_PROTOCOL, "custom assignor");

        Bytes plain = old.subscription().replacing(14, 19, new Bytes(new byte[4]));

        assertThat(shard.send(t -> old.request(t, plain, false))).isInstanceOf(Joined.class);
        assertRefused(new ClassicClient(shard).join(), INCONSISTENT_GROUP_PROTOCOL, "all other members");
    }

    @Test
    void shouldConvertNothingForAJoinThatIsRefused() {
        use(TestShard.settings(1));
        startClassic(0, 1, 2, 3);
        long heapBytes = shard.shard.heapBytes();

        assertRefused(join(id("z")), GroupError.GROUP_MAX_SIZE_REACHED, "limit");
        assertRefused(join(id(old.id)), GroupError.INVALID_REQUEST, "classic");

        assertThat(shard.shard.heapBytes()).isEqualTo(heapBytes);
        assertThat(classic().state()).isEqualTo(GroupState.STABLE);
        assertThat(old.heartbeat()).isEqualTo(NONE);
    }

    @Test
    void shouldNameTheCommandThatRaisesTheFormat() {
        Topics latest = TestShard.topics(TestShard.ORDERS, 4);
        shard.changeTopics(latest.withFormat(3));
        join(id("y"));
        assertRefused(old.join(), INCONSISTENT_GROUP_PROTOCOL, "tidemark cluster upgrade-format");
        leave(id("y"));
        startClassic(0);
        assertRefused(join(id("z")), GROUP_ID_NOT_FOUND, "tidemark cluster upgrade-format");

        shard.changeTopics(latest);

        assertThat(error(join(id("z")))).isEqualTo(NONE);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void shouldFollowThePolicy(boolean toConsumer, boolean toClassic) {
        GroupSettings settings = TestShard.settings(
                9, group -> new ConsumerTiming(TestShard.SESSION, 1_000), new Migration(toConsumer, toClassic));
        use(settings);
        startClassic(0);
        assertThat(error(join(id("z")))).isEqualTo(toConsumer ? NONE : GROUP_ID_NOT_FOUND);

        use(settings);
        join(id("z"));
        assertThat(error(old.join())).isEqualTo(toConsumer || toClassic ? NONE : INCONSISTENT_GROUP_PROTOCOL);
        if (toConsumer || toClassic) {
            leave(id("z"));
            old.rejoin();
            assertThat(old.heartbeat()).isEqualTo(toClassic ? REBALANCE_IN_PROGRESS : NONE);
            assertThat(shard.describe(GROUP) instanceof ClassicDescription).isEqualTo(toClassic);
        }
    }

    @Test
    void shouldReplaceAStaticMemberByItsUpgradedInstance() {
        old.instance = "i";
        startClassic(0, 1, 2, 3);

        Assigned z = (Assigned) join(new Identity("z", "i"));

        assertThat(z.assignment()).isEqualTo(orders(0, 1, 2, 3));
        assertThat(old.heartbeat()).isEqualTo(GroupError.FENCED_INSTANCE_ID);
        shard.advance(TestShard.SESSION - 1);
        beat(z);
        shard.advance(2);
        assertThat(beat(z).epoch()).as("the old session has no effect").isEqualTo(z.epoch());
    }

    // KAFKA-17317, KAFKA-19546
    @Test
    void shouldGiveItsOwnTopicsToAStaticMemberThatReplacesTheLastOfKip848() {
        join(new Identity("z", "i"));
        old.instance = "i";
        old.topic = "other";
        Bytes all = assignment(1, "other", IntStream.range(0, 20).toArray());

        assertThat(old.rejoin()).isEqualTo(all);

        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(classic().members()).containsOnlyKeys(old.id);
        assertThat(classic().members().get(old.id).assignment()).isEqualTo(all);
    }

    // KAFKA-18150
    @Test
    void shouldConvertBackAfterLeaveGroupAndFindALeaderAfterALoad() {
        join(new Identity("z", "i"));
        old.rejoin();

        leave(new Identity("", "i"));

        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(old.rejoin()).isEqualTo(assignment(0, 1, 2, 3));
        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(classic().generation()).isEqualTo(old.generation);
        shard.failOver();
        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(shard.commit(GROUP, old.identity(), old.generation, 1, 5)).isEqualTo(NONE);
        assertThat(((Joined) old.join(0, 1, 2, 3)).leader()).isEqualTo(old.id);
    }

    // KAFKA-20272, KAFKA-20273
    @Test
    void shouldAskNoJoinOfAGuestWhosePartitionsStayUntilTheGroupGoesBack() {
        old.topic = "other";
        old.join();
        shard.advance(TestShard.DELAY);
        old.takeJoin();
        old.sync(Map.of(old.id, assignment(1, "other", IntStream.range(0, 20).toArray())));

        join(id("z"));
        assertThat(old.heartbeat()).isEqualTo(NONE);
        assertThat(mixed().state()).isEqualTo(GroupState.STABLE);

        leave(id("z"));
        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        old.topic = "orders";
        old.rejoin();
        old.heartbeat();
        assertThat(classic().members().get(old.id).assignment()).isEqualTo(assignment(0, 1, 2, 3));
    }

    // KAFKA-20272, KAFKA-20273. Java's consumer would reject an assignment with the old topic, and join again without
    // end.
    @Test
    void shouldAssignNoOldTopicToAGuestThatSubscribesAnewWhileItRevokes() {
        startClassic(0, 1, 2, 3);
        join(id("z"));
        old.rejoin(0, 1, 2, 3);
        old.topic = "absent";

        assertThat(old.rejoin(0, 1, 2, 3)).isEqualTo(assignment());
    }

    // KAFKA-20662
    @Test
    void shouldRefuseAMalformedSubscription() {
        join(id("z"));
        byte[] whole = old.subscription(1).toArray();
        int endOfVersion0 = 19;
        List<Bytes> bad = new ArrayList<>(List.of(old.subscription(-1)));
        IntStream.range(0, whole.length)
                .filter(size -> size != endOfVersion0)
                .forEach(size -> bad.add(new Bytes(Arrays.copyOf(whole, size))));
        IntStream.of(2, 14, 19, 31)
                .forEach(at -> bad.add(new Bytes(ByteBuffer.wrap(whole.clone())
                        .putInt(at, Integer.MAX_VALUE)
                        .array())));

        for (Bytes metadata : bad) {
            assertRefused(shard.send(t -> old.request(t, metadata, false)), INCONSISTENT_GROUP_PROTOCOL, "malformed");
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "3, 3", "9, 3"})
    void shouldTellOfAFreedPartitionAndEncodeItInTheGuestsVersion(int subscribed, int assigned) {
        Assigned z = (Assigned) join(id("z"));
        old.version = subscribed;
        old.rejoin();
        assertThat(old.heartbeat()).isEqualTo(NONE);

        beat(z);

        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(old.rejoin()).isEqualTo(assignment(assigned, "orders", 0, 2));
    }

    @Test
    void shouldLetAGuestNoticeThatALateJoinHasChangedItsPartitions() {
        Assigned z = (Assigned) join(id("z"));
        old.rejoin();
        beat(z);

        shard.send(t -> old.request(t, old.subscription(), false));
        shard.failOver();

        assertThat(old.heartbeat()).isEqualTo(ILLEGAL_GENERATION);
    }

    @Test
    void shouldTakeAnEarlierGenerationOnlyForPartitionsThatWereReadThroughout() {
        startClassic(0, 1, 2, 3);
        int earlier = old.generation;
        join(id("z"));
        assertThat(commitInTransaction(earlier, 1)).isEqualTo(NONE);

        assertThat(old.rejoin(0)).isEqualTo(assignment(0, 2));

        for (int partition = 0; partition < 3; partition++) {
            GroupError expected = partition == 0 ? NONE : ILLEGAL_GENERATION;
            assertThat(commitInTransaction(earlier, partition)).isEqualTo(expected);
            assertThat(shard.commit(GROUP, old.identity(), earlier, partition, 1))
                    .isEqualTo(expected);
        }
        assertThat(commitInTransaction(old.generation, 2)).isEqualTo(NONE);
        assertThat(commitInTransaction(old.generation + 1, 2)).isEqualTo(ILLEGAL_GENERATION);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAGuestsOwnSession(boolean failsOver) {
        use(TestShard.settings(9, group -> new ConsumerTiming(100_000, 1_000)));
        startClassic(0, 2);
        join(id("z"));
        if (failsOver) {
            shard.failOver();
        }

        shard.advance(TestShard.SESSION - 1);
        assertThat(mixed().members()).containsKey(old.id);
        shard.advance(1);
        assertThat(mixed().members()).containsOnlyKeys("z");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRemoveAGuestThatOnlySendsHeartbeats(boolean joins) {
        use(TestShard.settings(9, group -> new ConsumerTiming(100_000, 1_000)));
        startClassic(0, 1, 2, 3);
        join(id("z"));
        if (joins) {
            old.join();
        }

        for (int ms = 0; ms < TestShard.REBALANCE; ms += 1_000) {
            assertThat(old.heartbeat()).isEqualTo(joins ? NONE : REBALANCE_IN_PROGRESS);
            shard.advance(1_000);
        }

        assertThat(old.heartbeat()).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldCountAndExpireTheIdsThatItGivesOut() {
        use(TestShard.settings(2, group -> new ConsumerTiming(100_000, 1_000)));
        join(id("z"));
        long heapBytes = shard.shard.heapBytes();
        Supplier<Response> join = () -> shard.send(t -> old.request(t, old.subscription(), true));
        String expired = ((MemberIdRequired) join.get()).memberId();
        assertRefused(join.get(), GroupError.GROUP_MAX_SIZE_REACHED, "limit");
        shard.advance(TestShard.SESSION);
        assertThat(shard.shard.heapBytes()).isEqualTo(heapBytes);

        old.id = ((MemberIdRequired) join.get()).memberId();

        assertThat(join.get()).isInstanceOf(Joined.class);
        for (String other : List.of(expired, "z")) {
            old.id = other;
            assertRefused(join.get(), GroupError.UNKNOWN_MEMBER_ID, "no such member");
        }
    }

    @Test
    void shouldAssignAGuestNoTopicThatItMayNotDescribe() {
        join(id("z"));

        Response response =
                shard.send(t -> old.request(t, old.subscription(), false).seeing("other"::equals));

        assertRefused(response, GroupError.TOPIC_AUTHORIZATION_FAILED, "may not describe");
    }

    @Test
    void shouldDeleteAMemberOfTheOtherProtocolWhoseTombstoneWasMissed() {
        startClassic(0);
        Value classicMember = shard.log.get(RecordKey.member(GROUP, old.id));
        join(id("z"));
        shard.log.put(RecordKey.member(GROUP, "gone"), classicMember);

        shard.failOver();

        assertThat(shard.shard.orphans()).isEqualTo(1);
        assertThat(mixed().members()).containsOnlyKeys(old.id, "z");
    }

    @Test
    void shouldConvertWithAnAssignmentThatEndsBeforeItsUserData() {
        startClassic();
        old.join();
        byte[] whole = assignment(0, 1, 2).toArray();
        old.sync(Map.of(old.id, new Bytes(Arrays.copyOf(whole, whole.length - Integer.BYTES))));

        assertThat(((Assigned) join(id("z"))).assignment()).isEqualTo(orders(3));
    }

    @Test
    void shouldAskForFasterHeartbeatsOnlyForAWhileAfterAChangeAmongGuests() {
        use(TestShard.settings(9, group -> new ConsumerTiming(TestShard.SESSION, 5_000)));
        Assigned z = (Assigned) join(id("z"));
        assertThat(z.heartbeatIntervalMs()).isEqualTo(5_000);
        old.rejoin();

        for (int ms = 0; ms < ClassicGuests.ROLL_MS; ms += 5_000) {
            z = beat(z);
            assertThat(z.heartbeatIntervalMs()).isEqualTo(2_000);
            old.rejoin();
            shard.advance(5_000);
        }

        assertThat(beat(z).heartbeatIntervalMs()).isEqualTo(5_000);
        leave(old.identity());
        assertThat(beat(z).heartbeatIntervalMs()).isEqualTo(2_000);
    }

    @Test
    void shouldRebalanceAGroupWhoseAssignmentKeepsADeletedTopic() {
        startClassic();
        old.join();
        old.sync(Map.of(old.id, assignment(1, "deleted", 0)));

        for (int ms = 0; ms <= ConversionWait.LIMIT_MS; ms += 1_000) {
            assertThat(old.heartbeat()).isEqualTo(NONE);
            assertThat(error(join(id("z")))).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
            shard.advance(1_000);
        }

        assertThat(old.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        old.join();
        old.sync(Map.of(old.id, assignment(1, "deleted", 0)));
        assertThat(error(join(id("z")))).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(old.heartbeat()).as("each generation has its own wait").isEqualTo(NONE);
        old.join();
        old.sync(Map.of(old.id, assignment(0)));
        assertThat(error(join(id("z")))).isEqualTo(NONE);
    }

    @Test
    void shouldWarnOnceOfAGroupThatIsTooLargeToConvertBack() {
        ClassicClient second = new ClassicClient(shard);
        join(id("z"));
        for (ClassicClient guest : List.of(old, second)) {
            guest.topic = "absent";
            guest.padding = GroupSettings.MIN_BATCH_BYTES / 2;
            guest.rejoin();
        }
        leave(id("z"));
        old.rejoin();
        second.rejoin();

        assertThat(old.heartbeat()).isEqualTo(NONE);
        assertThat(shard.shard.warnings().get(GROUP)).contains("bytes for one write");
        assertThat(old.heartbeat()).isEqualTo(NONE);
        assertThat(shard.shard.warnings()).isEmpty();

        leave(second.identity());
        old.rejoin();
        old.heartbeat();
        assertThat(classic().members()).containsOnlyKeys(old.id);
    }

    @Test
    void shouldRepeatARevocationWhoseResponseMayBeLost() {
        Assigned z = (Assigned) join(id("z"));
        old.rejoin();

        assertThat(beatBriefly(z).assignment()).isEqualTo(orders(1, 3));
        assertThat(beatBriefly(z).assignment()).isEqualTo(orders(1, 3));
    }

    @Test
    void shouldRepeatAGrantUntilItIsConfirmedAndForASessionAfterALoad() {
        startClassic(0, 1, 2, 3);
        Assigned z = (Assigned) join(id("z"));
        old.rejoin();

        assertThat(beatBriefly(z).assignment()).isEqualTo(orders(1, 3));
        assertThat(beatBriefly(z).assignment()).isEqualTo(orders(1, 3));
        shard.send(t -> TestShard.heartbeatRequest(t, GROUP, id("z"), z.epoch(), orders(1, 3)));
        assertThat(beatBriefly(z).assignment()).isNull();

        shard.failOver();
        shard.advance(TestShard.SESSION - 1);
        old.heartbeat();
        assertThat(beatBriefly(z).assignment()).isEqualTo(orders(1, 3));
        shard.advance(1);
        assertThat(beatBriefly(z).assignment()).isNull();
    }

    /** Without the optional fields. */
    private Assigned beatBriefly(Assigned member) {
        return (Assigned)
                shard.send(t -> TestShard.heartbeatRequest(t, GROUP, id(member.memberId()), member.epoch(), null));
    }

    private void use(GroupSettings settings) {
        shard = new TestShard(settings);
        old = new ClassicClient(shard);
    }

    private void startClassic(int... partitions) {
        old.join();
        shard.advance(TestShard.DELAY);
        old.takeJoin();
        old.sync(Map.of(old.id, assignment(partitions)));
    }

    /** Returns the follower. Neither has synced. */
    private ClassicClient startTwo() {
        ClassicClient second = new ClassicClient(shard);
        old.join();
        second.join();
        shard.advance(TestShard.DELAY);
        old.takeJoin();
        second.takeJoin();
        return second;
    }

    private Response join(Identity who) {
        return shard.send(t -> TestShard.heartbeatRequest(t, GROUP, who, 0, orders()));
    }

    /** Claims no partition. */
    private Assigned beat(Assigned member) {
        return (Assigned)
                shard.send(t -> TestShard.heartbeatRequest(t, GROUP, id(member.memberId()), member.epoch(), orders()));
    }

    private void leave(Identity who) {
        assertThat(shard.send(t -> new Leave(t, GROUP, List.of(who)))).isEqualTo(new Left(List.of(NONE)));
    }

    private GroupError commitInTransaction(int generation, int partition) {
        var offsets = new TreeMap<>(Map.of(new TopicPartition("orders", partition), new Commit(1, 0, "", null)));
        return error(shard.send(
                t -> new CommitInTransaction(new CommitOffsets(t, GROUP, old.identity(), generation, offsets), 7, 1)));
    }

    private void assertRefused(Response response, GroupError error, String words) {
        assertThat(error(response)).isEqualTo(error);
        assertThat(((Failed) response).message()).contains(words);
        assertThat(shard.last.records()).isEmpty();
    }

    private ConsumerDescription mixed() {
        return (ConsumerDescription) shard.describe(GROUP);
    }

    private ClassicDescription classic() {
        return (ClassicDescription) shard.describe(GROUP);
    }
}
