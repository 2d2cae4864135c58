package io.tidemark.replication.produce;

import static io.tidemark.replication.fetch.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.MessageConfig;
import io.tidemark.core.config.MessageConfig.TimestampType;
import io.tidemark.core.log.Log;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.LogRecord;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordError;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.fetch.TestBroker;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import io.tidemark.replication.partition.Follower;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class KafkaProduceTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final long NOW_MS = 1_000_000;
    private static final int TIMEOUT_MS = 1_000;
    private static final int CRC_AT = 17;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(NOW_MS, 0));
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final TestLogs logs = new TestLogs(scheduler);
    private final Log log = logs.open(P0);
    private final List<List<Produce.Result>> responses = new ArrayList<>();

    @BeforeEach
    void leadAlone() {
        broker.add(log);
        broker.become(TestStates.led(P0, 1, 1, 1, 1));
    }

    @AfterEach
    void shouldHaveFailedNowhere() {
        broker.assertNothingFailed();
    }

    @ParameterizedTest
    @CsvSource({"-1, -1, 0, 30", "-1, 0, 0, 30", "-2, -1, -1, 30", "-1, -1, -1, -1", "-1, -1, 0, 9223372036854775807"})
    void shouldRepairForKafkaClientsOnly(long producerId, short epoch, int sequence, long maxTimestampMs) {
        assertRefused(nativeSend(withHeader(producerId, epoch, sequence, maxTimestampMs)), ErrorCode.INVALID_RECORD);

        assertWritten(send(withHeader(producerId, epoch, sequence, maxTimestampMs)), 0);

        ByteBuffer expected = timed(Codec.NONE);
        RecordBatch.at(expected, 0).assign(0, 1);
        assertThat(TestLogs.batches(log).get(0).bytes()).isEqualTo(expected);
    }

    @Test
    void shouldNotRepairWhatIsCorruptOrInvalid() {
        ByteBuffer flipped = withHeader(-1, (short) -1, 0, -1);
        flipped.put(flipped.limit() - 2, (byte) 1);
        assertRefused(send(flipped), ErrorCode.CORRUPT_MESSAGE);
        assertRefused(send(withHeader(5, (short) 0, -1, 30)), ErrorCode.INVALID_RECORD);

        ByteBuffer future = timed(Codec.NONE, NOW_MS + Duration.ofDays(1).toMillis());
        assertRefused(send(withCrc(future.putLong(MAX_TIMESTAMP_AT, -1))), ErrorCode.INVALID_TIMESTAMP);
    }

    @Test
    void shouldNameTheRecordsAtFaultForKafkaClientsOnly() {
        long tomorrowMs = NOW_MS + Duration.ofDays(1).toMillis();

        Produce.Result result = send(timed(Codec.LZ4, tomorrowMs));

        assertRefused(result, ErrorCode.INVALID_TIMESTAMP);
        assertThat(result.recordErrors()).extracting(RecordError::index).containsExactly(1);
        assertThat(nativeSend(timed(Codec.LZ4, tomorrowMs)).recordErrors()).isEmpty();
    }

    @Test
    void shouldRequireOneBatchAndEachPartitionOnce() {
        ByteBuffer two =
                ByteBuffer.allocate(1_000).put(batch("a")).put(batch("b")).flip();
        assertRefused(send(two), ErrorCode.INVALID_RECORD);
        assertRefused(send(ByteBuffer.allocate(0)), ErrorCode.INVALID_RECORD);
        start(Produce.Origin.KAFKA, batch("a"), batch("b"));
        assertThat(responses.remove(0))
                .hasSize(2)
                .allSatisfy(result -> assertRefused(result, ErrorCode.INVALID_REQUEST));

        assertWritten(nativeSend(two), 0);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldNotUseADirectBufferAfterTheCall(Codec codec) {
        // given: a slice in the middle of a frame, whose header needs a repair
        broker.become(TestStates.led(P0, 1, 2, 2, 1, 2));
        ByteBuffer sent = withCrc(timed(codec).putLong(MAX_TIMESTAMP_AT, -1));
        ByteBuffer frame = ByteBuffer.allocateDirect(1_000);
        ByteBuffer part =
                frame.put(13, sent, 0, sent.limit()).slice(3, sent.limit() + 10).position(10);

        // when: the frame is used again while the request waits
        start(Produce.Origin.KAFKA, part);
        assertThat(responses).isEmpty();
        frame.put(new byte[frame.capacity()]);
        commit(3);

        // then
        assertWritten(response(), 0);
        RecordBatch stored = TestLogs.batches(log).get(0);
        assertThat(stored.isCrcValid()).isTrue();
        assertThat(stored.codec()).isEqualTo(codec);
        assertThat(stored.records()).extracting(LogRecord::timestampMs).containsExactly(10L, 30L, 20L);
    }

    @Test
    void shouldSayThatNothingWasWrittenBeforeTheAppend() {
        broker.become(TestStates.withMinIsr(2, TestStates.led(P0, 1, 1, 2, 1)));
        assertRefused(send(batch("a")), ErrorCode.NOT_ENOUGH_REPLICAS);
        broker.become(TestStates.led(P0, 2, 2, 3, 1, 2));
        assertRefused(send(batch("a")), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        broker.storageLatch().onStorageFailure(new KafkaStorageException("an fsync failed"));
        assertRefused(send(batch("a")), ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(log.end().offset()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "timeout, REQUEST_TIMED_OUT",
        "deposed, NOT_LEADER_OR_FOLLOWER",
        "removed, NOT_LEADER_OR_FOLLOWER",
        "shutdown, NOT_LEADER_OR_FOLLOWER",
        "shrunk, NOT_ENOUGH_REPLICAS_AFTER_APPEND",
        "storage, KAFKA_STORAGE_ERROR"
    })
    void shouldSayThatABatchAndItsDuplicateMayBeWrittenWhenTheWaitFails(String cause, ErrorCode error) {
        // given
        broker.become(TestStates.led(P0, 1, 2, 2, 1, 2));
        start(Produce.Origin.KAFKA, sequenced(7, 0, 0));
        start(Produce.Origin.KAFKA, sequenced(7, 0, 0));

        // when
        switch (cause) {
            case "timeout" -> scheduler.advance(Duration.ofMillis(2 * TIMEOUT_MS));
            case "deposed" -> broker.become(TestStates.led(P0, 2, 3, 3, 1, 2));
            case "removed" -> broker.stop(P0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            case "shutdown" -> broker.stop(P0, ErrorCode.BROKER_SHUTTING_DOWN);
            case "shrunk" -> broker.become(TestStates.withMinIsr(2, TestStates.led(P0, 1, 2, 3, 1)));
            default -> {
                broker.storageLatch().onStorageFailure(new KafkaStorageException("an fsync failed"));
                commit(1);
            }
        }

        // then
        assertThat(log.end().offset()).isOne();
        assertThat(responses).hasSize(2).allSatisfy(results -> assertUnknown(results.get(0), error));
    }

    @Test
    void shouldSayThatABatchMayBeWrittenWhenItsAppendFails() {
        logs.fillDisk();

        assertUnknown(send(batch("a")), ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void shouldReportTheAppendTimeAndForADuplicateTheOriginals() {
        assertThat(send(batch("a")).logAppendTimeMs()).isEqualTo(-1);
        broker.takes(MessageConfig.DEFAULTS.withTimestamps(TimestampType.LOG_APPEND_TIME, Duration.ZERO));
        assertThat(send(sequenced(7, 0, 0)).logAppendTimeMs()).isEqualTo(NOW_MS);

        scheduler.advance(Duration.ofMillis(5));

        assertThat(send(sequenced(7, 0, 1)).logAppendTimeMs()).isEqualTo(NOW_MS + 5);
        assertThat(send(sequenced(7, 0, 0)).logAppendTimeMs()).isEqualTo(NOW_MS);
        broker.partition(P0).deleteRecords(3);
        Produce.Result ofDeleted = send(sequenced(7, 0, 0));
        assertWritten(ofDeleted, 1);
        assertThat(ofDeleted.logAppendTimeMs()).isEqualTo(-1);
    }

    @Test
    void shouldAcceptAnUnknownProducerAtAnySequenceWithOneRetryAfterAnElection() {
        broker.become(TestStates.led(P0, 1, 2, 2, 1));

        assertRefused(nativeSend(sequenced(7, 0, 40)), ErrorCode.UNKNOWN_PRODUCER_ID);
        assertRefused(send(sequenced(7, 0, 40)), ErrorCode.NOT_ENOUGH_REPLICAS);
        assertWritten(send(sequenced(7, 0, 40)), 0);
        assertRefused(send(sequenced(7, 0, 39)), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void shouldKnowOnAFollowerAProducerThatStartedAtAnySequence() {
        // given
        scheduler.advance(RefusedBatches.RETENTION.plusMillis(1));
        assertWritten(send(sequenced(7, 0, 40)), 0);
        TestBroker next = new TestBroker(2, new ManualEventLoops(scheduler));
        Log copy = new TestLogs(scheduler).open(P0);
        copy.becomeFollower(1);
        copy.appendAsFollower(TestLogs.batches(log).get(0).bytes(), 1);

        // when
        next.add(copy);
        next.become(TestStates.led(P0, 2, 2, 2, 2));

        // then
        assertWritten(next.produce(Acks.ALL, 0, P0, sequenced(7, 0, 40)).get(0).get(0), 0);
        assertWritten(next.produce(Acks.ALL, 0, P0, sequenced(7, 0, 41)).get(0).get(0), 1);
    }

    @Test
    void shouldAcceptNewProducersAfterAWriterHasInventedIdsAroundTheirs() {
        for (int i = 0; i < 10_100; i++) {
            assertWritten(send(sequenced(10L * i, 0, 0)), i);
        }

        assertWritten(send(sequenced(5, 0, 0)), 10_100);
        assertRefused(nativeSend(sequenced(6, 0, 0)), ErrorCode.UNKNOWN_PRODUCER_ID);
        assertRefused(neverWritten(sequenced(6, 0, 1)), ErrorCode.UNKNOWN_PRODUCER_ID);
        assertWritten(neverWritten(sequenced(6, 0, 0)), 10_101);
    }

    /** KIP-360. */
    @Test
    void shouldLetAProducerRaiseItsOwnEpochAndStartAgain() {
        scheduler.advance(RefusedBatches.RETENTION.plusMillis(1));
        assertWritten(send(sequenced(7, 0, 5)), 0);
        assertWritten(send(sequenced(7, 1, 0)), 1);

        assertRefused(send(sequenced(7, 2, 1)), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertWritten(send(sequenced(7, 2, 0)), 2);
        assertRefused(send(sequenced(7, 1, 1)), ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    private Produce.Result send(ByteBuffer batches) {
        start(Produce.Origin.KAFKA, batches);
        return response();
    }

    private Produce.Result nativeSend(ByteBuffer batches) {
        start(Produce.Origin.NATIVE, batches);
        return response();
    }

    private Produce.Result neverWritten(ByteBuffer batches) {
        Produce.Part part = new Produce.Part(P0, -1, batches, null, true);
        broker.produce(new Produce.Request(Acks.ALL, TIMEOUT_MS, List.of(part)), responses);
        return response();
    }

    private void start(Produce.Origin origin, ByteBuffer... parts) {
        List<Produce.Part> named = Arrays.stream(parts)
                .map(bytes -> new Produce.Part(P0, -1, bytes))
                .toList();
        broker.produce(new Produce.Request(Acks.ALL, TIMEOUT_MS, named, origin), responses);
    }

    private Produce.Result response() {
        assertThat(responses).hasSize(1);
        return responses.remove(0).get(0);
    }

    /** Broker 2 fetches at that offset, in leader epoch 2. */
    private void commit(long offset) {
        FetchEntry entry = new FetchEntry(TestLogs.TOPIC_ID, P0, 2, offset, 2, 0, 1_000);
        Follower follower = new Follower(2, TestBroker.epochOf(2));
        broker.fetchHandler()
                .fetchAsReplica(
                        new ReplicaFetch.Request(follower, 0, 0, 0, 1, 1_000, List.of(entry), List.of()),
                        fetched -> {});
    }

    private static void assertWritten(Produce.Result result, long baseOffset) {
        assertOutcome(result, ErrorCode.NONE, baseOffset, true);
    }

    private static void assertRefused(Produce.Result result, ErrorCode error) {
        assertOutcome(result, error, -1, false);
    }

    private static void assertUnknown(Produce.Result result, ErrorCode error) {
        assertOutcome(result, error, -1, true);
    }

    private static void assertOutcome(Produce.Result result, ErrorCode error, long baseOffset, boolean mayBeWritten) {
        assertThat(result)
                .extracting(Produce.Result::error, Produce.Result::baseOffset, Produce.Result::mayBeWritten)
                .as(result.message())
                .containsExactly(error, baseOffset, mayBeWritten);
    }

    private static ByteBuffer sequenced(long producerId, int epoch, int sequence) {
        ByteBuffer bytes = batch("v");
        RecordBatch.at(bytes, 0).stamp(new ProducerStamp(producerId, (short) epoch, sequence));
        return bytes;
    }

    private static ByteBuffer timed(Codec codec) {
        return timed(codec, 30);
    }

    private static ByteBuffer timed(Codec codec, long largestMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(codec, 1 << 16, 1 << 16);
        for (long timestampMs : new long[] {10, largestMs, 20}) {
            builder.tryAppend(timestampMs, null, ByteBuffer.allocate(50), List.of());
        }
        return builder.build(ProducerStamp.NONE);
    }

    private static ByteBuffer withHeader(long producerId, short epoch, int sequence, long maxTimestampMs) {
        ByteBuffer bytes = timed(Codec.NONE).putLong(MAX_TIMESTAMP_AT, maxTimestampMs);
        bytes.duplicate()
                .position(PRODUCER_ID_AT)
                .putLong(producerId)
                .putShort(epoch)
                .putInt(sequence);
        return withCrc(bytes);
    }

    private static ByteBuffer withCrc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(RecordBatch.ATTRIBUTES_AT));
        return bytes.putInt(CRC_AT, (int) crc.getValue());
    }
}
