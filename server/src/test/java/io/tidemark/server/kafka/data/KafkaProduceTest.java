package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.LeaderIdAndEpoch;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages.Partition;
import io.tidemark.kafka.wire.messages.ProduceMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ProduceMessages.Request;
import io.tidemark.kafka.wire.messages.ProduceMessages.Response;
import io.tidemark.kafka.wire.messages.ProduceMessages.Topic;
import io.tidemark.model.Access;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.Codec;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.kafka.common.RecordingExchange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaProduceTest {
    private final DataRig rig = new DataRig(false);
    private final List<Produce.Request> passed = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER_OR_FOLLOWER, true, 11, REQUEST_TIMED_OUT",
        "KAFKA_STORAGE_ERROR, true, 11, REQUEST_TIMED_OUT",
        "NOT_LEADER_OR_FOLLOWER, false, 11, NOT_LEADER_OR_FOLLOWER",
        "KAFKA_STORAGE_ERROR, false, 11, NOT_LEADER_OR_FOLLOWER",
        "NOT_ENOUGH_REPLICAS_AFTER_APPEND, true, 11, NOT_ENOUGH_REPLICAS_AFTER_APPEND",
        "DISK_LOW, false, 11, NOT_ENOUGH_REPLICAS",
        "THROTTLED, false, 11, NOT_ENOUGH_REPLICAS",
        "UNKNOWN_TOPIC_OR_PARTITION, false, 11, NOT_LEADER_OR_FOLLOWER",
        "UNKNOWN_PRODUCER_ID, false, 5, UNKNOWN_PRODUCER_ID",
        "UNKNOWN_PRODUCER_ID, false, 4, OUT_OF_ORDER_SEQUENCE_NUMBER",
        "NOT_COORDINATOR, false, 12, NOT_ENOUGH_REPLICAS",
        "CONCURRENT_TRANSACTIONS, false, 11, NOT_ENOUGH_REPLICAS",
        "CONCURRENT_TRANSACTIONS, false, 12, CONCURRENT_TRANSACTIONS",
        "INVALID_RECORD, false, 3, INVALID_RECORD"
    })
    void shouldTranslateAnError(ErrorCode error, boolean mayBeWritten, int version, KafkaError expected) {
        completeWith(error, mayBeWritten);

        RecordingExchange<Response> exchange = send(version, -1, topic("t", 1));

        boolean hinted = expected == KafkaError.NOT_LEADER_OR_FOLLOWER;
        assertThat(results(exchange))
                .containsExactly(new PartitionResult(
                        1,
                        expected,
                        -1,
                        -1,
                        expected == KafkaError.UNKNOWN_PRODUCER_ID ? 3 : -1,
                        List.of(),
                        "why",
                        hinted ? new LeaderIdAndEpoch(2, DataRig.EPOCH) : null));
        assertThat(exchange.response().nodeEndpoints()).isEqualTo(hinted ? List.of(DataRig.BROKER_2) : List.of());
        assertThat(exchange.outcome).isEqualTo(error);
    }

    @Test
    void shouldHintAtNoLeaderThatTheClientCannotUse() {
        completeWith(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, false);

        List<PartitionResult> results = results(send(11, -1, topic("t", 0, 2, 3, 4), topic("absent", 0)));

        assertThat(results).extracting(PartitionResult::currentLeader).containsOnlyNulls();
        assertThat(results).extracting(result -> result.errorCode().code()).containsExactly(6, 6, 6, 3, 3);
    }

    @Test
    void shouldKeepTheOrderAndLetNoRefusedPartHarmAnother() {
        completeWith(ErrorCode.NONE, true);
        rig.restrictTo(Access.toTopic(Access.Operation.WRITE, "t"));

        RecordingExchange<Response> exchange =
                send(11, 1, topic("secret", 0), topic("t", -1, 2), topic("", 0), topic("t"));

        assertThat(exchange.response().responses())
                .extracting(ProduceMessages.TopicResult::name)
                .containsExactly("secret", "t", "", "t");
        assertThat(results(exchange))
                .extracting(result -> result.errorCode().code())
                .containsExactly(29, 3, 0, 3);
        assertThat(results(exchange).get(2))
                .isEqualTo(new PartitionResult(2, KafkaError.NONE, 10, 99, 3, List.of(), null, null));
        assertThat(passed)
                .containsExactly(new Produce.Request(
                        Acks.LEADER,
                        0,
                        List.of(new Produce.Part(new TopicPartition("t", 2), -1, ByteBuffer.allocate(0))),
                        Produce.Origin.KAFKA));
    }

    @ParameterizedTest
    @CsvSource({"11, V1", "12, V2"})
    void shouldChooseTheTransactionProtocolByTheVersion(int version, TxnProtocol expected) {
        completeWith(ErrorCode.NONE, true);

        rig.send(ProduceMessages.API, version, new Request("txn", -1, 0, List.of(topic("t", 0))));

        assertThat(passed)
                .extracting(Produce.Request::transaction)
                .containsExactly(new Produce.Transaction("txn", expected));
    }

    @ParameterizedTest
    @CsvSource({", 2, INVALID_REQUIRED_ACKS", ", -2, INVALID_REQUIRED_ACKS", "txn, 2, INVALID_REQUIRED_ACKS"})
    void shouldAppendNothingOfARequestThatIsInvalid(String transactionalId, int acks, KafkaError expected) {
        assertThat(results(rig.send(
                        ProduceMessages.API, 11, new Request(transactionalId, acks, 0, List.of(topic("t", 0, 1))))))
                .extracting(PartitionResult::errorCode)
                .containsExactly(expected, expected);
    }

    @ParameterizedTest
    @CsvSource({"6, ZSTD, UNSUPPORTED_COMPRESSION_TYPE", "7, ZSTD, NONE", "3, LZ4, NONE"})
    void shouldAcceptZstdFromVersion7(int version, Codec codec, KafkaError expected) {
        completeWith(ErrorCode.NONE, true);
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES)
                .put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC)
                .putShort(RecordBatch.ATTRIBUTES_AT, (short) codec.id());

        assertThat(results(send(version, 1, new Topic("t", List.of(new Partition(0, header)))))
                        .get(0)
                        .errorCode())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCloseTheConnectionOnlyIfAProduceWithoutAcksFails(boolean fails) {
        completeWith(fails ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.NONE, !fails);

        RecordingExchange<Response> exchange = send(11, 0, topic("t", 0));

        assertThat(exchange.responses).isEmpty();
        assertThat(exchange.respondedNothing).isEqualTo(!fails);
        assertThat(exchange.closeReason)
                .isEqualTo(fails ? "a Produce with acks=0 failed with MESSAGE_TOO_LARGE for t-0: why" : null);
    }

    @Test
    void shouldCancelTheWaitWhenTheClientDisconnects() {
        rig.produces = (request, done) -> () -> passed.add(request);
        send(11, -1, topic("t", 0)).disconnect();
        assertThat(passed).extracting(Produce.Request::acks).containsExactly(Acks.ALL);
    }

    @Test
    void shouldPassTheTopicIdToTheLogAndNoteABatchWhoseIdIsUnknown() {
        completeWith(ErrorCode.NONE, true);
        TopicId unknown = new TopicId(8, 8);

        RecordingExchange<Response> exchange = send(13, -1, byId(unknown, 2), byId(DataRig.ID, 0), byId(unknown, -1));

        assertThat(exchange.response().responses())
                .extracting("topicId")
                .containsExactly(unknown.toUuid(), DataRig.ID.toUuid(), unknown.toUuid());
        assertThat(results(exchange))
                .extracting(PartitionResult::errorCode)
                .containsExactly(KafkaError.UNKNOWN_TOPIC_ID, KafkaError.NONE, KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(passed.get(0).parts())
                .extracting("partition", "topicId")
                .containsExactly(tuple(new TopicPartition("t", 0), DataRig.ID));
        assertThat(rig.refusedParts)
                .extracting("partition.partition", "topicId")
                .containsExactly(tuple(2, unknown));
    }

    @Test
    void shouldNotRevealTheNameOfAHiddenTopicNorNoteTheBatchesOfAStranger() {
        rig.restrictTo();

        RecordingExchange<Response> exchange = send(13, -1, byId(DataRig.ID, 1), byId(new TopicId(8, 8), 0));

        assertThat(results(exchange))
                .extracting("errorCode", "errorMessage", "currentLeader")
                .first()
                .isEqualTo(tuple(
                        KafkaError.TOPIC_AUTHORIZATION_FAILED,
                        "the principal may not describe the topic with that id",
                        null));
        assertThat(rig.refusedParts).isEmpty();
    }

    @Test
    void shouldNeedWriteOnATopicThatIsGivenById() {
        rig.restrictTo(Access.toTopic(Access.Operation.READ, "t"));

        assertThat(results(send(13, -1, byId(DataRig.ID, 0))))
                .extracting(PartitionResult::errorCode)
                .containsExactly(KafkaError.TOPIC_AUTHORIZATION_FAILED);
    }

    private static Topic byId(TopicId id, int partition) {
        return new Topic("", id.toUuid(), List.of(new Partition(partition, null)));
    }

    private void completeWith(ErrorCode error, boolean mayBeWritten) {
        rig.produces = (request, done) -> {
            passed.add(request);
            done.accept(request.parts().stream()
                    .map(part -> new Produce.Result(part.partition(), error, "why", 10, 3, -1, -1, mayBeWritten, 99))
                    .toList());
            return () -> {};
        };
    }

    private RecordingExchange<Response> send(int version, int acks, Topic... topics) {
        return rig.send(ProduceMessages.API, version, new Request(null, acks, -1, List.of(topics)));
    }

    /** With null records, which the log refuses like empty ones. */
    private static Topic topic(String name, int... partitions) {
        return new Topic(
                name,
                IntStream.of(partitions)
                        .mapToObj(index -> new Partition(index, null))
                        .toList());
    }

    private static List<PartitionResult> results(RecordingExchange<Response> exchange) {
        return exchange.response().responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .toList();
    }
}
