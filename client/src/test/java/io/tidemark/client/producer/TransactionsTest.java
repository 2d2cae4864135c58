package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.producer.FakeCluster.Produced;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A transactional producer on a loop that the test moves. Batches linger for a second, and calls are retried for three. */
final class TransactionsTest {
    private static final Duration LINGER = Duration.ofSeconds(1);
    private static final Duration CALL = Duration.ofSeconds(3);

    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster brokers = new FakeCluster();
    private final FakeCoordinators coordinators = brokers.coordinators;
    private final List<String> results = new ArrayList<>();
    private final Producer producer = new Producer(
            ProducerConfig.of(List.of(FakeCluster.endpoint(1)))
                    .withTransactions("app", Duration.ofSeconds(9))
                    .withTimes(new ProducerConfig.Times(LINGER, CALL, Duration.ofSeconds(10), CALL)),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});
    private final Transactions transactions = producer.transactions();

    private CompletableFuture<Void> run(CompletableFuture<Void> call) {
        loop.advance(Duration.ofMillis(200));
        return call;
    }

    private void begin() {
        assertThat(run(transactions.init())).isCompleted();
        assertThat(coordinators.requests).containsExactly("init app 9000");
        coordinators.requests.clear();
        transactions.begin();
    }

    private Cancellable send(int partition) {
        return producer.trySend(
                new ProducerRecord(FakeCluster.TOPIC, partition, null, null, ByteBuffer.allocate(1), List.of()),
                (where, offset, failure) ->
                        results.add(failure == null ? "ok" : failure.error() + " " + failure.outcome()));
    }

    private Produced sendAndTake(int partition) {
        send(partition);
        loop.advance(LINGER.plusMillis(200));
        return only();
    }

    private Produced only() {
        List<Produced> produced = brokers.takeProduced();
        assertThat(produced).hasSize(1);
        return produced.get(0);
    }

    private void beginAndWrite() {
        begin();
        sendAndTake(0).succeed(0);
    }

    private CompletableFuture<Void> sendOffsets() {
        return transactions.sendOffsets(
                Map.of(new TopicPartition("in", 0), CommittedOffset.of("", 5, -1)),
                new GroupMembership("g", "m", 3, ""));
    }

    private static String stamp(Produced produced) {
        assertThat(produced.batch().isTransactional()).isTrue();
        assertThat(produced.batch().isCrcValid()).isTrue();
        return produced.batch().producerId() + "/" + produced.batch().producerEpoch() + "/"
                + produced.batch().baseSequence();
    }

    private static <T extends TidemarkException> T failure(CompletableFuture<Void> call, Class<T> type) {
        assertThat(call).isCompletedExceptionally();
        Throwable failure = call.handle((none, why) -> why).join();
        assertThat(failure).isExactlyInstanceOf(type);
        return type.cast(failure);
    }

    private void assertAbortRecovers() {
        assertThat(run(transactions.abort())).isCompleted();
        assertThat(coordinators.requests).endsWith("abort 0");
        transactions.begin();
        assertThat(stamp(sendAndTake(0))).isEqualTo("7/1/0");
    }

    // Fails if: the commit does not wait for a send, or sequences continue in the next epoch
    @Test
    void shouldFlushAndAwaitAllSendsBeforeTheCommitAndThenRestartSequences() {
        beginAndWrite();
        send(0);
        CompletableFuture<Void> commit = run(transactions.commit());
        Produced last = only();
        assertThat(stamp(last)).isEqualTo("7/0/1");
        assertThat(coordinators.requests).isEmpty();
        assertThatIllegalStateException().isThrownBy(() -> send(0)).withMessageContaining("a commit is in progress");
        assertThatIllegalStateException().isThrownBy(transactions::abort);
        CompletableFuture<Void> joined = transactions.commit();

        last.succeed(1);

        assertThat(run(commit)).isCompleted();
        assertThat(joined).isCompleted();
        assertThat(transactions.commit()).isCompleted();
        assertThatIllegalStateException().isThrownBy(transactions::abort);
        assertThat(coordinators.requests).containsExactly("commit 0");
        transactions.begin();
        send(0);
        loop.advance(LINGER.dividedBy(2));
        assertThat(brokers.takeProduced()).as("lingers again").isEmpty();
        loop.advance(LINGER);
        assertThat(stamp(only())).isEqualTo("7/1/0");
    }

    @Test
    void shouldEndAnEmptyTransactionWithoutARequest() {
        begin();
        assertThat(run(transactions.commit())).isCompleted();
        transactions.begin();
        assertThat(run(transactions.abort())).isCompleted();
        assertThat(coordinators.requests).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"INVALID_RECORD", "INVALID_PRODUCER_EPOCH", "OUT_OF_ORDER_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID"})
    void shouldRefuseTheCommitAfterAFailedSendAndTakeNoNewProducerId(ErrorCode error) {
        begin();
        Produced refused = sendAndTake(0);
        sendAndTake(1);
        CompletableFuture<Void> commit = run(transactions.commit());

        refused.fail(error);

        assertThat(failure(run(commit), TransactionFailedException.class).error())
                .isEqualTo(error);
        assertThat(results).containsExactly(error + " FAILED", "INVALID_TXN_STATE UNKNOWN");
        assertThat(brokers.takeProduced()).isEmpty();
        assertThatThrownBy(() -> send(0)).isInstanceOf(TransactionFailedException.class);
        failure(transactions.commit(), TransactionFailedException.class);
        assertThat(coordinators.requests).isEmpty();
        assertAbortRecovers();
    }

    @Test
    void shouldFailTheTransactionIfItsTopicIsCreatedAgain() {
        beginAndWrite();
        brokers.createAgain("other", 2);
        loop.advance(Duration.ofSeconds(6));
        send(0);

        failure(run(transactions.commit()), TransactionFailedException.class);
        assertThat(brokers.takeProduced()).isEmpty();
        assertAbortRecovers();
    }

    @Test
    void shouldFailTheTransactionIfACancelledRecordIsDropped() {
        beginAndWrite();
        send(0).cancel();

        failure(run(transactions.commit()), TransactionFailedException.class);
    }

    @Test
    void shouldKeepRetriesAndHalvesTransactional() {
        begin();
        send(0);
        sendAndTake(0).fail(ErrorCode.CONCURRENT_TRANSACTIONS);
        loop.advance(Duration.ofMillis(200));
        only().fail(ErrorCode.MESSAGE_TOO_LARGE);
        loop.run();

        assertThat(brokers.takeProduced()).extracting(TransactionsTest::stamp).containsExactly("7/0/0", "7/0/1");
    }

    // Fails if: a batch of the aborted transaction is sent again in the next epoch
    @Test
    void shouldFailOpenSendsOnAnAbortAndIgnoreTheirLateResponses() {
        begin();
        Produced inFlight = sendAndTake(0);
        send(0);
        producer.trySend(
                ProducerRecord.of("unknown", null, null),
                (where, offset, failure) -> results.add("parked " + failure.outcome()));

        assertThat(run(transactions.abort())).isCompleted();

        assertThat(results).containsExactly("parked FAILED", "INVALID_TXN_STATE UNKNOWN", "INVALID_TXN_STATE FAILED");
        assertThat(producer.bufferedBytes()).isZero();
        transactions.begin();
        inFlight.breakStream();
        Produced next = sendAndTake(0);
        assertThat(stamp(next)).isEqualTo("7/1/0");
        next.succeed(0);
        assertThat(run(transactions.commit())).isCompleted();
    }

    @Test
    void shouldReportACommitWithoutResponseAsUnknownUntilARepeatSucceeds() {
        beginAndWrite();
        coordinators.silent = true;
        CompletableFuture<Void> commit = transactions.commit();
        loop.advance(CALL);

        CommitUnknownException unknown = failure(commit, CommitUnknownException.class);
        assertThat(unknown.outcome()).isEqualTo(ErrorCode.Outcome.UNKNOWN);
        assertThat(unknown.canRepeat()).isTrue();
        failure(run(transactions.abort()), CommitUnknownException.class);
        assertThatThrownBy(transactions::begin).isSameAs(unknown);

        coordinators.silent = false;
        assertThat(run(transactions.commit())).isCompleted();
        assertThat(coordinators.requests).containsOnly("commit 0");
    }

    // Fails if: the refusal of a repeated request is taken for the outcome of the first
    @ParameterizedTest
    @CsvSource({
        "PRODUCER_FENCED, ProducerFencedException",
        "NOT_COORDINATOR PRODUCER_FENCED, CommitUnknownException",
        "NOT_COORDINATOR INVALID_PRODUCER_ID_MAPPING, CommitUnknownException",
        "NOT_COORDINATOR TRANSACTIONAL_ID_AUTHORIZATION_FAILED, CommitUnknownException",
        "UNKNOWN_SERVER_ERROR, CommitUnknownException"
    })
    void shouldNotAbortAfterTheseResponsesToACommit(String errors, String exception) {
        beginAndWrite();
        List.of(errors.split(" ", -1)).forEach(error -> coordinators.errors.add(ErrorCode.valueOf(error)));

        Throwable failure =
                run(transactions.commit()).handle((none, why) -> why).join();

        assertThat(failure.getClass().getSimpleName()).isEqualTo(exception);
        assertThat(failure instanceof CommitUnknownException unknown && unknown.canRepeat())
                .isFalse();
        assertThat(failure(run(transactions.abort()), failure.getClass().asSubclass(TidemarkException.class)))
                .isSameAs(failure);
        producer.close();
        loop.run();
        assertThat(coordinators.requests).containsOnly("commit 0");
    }

    @Test
    void shouldRecoverByAnAbortWhenTheCoordinatorReportsATimeout() {
        beginAndWrite();
        coordinators.errors.addAll(List.of(ErrorCode.NOT_COORDINATOR, ErrorCode.INVALID_TXN_STATE));

        failure(run(transactions.commit()), TransactionFailedException.class);
        assertAbortRecovers();
    }

    @Test
    void shouldAllowOnlyAnAbortAfterOneWithoutResponse() {
        beginAndWrite();
        coordinators.silent = true;
        CompletableFuture<Void> abort = transactions.abort();
        loop.advance(CALL);

        failure(abort, TransactionFailedException.class);
        failure(transactions.commit(), TransactionFailedException.class);
        coordinators.silent = false;
        assertAbortRecovers();
    }

    @Test
    void shouldStayFencedAfterASendWasFenced() {
        begin();
        send(0);
        sendAndTake(0).fail(ErrorCode.PRODUCER_FENCED);
        loop.run();

        assertThat(results).containsExactly("PRODUCER_FENCED FAILED", "PRODUCER_FENCED FAILED");
        failure(transactions.commit(), ProducerFencedException.class);
        failure(transactions.abort(), ProducerFencedException.class);
        failure(transactions.init(), ProducerFencedException.class);
        assertThatThrownBy(transactions::begin).isInstanceOf(ProducerFencedException.class);
    }

    @Test
    void shouldCommitAfterItsOffsets() {
        begin();
        coordinators.errors.add(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        CompletableFuture<Void> offsets = sendOffsets();
        assertThatIllegalStateException().isThrownBy(this::sendOffsets);

        assertThat(run(transactions.commit())).isCompleted();
        assertThat(offsets).isCompleted();
        assertThat(coordinators.requests).containsExactly("offsets 0 of m", "offsets 0 of m", "commit 0");
    }

    @Test
    void shouldRefuseTheCommitIfOneOffsetIsRefused() {
        begin();
        coordinators.offsetError = io.tidemark.wire.v1.ErrorCode.ERROR_CODE_STALE_MEMBER_EPOCH;
        CompletableFuture<Void> offsets = sendOffsets();

        failure(run(transactions.commit()), TransactionFailedException.class);
        assertThat(failure(offsets, TransactionFailedException.class)).hasMessageContaining("in-0");
        assertAbortRecovers();
    }

    @Test
    void shouldRefuseOffsetsThatADelayedAttemptCouldReplace() {
        begin();
        coordinators.errors.add(ErrorCode.NOT_COORDINATOR);
        assertThat(run(sendOffsets())).isCompleted();

        failure(sendOffsets(), TransactionFailedException.class);
        assertAbortRecovers();
    }

    @Test
    void shouldCancelOffsetsOnAnAbort() {
        begin();
        coordinators.silent = true;
        CompletableFuture<Void> offsets = run(sendOffsets());
        coordinators.silent = false;

        assertAbortRecovers();
        assertThat(offsets).isCompletedExceptionally();
    }

    @Test
    void shouldNameTheUpgradeForOldBrokersAndAllowAnotherInit() {
        coordinators.tooOld = true;
        CompletableFuture<Void> init = transactions.init();
        loop.advance(Duration.ofSeconds(1));

        assertThat(failure(init, TidemarkException.class))
                .hasMessageContaining("FORMAT_TOO_OLD")
                .hasMessageContaining("tidemark cluster upgrade-format");
        coordinators.tooOld = false;
        begin();
    }

    @Test
    void shouldAbortAnOpenTransactionOnClose() {
        beginAndWrite();
        producer.close();
        loop.run();

        assertThat(coordinators.requests).containsExactly("abort 0");
    }

    @Test
    void shouldReportACommitThatACloseInterruptsAsUnknown() {
        beginAndWrite();
        coordinators.silent = true;
        CompletableFuture<Void> commit = run(transactions.commit());
        producer.close();

        assertThat(failure(run(commit), CommitUnknownException.class).canRepeat())
                .isFalse();
    }

    @Test
    void shouldRefuseCallsOutOfOrder() {
        assertThatIllegalStateException().isThrownBy(transactions::begin).withMessageContaining("initTransactions");
        assertThatIllegalStateException().isThrownBy(producer::initTransactions).withMessageContaining("deadlock");
        assertThat(run(transactions.init())).isCompleted();
        assertThatIllegalStateException().isThrownBy(() -> send(0)).withMessageContaining("no transaction is open");
        assertThatIllegalStateException().isThrownBy(transactions::commit);
        transactions.begin();
        assertThatIllegalStateException().isThrownBy(transactions::begin);
        assertThatIllegalStateException().isThrownBy(transactions::init);
    }

    @Test
    void shouldKeepABlockedSendOutOfTheNextTransaction() {
        TransactionMachine machine = new TransactionMachine();
        machine.init();
        machine.onGranted(new ProducerIdAndEpoch(7, (short) 0));
        machine.begin();
        long first = machine.requireOpen();
        machine.abort();
        assertThat(machine.next(false)).isNull();
        machine.begin();

        assertThatIllegalStateException().isThrownBy(() -> machine.requireOpen(first));
    }
}
