package io.tidemark.server.kafka.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeTransactionsMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.kafka.common.RetriedErrors;
import io.tidemark.txn.TxnResponse.Failed;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the comparison with Kafka in kafka-tests cannot reach: a coordinator that fails, loads or is elsewhere. */
final class TxnErrorsTest {
    @Test
    void shouldLetClientsRetryAnUnknownOutcomeThatARetrySettles() {
        assertThat(Stream.of(ErrorCode.values())
                        .filter(error -> error.outcome() == ErrorCode.Outcome.UNKNOWN && !RetriedErrors.isFinal(error)))
                .isNotEmpty()
                .allSatisfy(error -> assertThat(List.of(
                                TxnErrors.ofFind(error, 4),
                                TxnErrors.ofInit(error, 5),
                                TxnErrors.ofAddOrEnd(error, 5),
                                TxnErrors.ofAddOffsets(error, 4),
                                TxnErrors.ofOffsetCommit(error, 1)))
                        .isSubsetOf(KafkaError.NOT_COORDINATOR, KafkaError.COORDINATOR_NOT_AVAILABLE));
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_COORDINATOR, 5, COORDINATOR_LOAD_IN_PROGRESS",
        "CONCURRENT_TRANSACTIONS, 2, COORDINATOR_LOAD_IN_PROGRESS",
        "COORDINATOR_LOAD_IN_PROGRESS, 1, COORDINATOR_NOT_AVAILABLE"
    })
    void shouldLetAnOffsetCommitWaitForTheTransactionsCoordinator(ErrorCode error, int version, KafkaError expected) {
        assertThat(TxnErrors.ofOffsetCommit(error, version)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_COORDINATOR, 5, NOT_COORDINATOR",
        "STALE_MEMBER_EPOCH, 5, ILLEGAL_GENERATION",
        "STALE_MEMBER_EPOCH, 6, STALE_MEMBER_EPOCH",
        "GROUP_ID_NOT_FOUND, 5, ILLEGAL_GENERATION",
        "GROUP_ID_NOT_FOUND, 6, GROUP_ID_NOT_FOUND",
        "FENCED_MEMBER_EPOCH, 6, ILLEGAL_GENERATION",
        "INVALID_TXN_STATE, 5, TRANSACTION_ABORTABLE"
    })
    void shouldGiveTheGroupsErrorsAsAProducerKnowsThem(KafkaError error, int version, KafkaError expected) {
        assertThat(TxnErrors.ofCommittedOffset(error, version)).isEqualTo(expected);
    }

    // Fails if: TxnErrors.ofEnd() passes a forgotten commit on as it does any other UNKNOWN_SERVER_ERROR
    @ParameterizedTest
    @CsvSource({"1, INVALID_PRODUCER_EPOCH", "2, PRODUCER_FENCED", "5, PRODUCER_FENCED"})
    void shouldFenceACommitWhoseOutcomeIsForgotten(int version, KafkaError expected) {
        assertThat(TxnErrors.ofEnd(Failed.FORGOTTEN_COMMIT, version)).isEqualTo(expected);
        assertThat(TxnErrors.ofEnd(new Failed(ErrorCode.UNKNOWN_SERVER_ERROR, "a defect"), version))
                .isEqualTo(KafkaError.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void shouldFenceACommitAfterItsTimeout() {
        assertThat(TxnErrors.ofEnd(Failed.TIMED_OUT_COMMIT, 5)).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(TxnErrors.ofEnd(new Failed(ErrorCode.INVALID_TXN_STATE, "nothing is open"), 5))
                .isEqualTo(KafkaError.INVALID_TXN_STATE);
    }

    /** After FORMAT_TOO_OLD the client repeats FindCoordinator, which ends it with the remedy. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void shouldSendNoFinalErrorAsOneThatPasses(int version) {
        List<Function<ErrorCode, KafkaError>> mappings = List.of(
                error -> TxnErrors.ofInit(error, version),
                error -> TxnErrors.ofAddOrEnd(error, version),
                error -> TxnErrors.ofAddOffsets(error, version),
                error -> TxnErrors.ofOffsetCommit(error, version),
                error -> TxnErrors.ofQuery(DescribeTransactionsMessages.API, 0, error),
                error -> TxnErrors.ofQuery(ListTransactionsMessages.API, 0, error));

        assertThat(RetriedErrors.finalButRetried(error -> TxnErrors.ofFind(error, version)))
                .isEmpty();
        assertThat(mappings).allSatisfy(mapping -> {
            assertThat(RetriedErrors.finalButRetried(mapping)).containsExactly(ErrorCode.FORMAT_TOO_OLD);
            assertThat(RetriedErrors.transientButUnnamed(mapping)).isEmpty();
        });
    }
}
