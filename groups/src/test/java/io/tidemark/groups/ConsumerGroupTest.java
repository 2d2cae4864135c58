package io.tidemark.groups;

import static io.tidemark.groups.TestShard.DELAY;
import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.ORDERS;
import static io.tidemark.groups.TestShard.REBALANCE;
import static io.tidemark.groups.TestShard.SESSION;
import static io.tidemark.groups.TestShard.heartbeatRequest;
import static io.tidemark.groups.TestShard.id;
import static io.tidemark.groups.TestShard.joinRequest;
import static io.tidemark.groups.TestShard.orders;
import static io.tidemark.groups.TestShard.settings;
import static io.tidemark.groups.TestShard.topics;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Left;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class ConsumerGroupTest {
    private static final Identity A = id("a");
    private static final Identity B = id("b");

    private TestShard shard = new TestShard();

    private Response beat(Identity who, int epoch, SortedSet<PartitionId> owned) {
        return shard.send(t -> heartbeatRequest(t, GROUP, who, epoch, owned));
    }

    private GroupError error(Identity who, int epoch, SortedSet<PartitionId> owned) {
        return TestShard.error(beat(who, epoch, owned));
    }

    private static Assigned assigned(Identity who, int epoch, SortedSet<PartitionId> partitions) {
        return new Assigned(who.memberId(), epoch, TestShard.SESSION, 1_000, partitions);
    }

    private void startRevocation() {
        assertThat(beat(A, 0, orders())).isEqualTo(assigned(A, 1, orders(0, 1, 2, 3)));
        assertThat(beat(B, 0, orders())).isEqualTo(assigned(B, 2, orders()));
        assertThat(beat(A, 1, null)).isEqualTo(assigned(A, 1, orders(0, 2)));
    }

    /** The response that gives B its partitions may be lost, and C then needs one of them. */
    private void startRevocationOfAnUnconfirmedGrant() {
        startRevocation();
        beat(A, 1, orders(0, 2));
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, orders(1, 3)));
        beat(id("c"), 0, orders());
    }

    /** librdkafka confirms only an assignment that differs from the one it has. */
    @Test
    void shouldRevokeAGrantOnlyOnceTheMemberHasConfirmedIt() {
        startRevocationOfAnUnconfirmedGrant();

        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, orders(1, 3)));
        assertThat(beat(B, 2, orders(1, 3))).isEqualTo(assigned(B, 2, orders(1)));
    }

    @Test
    void shouldWaitForThatConfirmationForOneSessionAtMost() {
        startRevocationOfAnUnconfirmedGrant();
        shard.advance(TestShard.SESSION - 1);
        beat(A, 2, null);
        beat(id("c"), 3, null);
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, orders(1, 3)));

        shard.advance(1);

        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, orders(1)));
    }

    @Test
    void shouldHandOverAPartitionOnlyAfterItsOwnerHasConfirmed() {
        startRevocation();
        assertThat(beat(A, 1, orders(0, 1, 2))).isEqualTo(assigned(A, 1, orders(0, 2)));
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, null));
        assertThat(shard.last.records()).isEmpty();
        assertThat(beat(A, 1, orders(0, 2))).isEqualTo(assigned(A, 2, orders(0, 2)));
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 2, orders(1, 3)));
        assertThat(((ConsumerDescription) shard.describe(GROUP)).state()).isEqualTo(GroupState.STABLE);
    }

    @Test
    void shouldFenceAMemberThatDoesNotRevokeInTimeAlsoAfterAFailover() {
        startRevocation();
        shard.failOver();
        for (int ms = 0; ms < REBALANCE; ms += 5_000) {
            assertThat(List.of(error(A, 1, null), error(B, 2, null))).containsOnly(GroupError.NONE);
            shard.advance(5_000);
        }
        assertThat(error(A, 1, null)).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 3, orders(0, 1, 2, 3)));
    }

    @Test
    void shouldApplyANewTimingFromAMembersNextHeartbeatAndAfterAFailover() {
        Map<String, ConsumerTiming> timings = new TreeMap<>(Map.of(GROUP, new ConsumerTiming(10_000, 4_000)));
        shard = new TestShard(TestShard.settings(100, timings::get));
        beat(A, 0, orders());

        timings.put(GROUP, new ConsumerTiming(2_000, 500));
        shard.advance(9_999);
        assertThat(beat(A, 1, null)).isEqualTo(new Assigned("a", 1, 2_000, 500, null));

        timings.put(GROUP, new ConsumerTiming(50_000, 500));
        shard.failOver();
        shard.advance(49_999);
        assertThat(error(A, 1, null)).isEqualTo(GroupError.NONE);

        timings.put(GROUP, new ConsumerTiming(2_000, 500));
        beat(A, 1, null);
        shard.advance(2_000);
        assertThat(error(A, 1, null)).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
    }

    /** KIP-848: the response with the new epoch is lost. */
    @Test
    void shouldAcceptThePreviousEpochIfTheMemberClaimsNoMoreThanItHas() {
        startRevocation();
        beat(A, 1, orders(0, 2));
        assertThat(error(A, 1, orders(0, 1, 2))).isEqualTo(GroupError.FENCED_MEMBER_EPOCH);
        assertThat(error(A, 3, orders(0, 2))).isEqualTo(GroupError.FENCED_MEMBER_EPOCH);
        assertThat(beat(A, 1, orders(0, 2))).isEqualTo(assigned(A, 2, orders(0, 2)));
    }

    /** KAFKA-16367. */
    @Test
    void shouldGiveAFullResponseToARepeatedFullHeartbeat() {
        beat(A, 0, orders());
        assertThat(List.of(beat(A, 1, orders()), beat(A, 1, orders())))
                .containsOnly(assigned(A, 1, orders(0, 1, 2, 3)));
    }

    /** KIP-1251. */
    @Test
    void shouldAcceptACommitOfAnOlderEpochForAPartitionHeldSinceThen() {
        startRevocation();
        assertThat(shard.commit(GROUP, A, 1, 1, 4)).as("while revoking").isEqualTo(GroupError.NONE);
        beat(A, 1, orders(0, 2));
        assertThat(shard.commit(GROUP, A, 1, 1, 5)).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        beat(B, -1, null);
        assertThat(beat(A, 2, null)).isEqualTo(assigned(A, 3, orders(0, 1, 2, 3)));
        assertThat(shard.commit(GROUP, A, 1, 1, 6)).as("given up in between").isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        assertThat(shard.commit(GROUP, A, 1, 0, 7)).isEqualTo(GroupError.NONE);
        assertThat(shard.offsets(GROUP)).containsExactly(7L, 4L);
    }

    @Test
    void shouldRefuseALateCommitForAPartitionReleasedInTheSameEpoch() {
        startRevocation();
        beat(id("c"), 0, orders());
        assertThat(beat(A, 1, orders(0, 2))).isEqualTo(assigned(A, 1, orders(0)));
        assertThat(beat(B, 2, null)).isEqualTo(assigned(B, 3, orders(1)));
        assertThat(shard.commit(GROUP, A, 1, 1, 5)).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        assertThat(shard.commit(GROUP, A, 1, 2, 5)).isEqualTo(GroupError.NONE);
    }

    @Test
    void shouldGiveAReturningStaticMemberItsPartitionsInTheSameEpoch() {
        Identity old = new Identity("a", "i");
        Identity next = new Identity("b", "i");
        beat(old, 0, orders());
        assertThat(error(next, 0, orders())).isEqualTo(GroupError.UNRELEASED_INSTANCE_ID);
        beat(old, -2, null);
        assertThat(beat(next, 0, orders())).isEqualTo(assigned(next, 1, orders(0, 1, 2, 3)));
        assertThat(error(old, 1, null)).isEqualTo(GroupError.FENCED_INSTANCE_ID);
        assertThat(shard.send(t -> new Leave(t, GROUP, List.of(new Identity("", "i")))))
                .isEqualTo(new Left(List.of(GroupError.NONE)));
        assertThat(error(next, 1, null)).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldStartAnEpochOnlyWhenASubscribedTopicChanges() {
        beat(A, 0, orders());
        shard.changeTopics(topics(ORDERS, 4));
        assertThat(beat(A, 1, null)).isEqualTo(assigned(A, 1, null));
        shard.changeTopics(topics(ORDERS, 5));
        shard.failOver();
        assertThat(beat(A, 1, null)).isEqualTo(assigned(A, 2, orders(0, 1, 2, 3, 4)));
    }

    private Response subscribe(int epoch, ResolvedPattern pattern, String assignor) {
        return shard.send(t -> new ConsumerHeartbeat(
                t, GROUP, A, epoch, new Client("", ""), null, REBALANCE, null, pattern, assignor, orders()));
    }

    @Test
    void shouldFollowTheTopicsOfAPattern() {
        assertThat(TestShard.error(subscribe(0, ResolvedPattern.NONE, "none")))
                .isEqualTo(GroupError.UNSUPPORTED_ASSIGNOR);
        assertThat(subscribe(0, new ResolvedPattern("ord.*", new TreeSet<>()), "round-robin"))
                .isEqualTo(assigned(A, 1, orders()));
        ResolvedPattern again =
                new ResolvedPattern(shard.shard.pattern(GROUP, "a").regex(), new TreeSet<>(List.of("orders")));
        assertThat(again.regex()).isEqualTo("ord.*");
        assertThat(subscribe(1, again, null)).isEqualTo(assigned(A, 2, orders(0, 1, 2, 3)));
    }

    @Test
    void shouldChangeProtocolOnlyWhileEmptyBelowFormat4AndKeepOffsets() {
        shard.changeTopics(topics(TestShard.ORDERS, 4).withFormat(3));
        beat(A, 0, orders());
        shard.commit(GROUP, A, 1, 0, 5);
        assertThat(TestShard.error(shard.send(t -> joinRequest(t, GROUP, Identity.NONE, "", false))))
                .isEqualTo(GroupError.INCONSISTENT_GROUP_PROTOCOL);
        beat(A, -1, null);
        shard.send(t -> joinRequest(t, GROUP, Identity.NONE, "", false));
        assertThat(error(A, 0, orders())).isEqualTo(GroupError.GROUP_ID_NOT_FOUND);
        shard.advance(DELAY + SESSION);
        assertThat(beat(A, 0, orders())).isEqualTo(assigned(A, 5, orders(0, 1, 2, 3)));
        assertThat(shard.offsets(GROUP)).containsExactly(5L);
    }

    @Test
    void shouldNotApplyAMembersCommitByNameToANamesakeThatItWasNotAssigned() {
        beat(A, 0, orders());
        shard.changeTopics(topics(new TopicId(9, 9), 4));
        assertThat(shard.commit(GROUP, A, 1, 0, 5)).isEqualTo(GroupError.UNKNOWN_TOPIC_OR_PARTITION);
        beat(A, 1, orders(0, 1, 2, 3));
        assertThat(shard.commit(GROUP, A, 1, 0, 5))
                .as("while it revokes")
                .isEqualTo(GroupError.UNKNOWN_TOPIC_OR_PARTITION);
        beat(A, 1, orders());
        assertThat(shard.commit(GROUP, A, 1, 0, 5)).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        assertThat(shard.offsets(GROUP)).isEmpty();
        assertThat(shard.commit(GROUP, A, 2, 0, 1)).isEqualTo(GroupError.NONE);
    }

    @Test
    void shouldNotTrustTheIdOfANamesakeInTheCommitOfAMemberThatHoldsTheDeletedTopic() {
        beat(A, 0, orders());
        TopicId namesake = new TopicId(9, 9);
        shard.changeTopics(topics(namesake, 4));
        TopicPartition partition = new TopicPartition("orders", 0);
        var offsets = new TreeMap<>(Map.of(partition, new GroupEvent.Commit(5, 0, "", namesake)));

        assertThat(shard.send(t -> new GroupEvent.CommitOffsets(t, GROUP, A, 1, offsets)))
                .isEqualTo(new Response.PartitionResults(
                        new TreeMap<>(Map.of(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION))));
        assertThat(shard.offsets(GROUP)).isEmpty();
    }

    @Test
    void shouldRefuseTooManyMembersAndTooLargeATarget() {
        shard = new TestShard(settings(1));
        beat(A, 0, orders());
        assertThat(error(B, 0, orders())).isEqualTo(GroupError.GROUP_MAX_SIZE_REACHED);
        shard.changeTopics(topics(ORDERS, 1_000));
        assertThat(error(A, 1, null)).isEqualTo(GroupError.UNKNOWN_SERVER_ERROR);
        assertThat(shard.last.records()).isEmpty();
    }

    @Test
    void shouldKeepAMemberWhoseTargetFindsNoRoomAndTryAgainOnlyOnceInAHeartbeatInterval() {
        beat(A, 0, orders());
        shard.heapBytesElsewhere = 1 << 20;
        shard.changeTopics(topics(ORDERS, 5));
        for (int i = 0; i < 20; i++) {
            shard.advance(1_000);
            assertThat(List.of(error(A, 1, null), error(A, 1, null)))
                    .containsOnly(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        }
        assertThat(shard.shard.memoryRefusals()).as("attempts").isEqualTo(20);

        shard.heapBytesElsewhere = 0;
        shard.advance(1_000);
        assertThat(beat(A, 1, null)).isEqualTo(assigned(A, 2, orders(0, 1, 2, 3, 4)));
    }

    private Response match(Identity who, int epoch, ResolvedPattern own, List<ResolvedPattern> all) {
        return shard.send(t -> new ConsumerHeartbeat(
                t, GROUP, who, epoch, new Client("", ""), null, REBALANCE, null, own, null, orders(), all, 0));
    }

    @Test
    void shouldGiveANewTopicToAllMembersWhosePatternsMatchItInOneEpoch() {
        SortedSet<String> none = new TreeSet<>();
        SortedSet<String> found = new TreeSet<>(List.of("orders"));
        ResolvedPattern blind = new ResolvedPattern("ord.*", none, "eve");
        List<ResolvedPattern> before =
                List.of(new ResolvedPattern("ord.*", none, "ann"), new ResolvedPattern("o.*s", none, "bob"), blind);
        match(A, 0, before.get(0), List.of());
        match(B, 0, before.get(1), List.of());
        match(id("c"), 0, blind, List.of());
        assertThat(shard.shard.patterns(GROUP)).isEqualTo(before);
        List<ResolvedPattern> after =
                List.of(before.get(0).withTopics(found), before.get(1).withTopics(found), blind);

        assertThat(match(A, 1, after.get(0), after)).isEqualTo(assigned(A, 4, orders(0, 2)));
        assertThat(match(B, 2, after.get(1), after)).isEqualTo(assigned(B, 4, orders(1, 3)));
        assertThat(match(id("c"), 3, blind, List.of())).isEqualTo(assigned(id("c"), 4, orders()));
    }

    @Test
    void shouldLearnTheViewerOfAStoredPatternWithoutANewEpoch() {
        SortedSet<String> none = new TreeSet<>();
        match(A, 0, new ResolvedPattern("x", none), List.of());
        assertThat(shard.shard.patterns(GROUP)).isEmpty();

        assertThat(match(A, 1, new ResolvedPattern("x", none, "ann"), List.of()))
                .isEqualTo(assigned(A, 1, orders()));
        assertThat(shard.shard.patterns(GROUP)).containsExactly(new ResolvedPattern("x", none, "ann"));
    }

    /** KAFKA-19862, KAFKA-17306: compaction has removed the record in which the former owner gave up the partitions. */
    @Test
    void shouldLoadTheSameStateFromACompactedLog() {
        beat(B, 0, orders());
        beat(A, 0, orders());
        beat(B, 1, orders(1, 3));
        beat(A, 2, null);
        Response before = shard.describe(GROUP);
        shard.failOver();
        assertThat(shard.describe(GROUP)).isEqualTo(before);
        assertThat(beat(id("0"), 0, orders())).as("the owners are known").isEqualTo(assigned(id("0"), 3, orders()));
    }

    @Test
    void shouldDeleteMembersWithoutTheirHead() {
        beat(A, 0, orders());
        shard.log.remove(RecordKey.head(GROUP));
        shard.failOver();
        assertThat(shard.log).isEmpty();
    }

    /** Compaction has removed B's records in favor of a later one, and that was lost with the log's end. */
    @Test
    void shouldReassignThePartitionsOfAMemberThatTheLogLacks() {
        startRevocation();
        beat(A, 1, orders(0, 2));
        beat(B, 2, null);
        shard.log.remove(RecordKey.member(GROUP, B.memberId()));
        shard.failOver();

        assertThat(beat(A, 2, null)).isEqualTo(assigned(A, 3, orders(0, 1, 2, 3)));
        shard.failOver();
        assertThat(beat(A, 3, orders(0, 1, 2, 3))).isEqualTo(assigned(A, 3, orders(0, 1, 2, 3)));
    }

    /** The first leader after that loss lacked B. The next has B's older record. */
    @Test
    void shouldEndTheSharedOwnershipOfAMemberThatReturnsWithAnotherLog() {
        startRevocation();
        beat(A, 1, orders(0, 2));
        beat(B, 2, null);
        RecordKey key = RecordKey.member(GROUP, B.memberId());
        GroupRecord.Value older = shard.log.remove(key);
        shard.failOver();
        beat(A, 2, null);
        beat(A, 3, orders(0, 1, 2, 3));
        shard.log.put(key, older);
        shard.failOver();

        assertThat(beat(A, 3, null)).isEqualTo(assigned(A, 3, orders(0, 2)));
        assertThat(beat(A, 3, orders(0, 2))).isEqualTo(assigned(A, 4, orders(0, 2)));
        assertThat(beat(B, 2, orders(1, 3))).isEqualTo(assigned(B, 4, orders(1, 3)));
    }

    /** The log lacks B, and has an earlier member in its place, whose target is as large but the same as A's. */
    @Test
    void shouldReassignWhenAMissingAndAnExtraMemberHaveTargetsOfOneSize() {
        startRevocation();
        beat(A, 1, orders(0, 2));
        beat(B, 2, null);
        shard.log.remove(RecordKey.member(GROUP, B.memberId()));
        shard.log.put(RecordKey.member(GROUP, "earlier"), shard.log.get(RecordKey.member(GROUP, A.memberId())));
        shard.failOver();

        beat(A, 2, null);

        assertThat(shard.log.values())
                .filteredOn(GroupRecord.ConsumerMember.class::isInstance)
                .flatMap(member -> ((GroupRecord.ConsumerMember) member).target())
                .containsExactlyInAnyOrderElementsOf(orders(0, 1, 2, 3));
    }

    private Response numbered(long sequence, int epoch, SortedSet<PartitionId> owned) {
        SortedSet<String> topics = new TreeSet<>(List.of("orders"));
        return shard.send(t -> new ConsumerHeartbeat(
                t, GROUP, A, epoch, TestShard.CLIENT, null, REBALANCE, topics, null, null, owned, List.of(), sequence));
    }

    // Fails if: Reconciliation.isOutdated() returns false
    @Test
    void shouldReleaseNothingForAHeartbeatThatWasSentBeforeTheAssignment() {
        // The first response is lost, so the second one grants the partitions.
        numbered(2, 0, orders());
        numbered(3, 0, orders());
        beat(B, 0, orders());
        shard.failOver();

        assertThat(numbered(2, 0, orders())).isEqualTo(assigned(A, 1, orders(0, 2)));
        assertThat(numbered(3, 0, orders())).isEqualTo(assigned(A, 1, orders(0, 2)));
        numbered(1, ConsumerHeartbeat.LEAVE, orders());
        assertThat(beat(B, 2, orders())).isEqualTo(assigned(B, 2, orders()));

        numbered(4, 1, orders(0, 2));
        assertThat(beat(B, 2, orders())).isEqualTo(assigned(B, 2, orders(1, 3)));
        numbered(5, 2, orders(0, 2));
        assertThat(shard.last.records()).isEmpty();
    }
}
