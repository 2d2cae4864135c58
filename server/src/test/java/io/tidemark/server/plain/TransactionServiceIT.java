package io.tidemark.server.plain;

import static io.tidemark.model.ErrorCode.INVALID_REQUEST;
import static io.tidemark.model.ErrorCode.NONE;
import static io.tidemark.server.txn.TxnFixtures.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicNames;
import io.tidemark.record.RecordBatches;
import io.tidemark.server.Received;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.TxnMapper;
import io.tidemark.wire.v1.Acks;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.DescribeProducersResponse;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.GroupOffset;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.Transaction;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import io.tidemark.wire.v1.TransactionState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Transactions over gRPC alone. Each topic has a partition on each of three brokers, so that local and remote paths both run. */
final class TransactionServiceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<Integer> PARTITIONS = List.of(0, 1, 2);

    /** With old records, a marker would begin a new segment, and a fetch reads one segment. */
    private static final long NOW_MS = System.currentTimeMillis();

    private static ThreeBrokers brokers;

    /** Also the test's topic and group. */
    private String id;

    private int coordinator;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        brokers = new ThreeBrokers(
                directory, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        id = test.getTestMethod().orElseThrow().getName();
        eventually(() -> ErrorCodes.fromWire(brokers.createTopic(id, PARTITIONS.size())) == NONE);
        eventually(() -> PARTITIONS.stream()
                .map(this::leader)
                .collect(Collectors.toSet())
                .equals(Set.of(1, 2, 3)));
        coordinator = retried(1, TransactionServiceGrpc.getFindTransactionCoordinatorMethod(), "transactional_id: $")
                .getCoordinator()
                .getId();
    }

    @Test
    void shouldShowRecordsAndOffsetsOnlyAfterTheCommit() {
        ProducerIdAndEpoch producer = init();
        PARTITIONS.forEach(partition ->
                assertThat(produce(producer, partition, "a", "b", "c")).containsOnly(NONE));
        int group = retried(1, GroupServiceGrpc.getFindCoordinatorMethod(), "group: $")
                .getCoordinator()
                .getId();
        String offsets = of(producer) + "commit { group: $ offsets { partition { topic: $ } offset: 5 } }";
        assertThat(retried(group, TransactionServiceGrpc.getCommitTransactionOffsetsMethod(), offsets)
                        .getResultsList())
                .extracting(result -> ErrorCodes.fromWire(result.getError()))
                .containsExactly(NONE);

        assertThat(describe().getPartitionsCount()).isEqualTo(4);
        assertThat(call(coordinator, TransactionServiceGrpc.getListTransactionsMethod(), "")
                        .getTransactionsList())
                .anyMatch(each -> each.getTransactionalId().equals(id)
                        && each.getState() == TransactionState.TRANSACTION_STATE_ONGOING);
        PARTITIONS.forEach(partition -> assertThat(committed(partition)).isEmpty());
        String stable = "group: $ require_stable: true";
        assertThat(error(group, GroupServiceGrpc.getFetchOffsetsMethod(), stable))
                .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);

        end(producer, true);

        PARTITIONS.forEach(partition -> eventually(() -> committed(partition).equals(List.of("a", "b", "c"))));
        assertThat(retried(group, GroupServiceGrpc.getFetchOffsetsMethod(), stable)
                        .getOffsetsList())
                .extracting(GroupOffset::getOffset)
                .containsExactly(5L);
        eventually(() -> describe().getState() == TransactionState.TRANSACTION_STATE_COMPLETE_COMMIT);
    }

    @Test
    void shouldHideAbortedRecordsAndRefuseAFencedProducer() {
        ProducerIdAndEpoch first = init();
        assertThat(produce(first, 0, "aborted")).containsOnly(NONE);
        ProducerIdAndEpoch second = end(first, false);
        assertThat(produce(second, 0, "fenced")).containsOnly(NONE);

        ProducerIdAndEpoch third = init();

        PARTITIONS.forEach(partition ->
                assertThat(produce(second, partition, "late")).containsOnly(ErrorCode.INVALID_PRODUCER_EPOCH));
        assertThat(error(coordinator, TransactionServiceGrpc.getEndTransactionMethod(), of(second) + "commit: true"))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(produce(third, 0, "kept")).containsOnly(NONE);
        end(third, true);
        eventually(() -> committed(0).equals(List.of("kept")));
    }

    @Test
    void shouldLetAnOperatorAbortInOnePartitionOrAtTheCoordinator() {
        ProducerIdAndEpoch producer = init();
        PARTITIONS.forEach(
                partition -> assertThat(produce(producer, partition, "a")).containsOnly(NONE));
        assertThat(openAt(0)).containsExactly(0L);

        var abortHanging = TransactionServiceGrpc.getAbortHangingTransactionMethod();
        assertThat(error(leader(0), abortHanging, "partition { topic: $ } first_offset: 1"))
                .isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(error(leader(0), abortHanging, "partition { topic: $ }")).isEqualTo(NONE);
        assertThat(openAt(0)).containsExactly(-1L);

        var abort = TransactionServiceGrpc.getAbortTransactionMethod();
        assertThat(error(coordinator, abort, "transactional_id: $ validate_only: true"))
                .isEqualTo(NONE);
        assertThat(describe().getState()).isEqualTo(TransactionState.TRANSACTION_STATE_ONGOING);
        assertThat(error(coordinator, abort, "transactional_id: $")).isEqualTo(NONE);
        eventually(() -> openAt(1).equals(List.of(-1L)));
        assertThat(committed(1)).isEmpty();
    }

    @Test
    void shouldCompleteAfterTheCoordinatorMovedAndATopicWasDeleted() {
        ProducerIdAndEpoch producer = init();
        PARTITIONS.forEach(
                partition -> assertThat(produce(producer, partition, "a")).containsOnly(NONE));
        brokers.deleteTopic(id);
        coordinator = brokers.otherThan(coordinator);
        eventually(() -> ErrorCodes.fromWire(brokers.transfer(TopicNames.TRANSACTIONS, 0, coordinator)) == NONE);

        end(producer, true);

        eventually(() -> describe().getState() == TransactionState.TRANSACTION_STATE_COMPLETE_COMMIT);
    }

    @Test
    void shouldRefuseMalformedRequestsAndChangesOfTheTopic() {
        var end = TransactionServiceGrpc.getEndTransactionMethod();
        assertThat(List.of(
                        error(coordinator, TransactionServiceGrpc.getInitTransactionsMethod(), "timeout_ms: 1"),
                        error(coordinator, end, "transactional_id: $"),
                        error(coordinator, end, "transactional_id: $ producer { epoch: 65536 }"),
                        error(1, TransactionServiceGrpc.getDescribeProducersMethod(), "")))
                .containsOnly(INVALID_REQUEST);
        assertThat(error(
                        coordinator,
                        TransactionServiceGrpc.getInitTransactionsMethod(),
                        "transactional_id: $ timeout_ms: 900001"))
                .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(1, AdminServiceGrpc.getDeleteTopicMethod(), "name: '__transaction_state'"))
                .isEqualTo(ErrorCode.POLICY_VIOLATION);
    }

    private ProducerIdAndEpoch init() {
        return TxnMapper.fromWire(retried(
                        coordinator,
                        TransactionServiceGrpc.getInitTransactionsMethod(),
                        "transactional_id: $ timeout_ms: 60000")
                .getProducer());
    }

    private ProducerIdAndEpoch end(ProducerIdAndEpoch producer, boolean commit) {
        return TxnMapper.fromWire(retried(
                        coordinator,
                        TransactionServiceGrpc.getEndTransactionMethod(),
                        of(producer) + "commit: " + commit)
                .getProducer());
    }

    private Transaction describe() {
        return retried(coordinator, TransactionServiceGrpc.getDescribeTransactionMethod(), "transactional_id: $")
                .getTransaction();
    }

    private List<Long> openAt(int partition) {
        return retried(
                        leader(partition),
                        TransactionServiceGrpc.getDescribeProducersMethod(),
                        "partition { topic: $ partition: " + partition + " }")
                .getProducersList()
                .stream()
                .map(DescribeProducersResponse.Producer::getOpenTransactionFirstOffset)
                .toList();
    }

    /** Sends a request for each value, from sequence 0, without waiting between them; and all again after a retriable error. */
    private List<ErrorCode> produce(ProducerIdAndEpoch producer, int partition, String... values) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            Received<ProduceResponse> responses = new Received<>();
                            StreamObserver<ProduceRequest> stream = ProduceServiceGrpc.newStub(
                                            brokers.channel(leader(partition)))
                                    .produce(responses);
                            for (int i = 0; i < values.length; i++) {
                                ProduceRequest.Builder request = ProduceRequest.newBuilder()
                                        .setTransactionalId(id)
                                        .setAcks(Acks.ACKS_ALL)
                                        .setTimeoutMs(10_000);
                                request.addPartitionsBuilder()
                                        .setTopic(id)
                                        .setPartition(partition)
                                        .setLeaderEpoch(-1)
                                        .setBatches(ByteString.copyFrom(batch(producer, i, values[i], NOW_MS)));
                                stream.onNext(request.build());
                            }
                            stream.onCompleted();
                            responses.awaitEnd();
                            return responses.messages().stream()
                                    .map(response -> ErrorCodes.fromWire(
                                            response.getResults(0).getError()))
                                    .toList();
                        },
                        errors -> errors.stream().noneMatch(ErrorCode::isRetriable));
    }

    private List<String> committed(int partition) {
        FetchPartitionResult result = call(
                        leader(partition),
                        FetchServiceGrpc.getFetchMethod(),
                        "isolation: ISOLATION_READ_COMMITTED max_bytes: 9999 partitions { topic: $ max_bytes: 9999"
                                + " current_leader_epoch: -1 last_fetched_epoch: -1 partition: " + partition + " }")
                .getResults(0);
        assertThat(ErrorCodes.fromWire(result.getError())).isEqualTo(NONE);
        List<String> values = new ArrayList<>();
        RecordBatches.of(result.getBatches().asReadOnlyByteBuffer())
                .forEach(batch -> batch.records()
                        .forEach(each -> values.add(
                                StandardCharsets.UTF_8.decode(each.value()).toString())));
        return values;
    }

    private int leader(int partition) {
        return brokers.partition(id, partition).getLeader();
    }

    private static String of(ProducerIdAndEpoch producer) {
        return "transactional_id: $ producer { id: " + producer.id() + " epoch: " + producer.epoch() + " } ";
    }

    private ErrorCode error(int broker, MethodDescriptor<?, ? extends Message> method, String request) {
        return AdminMapper.error(call(broker, method, request));
    }

    /** A call that must succeed in the end. */
    private <A extends Message> A retried(int broker, MethodDescriptor<?, A> method, String request) {
        A response = await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> call(broker, method, request),
                        each -> !AdminMapper.error(each).isRetriable());
        assertThat(AdminMapper.error(response))
                .as(AdminMapper.errorMessage(response))
                .isEqualTo(NONE);
        return response;
    }

    /** @param request in protobuf's text format, with $ for the id */
    @SuppressWarnings("unchecked") // The rpc's marshaller knows the type of its request.
    private <Q, A> A call(int broker, MethodDescriptor<Q, A> method, String request) {
        Message.Builder builder = ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
                .getMessagePrototype().toBuilder();
        try {
            TextFormat.merge(request.replace("$", "'" + id + "'"), builder);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
        return ClientCalls.blockingUnaryCall(
                brokers.channel(broker), method, CallOptions.DEFAULT.withDeadlineAfter(PATIENCE), (Q) builder.build());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(condition);
    }
}
