package io.tidemark.replication.produce;

import static io.tidemark.model.ErrorCode.NONE;
import static io.tidemark.model.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.tidemark.model.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.Log;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.TestBroker;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import io.tidemark.replication.space.DiskLevel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the batches of a Kafka producer that the log does not know. */
final class RefusedBatchesTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final TopicPartition P1 = new TopicPartition("t", 1);
    private static final long PRODUCER = 7;
    private static final Duration INSTANT = Duration.ofMillis(1);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final TestLogs logs = new TestLogs(scheduler);
    private final Log log = logs.open(P0);
    private final List<List<Produce.Result>> responses = new ArrayList<>();
    private int epoch;

    @BeforeEach
    void leadAlone() {
        broker.add(log);
        lead();
    }

    @AfterEach
    void shouldHaveFailedNowhere() {
        broker.assertNothingFailed();
    }

    // Fails if: a kind of refusal is not remembered
    @ParameterizedTest
    @ValueSource(strings = {"follower", "no replica", "replicas", "space", "corrupt", "too large", "truncated"})
    void shouldDelayABatchUntilTheRefusedOneBeforeItIsWritten(String cause) {
        refuse(cause, 40);

        assertThat(send(41)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(send(42)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(List.of(send(40), send(41), send(42))).containsOnly(NONE);
        assertThat(written()).containsExactly(40, 41, 42);
    }

    // Fails if: a batch by topic id is remembered under a name, which a broker that lacks the topic does not have
    @Test
    void shouldDelayABatchBehindOneThatCameBeforeItsTopicIdWasKnown() {
        assertThat(sendById(new TopicPartition("?", 0), 0)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(sendById(P0, 1)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(List.of(sendById(P0, 0), sendById(P0, 1))).containsOnly(NONE);
        assertThat(written()).containsExactly(0, 1);
    }

    // Fails if: a new leader takes a batch while the one before it is in flight to the old leader
    @ParameterizedTest
    @ValueSource(ints = {0, 143})
    void shouldKeepTheOrderOfBatchesThatWentToTwoLeaders(int first) {
        takeOver();

        assertThat(send(first + 1)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(send(first + 2)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(List.of(send(first), send(first + 1), send(first + 2))).containsOnly(NONE);
        assertThat(written()).containsExactly(first, first + 1, first + 2);
    }

    @Test
    void shouldCostAnUnknownProducerOneRetryAtANewLeader() {
        takeOver();

        assertThat(List.of(send(40), send(40), send(41))).containsExactly(NOT_ENOUGH_REPLICAS, NONE, NONE);
    }

    @Test
    void shouldCostNoRetryToAKnownOrANewProducerAtANewLeader() {
        send(39);
        takeOver();

        assertThat(send(40)).isEqualTo(NONE);
        assertThat(send(P0, batch(PRODUCER + 1, 0, 0))).isEqualTo(NONE);
    }

    @Test
    void shouldCostNoRetryOnceNothingIsInFlightToTheOldLeader() {
        takeOver();
        scheduler.advance(RefusedBatches.RETENTION);
        assertThat(send(P0, batch(PRODUCER + 1, 0, 40))).isEqualTo(NOT_ENOUGH_REPLICAS);

        scheduler.advance(INSTANT);
        broker.become(withAbsentReplica(epoch, epoch + 1));
        assertThat(send(40)).isEqualTo(NONE);
    }

    @Test
    void shouldDelayNoOtherProducerPartitionOrEpoch() {
        broker.add(logs.open(P1));
        broker.become(TestStates.led(P1, 1, 0, 0, 1));
        refuse("follower", 40);

        assertThat(send(P0, batch(PRODUCER + 1, 0, 41))).isEqualTo(NONE);
        assertThat(send(P1, batch(PRODUCER, 0, 41))).isEqualTo(NONE);
        assertThat(send(P0, batch(PRODUCER, 1, 41))).isEqualTo(NONE);
    }

    @Test
    void shouldNotDelayAnEarlierBatch() {
        refuse("follower", 40);

        assertThat(send(39)).isEqualTo(NONE);
    }

    @Test
    void shouldKeepTheOrderWhereSequencesWrap() {
        refuse("follower", Integer.MAX_VALUE - 1);

        assertThat(send(1)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(send(Integer.MAX_VALUE - 1)).isEqualTo(NONE);
    }

    @Test
    void shouldLeaveAKnownProducerToTheLog() {
        send(39);
        refuse("replicas", 40);

        assertThat(send(41)).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void shouldNotWaitForABatchThatIsRefusedForGood() {
        ByteBuffer two = ByteBuffer.allocate(1_000)
                .put(batch(PRODUCER, 0, 40))
                .put(batch(PRODUCER, 0, 41))
                .flip();
        assertThat(send(P0, two)).isEqualTo(ErrorCode.INVALID_RECORD);

        assertThat(send(42)).isEqualTo(NONE);
    }

    /** Another leader has written the first batch, and the log has forgotten the producer since. */
    @Test
    void shouldStopWaitingForABatchThatDoesNotComeAgain() {
        refuse("follower", 40);
        assertThat(send(50)).isEqualTo(NOT_ENOUGH_REPLICAS);

        scheduler.advance(RefusedBatches.MAX_DELAY.minus(INSTANT));
        assertThat(send(50)).isEqualTo(NOT_ENOUGH_REPLICAS);
        scheduler.advance(INSTANT);

        assertThat(send(51)).as("overtakes 50").isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(List.of(send(50), send(51))).containsOnly(NONE);
    }

    @Test
    void shouldWaitAnewWhenTheFirstBatchIsRefusedAgain() {
        refuse("follower", 40);
        assertThat(send(41)).isEqualTo(NOT_ENOUGH_REPLICAS);
        refuse("replicas", 40);

        scheduler.advance(RefusedBatches.RETENTION.minus(INSTANT));

        assertThat(send(41)).isEqualTo(NOT_ENOUGH_REPLICAS);
    }

    @Test
    void shouldForgetARefusalAfterAMinute() {
        refuse("follower", 40);

        scheduler.advance(RefusedBatches.RETENTION);

        assertThat(send(41)).isEqualTo(NONE);
    }

    @Test
    void shouldForgetARefusalOnceItsBatchIsWritten() {
        refuse("follower", 40);
        send(40);

        truncate();

        assertThat(send(41)).isEqualTo(NONE);
        assertThat(written()).containsExactly(41);
    }

    @Test
    void shouldKeepOnlyTheLatestProducers() {
        RefusedBatches refused = new RefusedBatches(scheduler.clock());
        for (int id = 0; id <= RefusedBatches.MAX_PRODUCERS; id++) {
            refused.onOutcome(place(id, 0), NOT_ENOUGH_REPLICAS);
        }

        assertThat(refused.size()).isEqualTo(RefusedBatches.MAX_PRODUCERS);
        assertThat(refused.isOvertaking(place(0, 1))).isFalse();
        assertThat(refused.isOvertaking(place(1, 1))).isTrue();

        scheduler.advance(RefusedBatches.RETENTION);
        refused.onOutcome(place(0, 0), NOT_ENOUGH_REPLICAS);

        assertThat(refused.size()).isOne();
    }

    /** Has the batch refused, and ends the cause. */
    private void refuse(String cause, int sequence) {
        ByteBuffer batch = batch(PRODUCER, 0, sequence);
        ErrorCode expected = switch (cause) {
            case "follower" -> {
                follow();
                yield NOT_LEADER_OR_FOLLOWER;
            }
            case "no replica" -> {
                broker.stop(P0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
                yield ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            }
            case "replicas" -> {
                epoch++;
                broker.become(TestStates.withMinIsr(2, TestStates.led(P0, 1, epoch, epoch, 1)));
                yield NOT_ENOUGH_REPLICAS;
            }
            case "space" -> {
                broker.disks().set(log.logDirectory(), DiskLevel.LOW);
                yield ErrorCode.DISK_LOW;
            }
            case "corrupt" -> {
                batch.put(batch.limit() - 2, (byte) 1);
                yield ErrorCode.CORRUPT_MESSAGE;
            }
            case "too large" -> {
                batch = TestLogs.batch("v".repeat(TestBroker.MAX_MESSAGE_BYTES));
                RecordBatch.at(batch, 0).stamp(new ProducerStamp(PRODUCER, (short) 0, sequence));
                yield ErrorCode.MESSAGE_TOO_LARGE;
            }
            default -> {
                epoch++;
                broker.become(TestStates.led(P0, 1, epoch, epoch, 1, 2));
                scheduler.advance(RefusedBatches.RETENTION.plus(INSTANT));
                yield NOT_LEADER_OR_FOLLOWER;
            }
        };
        start(P0, batch);
        if (cause.equals("truncated")) {
            truncate();
        }
        assertThat(responses.remove(0).get(0).error()).isEqualTo(expected);
        if (broker.find(P0).isEmpty()) {
            broker.add(log);
        }
        broker.disks().set(log.logDirectory(), DiskLevel.OK);
        lead();
    }

    /** As the only replica, so that no batch can have gone to another leader. */
    private void lead() {
        epoch++;
        broker.become(TestStates.withReplicas(TestStates.led(P0, 1, epoch, epoch, 1), 1));
    }

    /** Broker 2 has led, and is now out of sync. */
    private void takeOver() {
        follow();
        epoch++;
        broker.become(withAbsentReplica(epoch, epoch));
    }

    private static PartitionState withAbsentReplica(int leaderEpoch, int partitionEpoch) {
        return TestStates.led(P0, 1, leaderEpoch, partitionEpoch, 1);
    }

    private void follow() {
        epoch++;
        broker.become(TestStates.led(P0, 2, epoch, epoch, 1, 2));
    }

    /** Another leader has an empty log; then this broker leads again. */
    private void truncate() {
        follow();
        broker.partition(P0).truncateAsFollower(epoch, new LeaderEpochs.EpochEnd(0, 0));
        assertThat(log.end().offset()).isZero();
        lead();
    }

    private ErrorCode send(int sequence) {
        return send(P0, batch(PRODUCER, 0, sequence));
    }

    private ErrorCode send(TopicPartition partition, ByteBuffer batch) {
        start(partition, batch);
        Produce.Result result = responses.remove(0).get(0);
        assertThat(result.mayBeWritten()).isEqualTo(result.error() == NONE);
        return result.error();
    }

    private ErrorCode sendById(TopicPartition partition, int sequence) {
        var part = new Produce.Part(partition, -1, batch(PRODUCER, 0, sequence), TestLogs.TOPIC_ID);
        broker.produce(new Produce.Request(Acks.ALL, 1_000, List.of(part), Produce.Origin.KAFKA), responses);
        return responses.remove(0).get(0).error();
    }

    private void start(TopicPartition partition, ByteBuffer batch) {
        List<Produce.Part> parts = List.of(new Produce.Part(partition, -1, batch));
        broker.produce(new Produce.Request(Acks.ALL, 1_000, parts, Produce.Origin.KAFKA), responses);
    }

    private List<Integer> written() {
        return TestLogs.batches(log).stream().map(RecordBatch::baseSequence).toList();
    }

    private static ByteBuffer batch(long producerId, int producerEpoch, int sequence) {
        ByteBuffer bytes = TestLogs.batch("v");
        RecordBatch.at(bytes, 0).stamp(new ProducerStamp(producerId, (short) producerEpoch, sequence));
        return bytes;
    }

    private static RefusedBatches.Batch place(long producerId, int sequence) {
        return new RefusedBatches.Batch(new RefusedBatches.Key("t", null, 0, producerId), (short) 0, sequence);
    }
}
