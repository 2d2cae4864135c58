package io.tidemark.client.queue.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member against {@link FakeQueue}, on the test's clock. */
final class QueueMemberTest implements QueueMember.Owner {
    private final ManualLoop loop = new ManualLoop();
    private final FakeQueue queue = new FakeQueue(loop);
    private final List<HeldRecord> polled = new ArrayList<>();
    private final List<ErrorCode> failures = new ArrayList<>();
    private final List<String> heldAtDelivery = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final ClusterClient cluster = new ClusterClient(
            new ClusterClient.Settings(List.of(FakeQueue.address(3)), Duration.ofSeconds(30), RetryRules.DEFAULT),
            new ClientRuntime(loop, loop, new NoJitter()),
            queue);
    private final QueueMember member = new QueueMember(
            new QueueMember.Settings("q", List.of(FakeQueue.TOPIC), "test", 1_000, Duration.ofMinutes(1), true),
            cluster,
            new GroupCalls(cluster),
            this);

    @BeforeEach
    void join() {
        member.start();
        pass(100);
    }

    @Override
    public void onRecords(List<HeldRecord> records) {
        polled.addAll(records);
        heldAtDelivery.add(queue.held + " with fetches at " + queue.waiting());
    }

    @Override
    public void onFailure(Reply.Failure<?> failure) {
        failures.add(failure.error());
    }

    private void pass(long ms) {
        loop.advance(Duration.ofMillis(ms));
    }

    private List<String> poll(int maxRecords) {
        int before = polled.size();
        member.demand(maxRecords);
        pass(0);
        return polled.stream().skip(before).map(QueueMemberTest::name).toList();
    }

    /** Acquires records of partition 0, and lets the other leaders' waits end. */
    private void hold(int first, int last) {
        queue.offer(0, first, last);
        assertThat(poll(10)).hasSize(last - first + 1);
        pass(100);
    }

    private static String name(HeldRecord record) {
        return record.partition().partition() + ":" + record.record().offset();
    }

    private void ack(int index, AckType type) {
        HeldRecord record = polled.get(index);
        member.acknowledge(
                record.hold(), type, QueueWire.QUEUE_DELAY, error -> outcomes.add(name(record) + " " + error));
    }

    @Test
    void shouldAskLeadersInTurnAndHoldOnlyWhatIsWanted() {
        for (int partition = 0; partition < 3; partition++) {
            queue.offer(partition, 1, 1);
            queue.offer(partition, 5, 5);
        }
        for (String expected : List.of("0:1", "1:1", "2:1", "0:5", "1:5", "2:5")) {
            assertThat(poll(1)).containsExactly(expected);
            assertThat(queue.held).hasSameSizeAs(polled);
        }
    }

    @Test
    void shouldNameTheEpochOfEachBatchThatItAcknowledges() {
        hold(1, 1);
        RecordBatch.at(queue.offer(0, 2, 2), 0).assign(1, 7);
        poll(1);
        pass(100);

        ack(0, AckType.ACCEPT);
        ack(1, AckType.ACCEPT);
        pass(100);

        assertThat(queue.batchEpochs).containsExactly(1, 7);
    }

    @Test
    void shouldAskAnEmptyLeaderAgainWhileAnotherHasABacklog() {
        IntStream.rangeClosed(1, 20).forEach(offset -> queue.offer(0, offset, offset));
        poll(1);
        poll(1);
        queue.offer(1, 1, 1);
        for (int i = 0; i < 10; i++) {
            pass(30);
            poll(1);
        }
        assertThat(polled).map(QueueMemberTest::name).contains("1:1");
    }

    @Test
    void shouldWaitOnAllWhenAllAreEmptyAndReturnASurplusUncounted() {
        assertThat(poll(1)).isEmpty();
        assertThat(queue.waiting()).containsExactly(1, 2, 3);
        queue.offer(0, 1, 1);
        queue.offer(1, 1, 1);
        pass(50);
        assertThat(polled).hasSize(1);
        assertThat(queue.applied).containsExactly("RETURN 1:1-1 at 2");
        assertThat(queue.waiting()).isEmpty();
    }

    /** Pulsar's issue 5881: a record that crashes the worker must not take the last attempts of other leaders with it. */
    @Test
    void shouldHoldNothingElseWhenItHandsOverARepeatedRecord() {
        queue.deliveries = 5;
        poll(10);
        queue.offer(0, 1, 1);
        queue.offer(1, 1, 1);
        pass(0);

        assertThat(heldAtDelivery).containsExactly("[0:1] with fetches at []");
        assertThat(queue.applied).containsExactly("RETURN 1:1-1 at 2");
    }

    @Test
    void shouldWaitOnceForTheAcceptOfALastAttemptAtASilentLeader() {
        queue.deliveries = 5;
        hold(1, 1);
        queue.frozen.add(1);
        ack(0, AckType.ACCEPT);
        queue.offer(1, 1, 1);

        poll(1);
        pass(900);
        assertThat(polled).hasSize(1);
        pass(300);
        assertThat(polled).hasSize(2);
        queue.offer(1, 2, 2);
        assertThat(poll(1)).containsExactly("1:2");
    }

    /** KAFKA-17541: a last attempt must stay alone. */
    @Test
    void shouldNotMergeResponsesInOneDelivery() {
        poll(10);
        queue.offer(0, 1, 1);
        queue.offer(1, 1, 2);
        assertThat(poll(10)).containsExactly("0:1");
        assertThat(poll(1)).containsExactly("1:1");
        assertThat(poll(1)).containsExactly("1:2");
    }

    @Test
    void shouldAcknowledgeAtOnceWhileAFetchWaits() {
        hold(1, 3);
        poll(1);
        assertThat(queue.waiting()).contains(1);
        ack(0, AckType.ACCEPT);
        ack(1, AckType.ACCEPT);
        ack(2, AckType.REJECT);
        pass(0);
        assertThat(queue.applied).containsExactly("ACCEPT 0:1-2 at 1", "REJECT 0:3-3 at 1");
        assertThat(outcomes).containsExactly("0:1 NONE", "0:2 NONE", "0:3 NONE");
    }

    @Test
    void shouldRenewEverySecondAndReleaseAtTheLimit() {
        hold(1, 1);
        pass(70_000);
        assertThat(queue.applied).hasSize(60).startsWith("RENEW 0:1-1 at 1").endsWith("RELEASE 0:1-1 at 1");
        ack(0, AckType.ACCEPT);
        pass(0);
        assertThat(outcomes).containsExactly("0:1 INVALID_RECORD_STATE");
    }

    @Test
    void shouldRenewAtTheSuccessorOfAFrozenLeaderInTime() {
        hold(1, 1);
        queue.frozen.add(1);
        pass(1_000);
        queue.leaders[0] = 2;
        pass(1_000);
        assertThat(queue.applied).contains("RENEW 0:1-1 at 2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAcceptAtANewLeaderSoonAndWithoutTheCoordinator(boolean isFrozen) {
        hold(1, 1);
        (isFrozen ? queue.frozen : queue.dead).add(1);
        ack(0, AckType.ACCEPT);
        pass(700);
        queue.leaders[0] = 2;
        pass(250);
        assertThat(outcomes).containsExactly("0:1 NONE");
        pass(20_000);
        queue.offer(0, 2, 2);
        assertThat(poll(1)).containsExactly("0:2");
    }

    @Test
    void shouldNotLetOneLostLockUndoOtherAccepts() {
        hold(1, 1);
        hold(2, 3);
        queue.held.remove("0:1");
        IntStream.range(0, 3).forEach(index -> ack(index, AckType.ACCEPT));
        pass(0);
        assertThat(outcomes).containsExactly("0:1 INVALID_RECORD_STATE", "0:2 NONE", "0:3 NONE");
    }

    @Test
    void shouldNotLetARepeatedReleaseUndoLaterAcknowledgements() {
        hold(1, 3);
        queue.losesNextResponse = true;
        ack(0, AckType.RELEASE);
        pass(0);
        ack(1, AckType.RELEASE);
        ack(2, AckType.ACCEPT);
        pass(100);
        assertThat(queue.applied).containsExactly("RELEASE 0:1-1 at 1", "RELEASE 0:2-2 at 1", "ACCEPT 0:3-3 at 1");
    }

    @Test
    void shouldAcceptInAQueueThatForbidsRenewals() {
        queue.allowsRenewal = false;
        hold(1, 1);
        int before = queue.requests;
        pass(10_000);
        ack(0, AckType.ACCEPT);
        pass(0);
        assertThat(outcomes).containsExactly("0:1 NONE");
        assertThat(queue.requests - before).isEqualTo(2);
    }

    @Test
    void shouldNotApplyAnEarlierDeliverysAcknowledgementToALaterOne() {
        hold(1, 1);
        hold(1, 1);
        ack(0, AckType.REJECT);
        ack(1, AckType.ACCEPT);
        pass(0);
        assertThat(outcomes).containsExactly("0:1 INVALID_RECORD_STATE", "0:1 NONE");
        assertThat(queue.applied).containsExactly("ACCEPT 0:1-1 at 1");
    }

    @Test
    void shouldNotRetryAnAcknowledgementInADeletedTopic() {
        hold(1, 1);
        queue.topicId = "recreated";
        pass(6_000);

        ack(0, AckType.ACCEPT);
        pass(0);

        assertThat(outcomes).containsExactly("0:1 INVALID_RECORD_STATE");
    }

    @Test
    void shouldGiveUpAnAcknowledgementThatFindsNoLeader() {
        hold(1, 1);
        queue.leaders[0] = -1;
        ack(0, AckType.ACCEPT);
        pass(29_000);
        assertThat(outcomes).isEmpty();
        pass(2_000);
        assertThat(outcomes).containsExactly("0:1 REQUEST_TIMED_OUT");
    }

    @Test
    void shouldAcknowledgeButNotFetchWhileThrottled() {
        poll(1);
        queue.throttleMs = 900;
        hold(1, 1);
        queue.offer(0, 2, 2);
        ack(0, AckType.ACCEPT);
        assertThat(poll(1)).isEmpty();
        assertThat(outcomes).containsExactly("0:1 NONE");
        pass(800);
        assertThat(polled).hasSize(2);
    }

    @Test
    void shouldReturnWhatExceedsItsBytes() {
        queue.offer(0, 1, 15);
        assertThat(poll(20)).hasSize(10);
        assertThat(queue.applied).containsExactly("RETURN 0:11-15 at 1");
    }

    @Test
    void shouldReportOffsetsWithoutRecordsAsGaps() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1_000, 1_000);
        builder.tryAppend(1, null, ByteBuffer.allocate(1), List.of());
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        // As compaction leaves a batch that has lost its last two records.
        batch.putInt(RecordBatch.ATTRIBUTES_AT + Short.BYTES, 2);
        RecordBatch.at(batch, 0).stampAppendTime(1);
        queue.offer(0, batch, new QueueWire.Range(0, 2, 1));
        assertThat(poll(10)).containsExactly("0:0");
        assertThat(queue.applied).containsExactly("GAP 0:1-2 at 1");
    }

    @Test
    void shouldReleaseAndReportADamagedBatch() {
        ByteBuffer batch = queue.offer(0, 1, 2);
        batch.put(batch.limit() - 2, (byte) 1);
        assertThat(poll(10)).isEmpty();
        assertThat(failures).containsExactly(ErrorCode.CORRUPT_MESSAGE);
        assertThat(queue.applied).containsExactly("RELEASE 0:1-2 at 1");
    }

    @Test
    void shouldJoinAgainSilentlyAndReportARefusal() {
        queue.heartbeatError = ErrorCode.UNKNOWN_MEMBER_ID;
        pass(5_000);
        assertThat(queue.heartbeats).containsExactly(0, 7, 0);
        queue.heartbeatError = ErrorCode.AUTHORIZATION_FAILED;
        pass(6_000);
        assertThat(failures).containsExactly(ErrorCode.AUTHORIZATION_FAILED);
        assertThat(member.lastProblem()).isEmpty();
    }

    @Test
    void shouldSettleEveryRecordBeforeItLeaves() {
        queue.offer(0, 1, 3);
        poll(2);
        ack(0, AckType.ACCEPT);
        member.leave(() -> outcomes.add("left"));
        pass(0);
        assertThat(queue.applied).containsExactly("ACCEPT 0:1-1 at 1", "RELEASE 0:2-2 at 1", "RETURN 0:3-3 at 1");
        assertThat(outcomes).containsExactly("0:1 NONE", "left");
        assertThat(queue.heartbeats).endsWith(-1);
        assertThat(queue.lanes).isEmpty();
    }

    @Test
    void shouldLeaveInTimeWhenNobodyResponds() {
        hold(1, 1);
        queue.frozen.addAll(List.of(1, 2, 3));
        ack(0, AckType.ACCEPT);
        member.leave(() -> outcomes.add("left"));
        pass(13_000);
        assertThat(outcomes).containsExactly("0:1 REQUEST_TIMED_OUT", "left");
    }
}
