package io.tidemark.server.share;

import static io.tidemark.server.share.LeaderRig.FIRST;
import static io.tidemark.server.share.LeaderRig.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.StorageFormat;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.share.LeaderRig.Coordinator;
import io.tidemark.server.share.LeaderRig.Reply;
import io.tidemark.server.share.LeaderRig.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What members get from a leader, with each claim, read and save in the test's hand. */
final class ShareLeaderTest {
    private final LeaderRig rig = new LeaderRig();
    private final Worker ann = rig.worker("ann");
    private final Worker bob = rig.worker("bob");

    private static Acknowledgement accept(long first, long last) {
        return new Acknowledgement(first, last, Acknowledgement.Type.ACCEPT);
    }

    private static Acknowledgement release(long first, long last) {
        return new Acknowledgement(first, last, Acknowledgement.Type.RELEASE);
    }

    private void limit(int deliveries, int unfinished) {
        rig.settings = new ShareSettings(30_000, deliveries, unfinished, 0, 0, false, true);
    }

    @AfterEach
    void leavesNoMemoryAndNoTimer() {
        rig.resume(Coordinator.RESPONDS);
        rig.pass(2L * ShareSessions.IDLE_MS);

        ShareLimits limits = rig.limits;
        assertThat(List.of(
                        limits.stateBytes(),
                        limits.sessions(),
                        limits.sessionBytes(),
                        limits.requestBytes(),
                        limits.responseBytes()))
                .allSatisfy(
                        limit -> assertThat(limit.used()).as(limit.resource()).isZero());
        assertThat(rig.registry.get("tidemark.share.fetches").gauge().value()).isZero();
        assertThat(rig.first.watchers).isEmpty();
        assertThat(rig.scheduler.size()).isZero();
    }

    private static LeaderRig withHeldRecords(SafetyRule... waived) {
        LeaderRig other = new LeaderRig(waived);
        other.first.append(1, 5);
        assertThat(other.worker("ann").fetch(5).text()).isEqualTo("p0 0-4x1");
        return other;
    }

    private static Reply acknowledgeAsHolder(LeaderRig other, Acknowledgement acknowledgement) {
        Worker holder = other.worker("ann");
        holder.epoch = 1;
        return holder.acknowledge(acknowledgement);
    }

    private static Reply unsavedAccept(SafetyRule... waived) {
        LeaderRig other = withHeldRecords(waived);
        other.coordinator = Coordinator.HOLDS;
        return acknowledgeAsHolder(other, accept(0, 4));
    }

    private static Reply unsavedDelivery(SafetyRule... waived) {
        LeaderRig other = withHeldRecords(waived);
        other.coordinator = Coordinator.HOLDS;
        other.first.append(1, 5);
        return other.worker("bob").fetch(5);
    }

    private static Reply fetchBeforeRelease(SafetyRule... waived) {
        LeaderRig other = withHeldRecords(waived);
        Reply waiting = other.worker("bob").fetch(5);
        acknowledgeAsHolder(other, release(0, 4));
        return waiting;
    }

    @Test
    void shouldConfirmAnAcceptOnlyWhenItIsSaved() {
        assertThat(unsavedAccept().text()).isEqualTo("waits");
        assertThat(unsavedAccept(SafetyRule.SHARE_ACK_WHEN_SAVED).text()).isEqualTo("p0");
    }

    @Test
    void shouldDeliverOnlyWhatIsSaved() {
        assertThat(unsavedDelivery().text()).isEqualTo("waits");
        assertThat(unsavedDelivery(SafetyRule.DELIVERY_WHEN_SAVED).text()).isEqualTo("p0 5-9x1");
    }

    @Test
    void shouldWakeAFetchForReleasedRecords() {
        assertThat(fetchBeforeRelease().text()).isEqualTo("p0 0-4x2");
        assertThat(fetchBeforeRelease(SafetyRule.RELEASE_WAKES_FETCH).text()).isEqualTo("waits");
    }

    @Test
    void shouldNeedOneReadAndOneSaveForAcceptsAndTheNextRecords() {
        rig.first.append(30, 16);
        assertThat(ann.fetch(100).text()).isEqualTo("p0 0-99x1");
        rig.calls.clear();
        rig.first.reads.set(0);

        rig.holdsReads = true;
        Reply next = ann.fetch(100, accept(0, 99));
        rig.resume(Coordinator.RESPONDS);
        rig.pass(1_000);

        assertThat(next.text()).isEqualTo("p0 100-199x1");
        assertThat(next.baseOffsets()).containsExactly(96L, 112L, 128L, 144L, 160L, 176L, 192L);
        assertThat(rig.calls).hasSize(1);
        assertThat(rig.first.reads).hasValue(1);
    }

    @Test
    void shouldWakeOneFetchForANewRecordInTheOrderOfArrival() {
        Reply earlier = ann.fetch(10);
        Reply later = bob.fetch(10);

        rig.first.append(1, 1);

        assertThat(earlier.text()).isEqualTo("p0 0-0x1");
        rig.pass(4_999);
        assertThat(later.text()).isEqualTo("waits");
        rig.pass(1);
        assertThat(later.text()).isEqualTo("");
        assertThat(rig.first.reads).hasValue(1);
    }

    @Test
    void shouldSaveTheAcceptsOfAFetchThatWaits() {
        rig.first.append(1, 5);
        ann.fetch(5);
        Reply waiting = ann.fetch(5, accept(0, 4));

        rig.pass(SavedProgress.LINGER_MS);

        assertThat(rig.first.stored.runs()).isEmpty();
        assertThat(waiting.text()).isEqualTo("waits");
        waiting.waiting().cancel();
        assertThat(waiting.text()).isEqualTo("p0");
    }

    @Test
    void shouldLetFetchesWithoutAWaitTakeTheirTurns() {
        rig.first.append(1, 100);
        ann.fetch(0);
        rig.holdsReads = true;
        List<Reply> replies = IntStream.range(0, 102)
                .mapToObj(i -> rig.worker("w" + i).fetchWithin(0, 1))
                .toList();

        rig.resume(Coordinator.RESPONDS);
        rig.pass(0);

        assertThat(replies.stream().map(Reply::text))
                .containsExactlyElementsOf(IntStream.range(0, 102)
                        .mapToObj(i -> i < 100 ? "p0 " + i + "-" + i + "x1" : "")
                        .toList());
    }

    @Test
    void shouldTakePartitionsInTurnAndSaveThemInOneCall() {
        Worker both = rig.worker("both", FIRST, SECOND);
        rig.first.append(3, 5);
        rig.second.append(3, 5);
        both.fetch(0);

        assertThat(both.fetch(5).text()).isEqualTo("p0 0-4x1");
        assertThat(both.fetch(5).text()).isEqualTo("p1 0-4x1");
        rig.calls.clear();
        assertThat(both.fetch(15).text()).isEqualTo("p0 5-14x1; p1 5-9x1");
        assertThat(rig.calls).singleElement().satisfies(call -> assertThat(call).hasSize(2));
    }

    @Test
    void shouldExceedTheByteLimitOnlyWithTheFirstBatch() {
        Worker both = rig.worker("both", FIRST, SECOND);
        rig.first.append(3, 5);
        rig.second.append(3, 5);
        both.fetch(0);

        both.maxBytes = 0;
        assertThat(both.fetch(100).text()).isEqualTo("p0 0-4x1");
        both.maxBytes = 300;
        assertThat(both.fetch(100).text()).isEqualTo("p1 0-4x1");
    }

    @Test
    void shouldGatherScatteredRecordsAndSendOnlyTheirBatches() {
        rig.first.append(150, 10);
        ann.fetch(1_490);
        ann.acknowledge(release(3, 3), release(25, 31), release(800, 800));

        Reply reply = bob.fetch(100);

        assertThat(reply.text()).isEqualTo("p0 3-3x2 25-29x2 30-31x2 800-800x2 1490-1499x1");
        assertThat(reply.baseOffsets()).containsExactly(0L, 20L, 30L, 800L, 1490L);
    }

    // KAFKA-17541 and KAFKA-19972: a record that crashed its consumers took its neighbours with it.
    @Test
    void shouldGiveKafkasConsumerOneLastAttemptAtATime() {
        limit(2, 100);
        rig.first.append(1, 3);
        ann.fetch(3);

        assertThat(ann.fetch(3, release(0, 2)).text()).isEqualTo("p0 0-0x2");
        assertThat(ann.fetch(3).text()).isEqualTo("waits");
        assertThat(bob.fetch(3).text()).isEqualTo("p0 1-1x2");
        assertThat(ann.fetch(3, accept(0, 0)).text()).isEqualTo("p0 2-2x2");
    }

    @Test
    void shouldDeliverALastAttemptWithoutRecordsOfOtherPartitions() {
        limit(2, 100);
        Worker both = rig.worker("both", FIRST, SECOND);
        rig.first.append(1, 2);
        both.fetch(2);
        rig.second.append(1, 2);

        assertThat(both.fetch(10, release(0, 1)).text()).isEqualTo("p0; p1 0-1x1");
        rig.second.append(1, 2);
        assertThat(both.fetch(10).text()).isEqualTo("p0 0-0x2");
    }

    // KAFKA-18084 and KAFKA-19476: a failed write rolled back a record whose lock had expired meanwhile.
    @Test
    void shouldNotReturnARecordWhoseLockEndsWhileItsAcceptIsSaved() {
        rig.first.append(1, 1);
        ann.fetch(1);
        rig.pass(29_000);
        rig.coordinator = Coordinator.HOLDS;
        Reply accepted = ann.acknowledge(accept(0, 0));
        Reply repeated = ann.acknowledge(accept(0, 0));
        Reply waiting = bob.fetch(1);
        rig.pass(2_000);

        rig.resume(Coordinator.FAILS);
        assertThat(accepted.text()).isEqualTo("waits");
        assertThat(repeated.text()).isEqualTo("waits");
        rig.resume(Coordinator.RESPONDS);
        rig.pass(5_000);

        assertThat(accepted.text()).isEqualTo("p0");
        assertThat(repeated.text()).isEqualTo("p0");
        assertThat(waiting.text()).isEqualTo("");
        assertThat(rig.first.stored.runs()).isEmpty();
    }

    // KAFKA-19227: at the limit, a fetch that carried accepts waited for its whole time.
    @Test
    void shouldGiveAFetchTheRoomThatItsAcceptsMake() {
        limit(5, 10);
        rig.first.append(1, 30);
        assertThat(ann.fetch(30).text()).isEqualTo("p0 0-9x1");
        assertThat(bob.fetch(30).text()).isEqualTo("waits");

        assertThat(ann.fetch(30, accept(0, 9)).text()).isEqualTo("p0 10-19x1");
    }

    // KAFKA-19950: the close of an old connection released the records of a new share session.
    @Test
    void shouldReleaseRecordsOnlyWithTheConnectionThatFetchedLast() {
        rig.first.append(1, 5);
        ann.fetch(5);
        Object old = ann.connection;
        ann.connection = new Object();
        ann.epoch = SharePort.OPEN;
        Reply own = ann.fetch(5);
        Reply other = bob.fetch(5);

        rig.api.onClosed(old);
        assertThat(ann.acknowledge(accept(0, 1)).text()).isEqualTo("p0");
        rig.api.onClosed(ann.connection);

        assertThat(own.text()).isEqualTo("");
        assertThat(other.text()).isEqualTo("p0 2-4x2");
    }

    @Test
    void shouldGiveUpNothingBecauseTheBrokerStops() {
        limit(1, 10);
        rig.first.append(1, 5);
        ann.fetch(5);
        Reply waiting = bob.fetch(5);

        rig.isStopping = true;
        rig.api.onClosed(ann.connection);
        rig.pass(1_000);
        rig.leader.close();

        assertThat(rig.first.stored.givenUp()).isZero();
        assertThat(waiting.text()).isEqualTo("");
    }

    // KAFKA-20910: a leader kept its state after the offsets of an empty group were changed.
    @Test
    void shouldNoticeASeekWhenAMemberComes() {
        rig.first.append(1, 5);
        ann.fetch(5);
        assertThat(ann.close(accept(0, 4)).text()).isEqualTo("p0");

        rig.first.seek(2);

        assertThat(bob.fetch(5).text()).isEqualTo("");
        assertThat(bob.fetch(5).text()).isEqualTo("p0 2-4x1");
    }

    @Test
    void shouldNoticeALostClaimWhileIdleAndWriteNothingToCheckIt() {
        Reply waiting = ann.fetchWithin(60_000, 5);
        rig.pass(LedQueue.TICK_MS);
        assertThat(rig.first.sequence).isEqualTo(1);

        rig.first.seek(0);
        assertThat(waiting.text()).isEqualTo("waits");
        rig.pass(LedQueue.TICK_MS);

        assertThat(waiting.text()).isEqualTo("");
    }

    // KAFKA-20736: after a new assignment, the old holder could not accept.
    @Test
    void shouldTakeAcceptsForAPartitionThatLeftTheSession() {
        rig.first.append(1, 5);
        ann.fetch(5);
        rig.worker("ann", SECOND).fetch(0);
        bob.fetch(5);

        assertThat(ann.acknowledge(accept(0, 4)).text()).isEqualTo("p0");
    }

    // KAFKA-19389 and KAFKA-19567: fetches that had ended stayed in memory.
    @Test
    void shouldRespondToAllWaitingFetchesWhenTheLeaderMoves() {
        List<Reply> replies = IntStream.range(0, 200)
                .mapToObj(i -> rig.worker("w" + i, FIRST, SECOND).fetch(1))
                .toList();
        rig.coordinator = Coordinator.HOLDS;
        rig.first.append(1, 10);
        assertThat(rig.limits.responseBytes().used()).isPositive();

        rig.first.lead(false);

        assertThat(replies.subList(0, 10)).extracting(Reply::text).containsOnly("");
        assertThat(replies.subList(10, 200)).extracting(Reply::text).containsOnly("p0 fetch:NOT_LEADER_OR_FOLLOWER");
        assertThat(rig.limits.responseBytes().used()).isZero();
    }

    @Test
    void shouldRevealNothingAfterAnotherLeaderHasClaimed() {
        rig.first.append(1, 10);
        ann.fetch(5);
        rig.coordinator = Coordinator.REFUSES;

        assertThat(ann.fetch(5, accept(0, 4)).text()).isEqualTo("p0 ack:NOT_LEADER_OR_FOLLOWER");
        assertThat(ann.acknowledge(accept(0, 4)).text()).isEqualTo("p0 ack:INVALID_RECORD_STATE");
        ann.isNative = true;
        assertThat(ann.acknowledge(accept(0, 4)).text()).isEqualTo("p0 ack:NOT_LEADER_OR_FOLLOWER");
    }

    @Test
    void shouldHoldTheAcceptsOfOurClientUntilANewLeaderHasClaimed() {
        ann.isNative = true;
        rig.first.append(1, 5);
        ann.fetch(5);
        rig.first.lead(false);
        rig.first.lead(true);
        rig.coordinator = Coordinator.HOLDS;

        Reply closed = ann.close(accept(0, 2));
        assertThat(closed.text()).isEqualTo("waits");
        rig.resume(Coordinator.RESPONDS);

        assertThat(closed.text()).isEqualTo("p0");
        assertThat(bob.fetch(5).text()).isEqualTo("p0 3-4x2");
    }

    @Test
    void shouldReturnRecordsUncountedAndReportItWhenSavesFailForLong() {
        rig.first.append(1, 10);
        ann.fetch(5);
        rig.coordinator = Coordinator.FAILS;
        Reply stuck = ann.fetch(5, accept(0, 4));
        assertThat(rig.leader.findings()).isEmpty();

        rig.pass(ShareExchange.PATIENCE_MS);

        assertThat(stuck.text()).isEqualTo("p0 ack:REQUEST_TIMED_OUT");
        assertThat(rig.leader.findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).endsWith("it is down"));
        Reply next = bob.fetch(10);
        assertThat(rig.limits.responseBytes().used()).isZero();
        rig.resume(Coordinator.RESPONDS);
        rig.pass(500);
        assertThat(next.text()).isEqualTo("p0 5-9x1");
        assertThat(rig.leader.findings()).isEmpty();
    }

    @Test
    void shouldNotWaitForACoordinatorThatWasReplaced() {
        rig.first.append(1, 10);
        ann.fetch(5);
        rig.coordinator = Coordinator.HOLDS;
        Reply accepted = ann.acknowledge(accept(0, 4));

        rig.coordinator = Coordinator.RESPONDS;
        rig.coordinatorId = 2;
        rig.leader.onMetadata();

        assertThat(accepted.text()).isEqualTo("p0");
    }

    @Test
    void shouldRunALockFromTheResponse() {
        ann.fetch(1);
        rig.coordinator = Coordinator.HOLDS;
        rig.first.append(1, 1);
        rig.pass(4_000);
        rig.resume(Coordinator.RESPONDS);

        Reply waiting = bob.fetchWithin(60_000, 1);
        rig.pass(29_999);
        assertThat(waiting.text()).isEqualTo("waits");
        rig.pass(1);
        assertThat(waiting.text()).isEqualTo("p0 0-0x2");
    }

    // KAFKA-20742: the first records of an added partition were skipped.
    @Test
    void shouldStartByThePolicyButAnAddedPartitionAtItsStart() {
        rig.policy = new SharePolicy("latest", null);
        rig.first.append(1, 5);
        rig.second.append(1, 5);
        rig.second.seek(ShareState.LOG_START);

        assertThat(rig.worker("both", FIRST, SECOND).fetch(10).text()).isEqualTo("p1 0-4x1");
        assertThat(rig.first.stored.next()).isEqualTo(5);
    }

    @Test
    void shouldGoOnBehindWhatRetentionHasRemoved() {
        rig.first.append(4, 5);
        ann.fetch(5);
        rig.first.start = 12;

        assertThat(ann.fetch(10, accept(0, 4)).text()).isEqualTo("p0 12-19x1");
        assertThat(rig.registry
                        .get("tidemark.share.records")
                        .tag("event", "removed")
                        .counter()
                        .count())
                .isEqualTo(7);
    }

    @Test
    void shouldRepeatAReadThatMayPassAndReportOneThatWillNot() {
        rig.first.append(1, 5);
        rig.first.readError = ErrorCode.THROTTLED;
        Reply reply = ann.fetch(5);
        rig.pass(250);
        assertThat(rig.first.reads).hasValue(3);

        rig.first.readError = ErrorCode.CORRUPT_MESSAGE;
        rig.pass(100);

        assertThat(reply.text()).isEqualTo("p0 fetch:CORRUPT_MESSAGE");
    }

    @Test
    void shouldApplyTheStoredIsolationLevelAndLimitWithoutTheGroupsSettings() {
        rig.policy = new SharePolicy("earliest", null, true, 7);
        rig.first.append(1, 1);
        ann.fetch(1);

        for (int delivery = 2; delivery <= 7; delivery++) {
            assertThat(ann.fetch(1, release(0, 0)).text()).isEqualTo("p0 0-0x" + delivery);
        }
        ann.acknowledge(release(0, 0));

        assertThat(rig.first.stored.givenUp()).isEqualTo(1);
        assertThat(rig.first.hasReadUncommitted).isFalse();
    }

    @Test
    void shouldReportAPartitionThatItsLimitHoldsBackButNotABusyOne() {
        limit(5, 10);
        rig.first.append(11, 10);
        ann.fetch(10);
        for (long first = 0; first < 100; first += 10) {
            rig.pass(20_000);
            assertThat(rig.leader.partitionsAtLimit()).isEmpty();
            ann.fetch(10, accept(first, first + 9));
        }
        ann.acknowledge(new Acknowledgement(100, 109, Acknowledgement.Type.RELEASE, 400_000));
        rig.pass(200_000);
        assertThat(rig.leader.partitionsAtLimit()).as("without a backlog").isEmpty();

        rig.first.append(1, 3);
        rig.pass(LimitWatch.REPORTED_MS);
        assertThat(rig.leader.partitionsAtLimit()).isEmpty();
        rig.pass(LedQueue.TICK_MS);
        assertThat(rig.leader.partitionsAtLimit().get(0).text())
                .contains("workers", "jobs/0", "10 delayed", "3 more wait");

        limit(5, 20);
        rig.pass(LedQueue.TICK_MS);
        assertThat(rig.leader.partitionsAtLimit()).isEmpty();
    }

    @Test
    void shouldHaveDeadLettersCopiedWithoutAnyMember() {
        rig.policy = new SharePolicy("earliest", new SharePolicy.DeadLetters("dlq.jobs", "", "", true));
        rig.first.append(1, 5);
        ann.fetch(5);
        ann.close(new Acknowledgement(0, 4, Acknowledgement.Type.REJECT));
        rig.first.lead(false);
        assertThat(rig.woken.get(0).dead()).isEmpty();
        rig.woken.clear();
        rig.first.lead(true);

        rig.leader.attend(new ShareResponse.Unattended("workers", FIRST, 0));
        rig.pass(120_000);

        assertThat(rig.woken.get(0).dead()).extracting(ShareState.Run::size).containsExactly(5L);
        rig.woken.get(0).copied(0, 4);
        rig.pass(SavedProgress.LINGER_MS);
        assertThat(rig.first.stored.runs()).isEmpty();
    }

    @Test
    void shouldAddNoQueueAndHoldFewRecordsWhileMemoryIsFull() {
        Limit memory = rig.limits.stateBytes();
        rig.first.append(1, 500);
        memory.add(memory.max());
        assertThat(ann.fetchWithin(0, 500).text()).isEqualTo("");
        assertThat(memory.hits()).isEqualTo(1);

        memory.add(-1);
        assertThat(ann.fetch(500).text()).isEqualTo("p0 0-99x1");

        memory.add(1 - memory.max());
        ann.acknowledge(accept(0, 0));
        assertThat(ann.fetch(500).text()).isEqualTo("p0 100-499x1");
    }

    @Test
    void shouldRefuseSessionsBeyondTheLimits() {
        PartitionId[] many = IntStream.range(0, 100)
                .mapToObj(i -> new PartitionId(FIRST.topic(), i))
                .toArray(PartitionId[]::new);
        long taken = rig.limits.sessionBytes().max() - 1_000;
        rig.limits.sessionBytes().add(taken);
        assertThat(rig.worker("large", many).fetch(0).text()).isEqualTo("THROTTLED");
        rig.limits.sessionBytes().add(-taken);

        IntStream.range(0, LeaderRig.MAX_SESSIONS)
                .forEach(i -> rig.worker("w" + i).fetch(0));
        assertThat(ann.fetch(0).text()).isEqualTo("THROTTLED");
        assertThat(rig.worker("w0").fetch(0).text()).isEqualTo("");
    }

    @Test
    void shouldRefuseRequestsThatDoNotFitTheSession() {
        assertThat(ann.acknowledge().text()).isEqualTo("INVALID_FETCH_SESSION_EPOCH");
        assertThat(ann.fetch(0).text()).isEqualTo("FETCH_SESSION_ID_NOT_FOUND");
        assertThat(bob.fetch(0, accept(0, 0)).text()).isEqualTo("INVALID_REQUEST");
        ann.epoch = SharePort.OPEN;
        ann.fetch(0);
        ann.epoch = 2;
        assertThat(ann.fetch(0).text()).isEqualTo("INVALID_FETCH_SESSION_EPOCH");

        ann.epoch = 1;
        ann.connection = new Object();
        assertThat(ann.acknowledge().text()).isEqualTo("");
        ann.isNative = true;
        assertThat(ann.acknowledge().text()).isEqualTo("FETCH_SESSION_ID_NOT_FOUND");
        ann.epoch = SharePort.OPEN;
        ann.caller = Caller.of(new Principal("eve"), null, why -> {});
        assertThat(ann.fetch(0).text()).isEqualTo("AUTHORIZATION_FAILED");
    }

    @Test
    void shouldRefuseBadValuesAndChangeNothing() {
        rig.first.append(1, 5);
        ann.fetch(5);
        ShareState before = rig.first.stored;

        assertThat(ann.fetch(5, accept(0, 2), accept(2, 4)).text()).isEqualTo("p0 ack:INVALID_REQUEST");
        assertThat(ann.acknowledge(accept(0, 1), accept(4, 3)).text()).isEqualTo("p0 ack:INVALID_REQUEST");
        assertThat(ann.acknowledge(new Acknowledgement(2, 2, Acknowledgement.Type.RELEASE, -2))
                        .text())
                .isEqualTo("p0 ack:INVALID_REQUEST");
        assertThat(ann.acknowledge(accept(-1, 4)).text()).isEqualTo("p0 ack:INVALID_REQUEST");
        assertThat(ann.acknowledge(accept(0, Long.MAX_VALUE)).text()).isEqualTo("p0 ack:INVALID_REQUEST");
        assertThat(ann.fetch(5, accept(0, 5)).text()).isEqualTo("p0 ack:INVALID_RECORD_STATE");
        assertThat(ann.fetch(-1).text()).isEqualTo("INVALID_REQUEST");
        assertThat(rig.worker("").fetch(1).text()).isEqualTo("INVALID_REQUEST");
        assertThat(rig.worker("lost", new PartitionId(FIRST.topic(), -7))
                        .fetch(1)
                        .text())
                .isEqualTo("p-7 fetch:UNKNOWN_TOPIC_OR_PARTITION");
        rig.format = StorageFormat.QUEUES - 1;
        assertThat(bob.fetch(1).text()).isEqualTo("FORMAT_TOO_OLD");

        rig.pass(1_000);
        assertThat(rig.first.stored).isEqualTo(before);
    }

    @Test
    void shouldNeedReadOnTheGroupAndOnTheTopicAtEachRequest() {
        Principal eve = new Principal("eve");
        List<Acl> acls = new ArrayList<>();
        ann.caller = Caller.of(eve, () -> new AclPolicy(true, List.of(), acls), why -> {});
        rig.first.append(1, 10);
        assertThat(ann.fetch(5).text()).isEqualTo("AUTHORIZATION_FAILED");

        ann.epoch = SharePort.OPEN;
        acls.add(new Acl(Acl.Permission.ALLOW, eve.name(), Access.toGroup(Access.Operation.READ, "workers")));
        assertThat(ann.fetch(5).text()).isEqualTo("p0 fetch:AUTHORIZATION_FAILED");
        assertThat(rig.calls).isEmpty();

        acls.add(new Acl(Acl.Permission.ALLOW, eve.name(), Access.toTopic(Access.Operation.READ, "jobs")));
        assertThat(ann.fetch(5).text()).isEqualTo("p0 0-4x1");
        acls.remove(1);
        assertThat(ann.fetch(5, accept(0, 4)).text())
                .isEqualTo("p0 fetch:AUTHORIZATION_FAILED ack:AUTHORIZATION_FAILED");
    }
}
