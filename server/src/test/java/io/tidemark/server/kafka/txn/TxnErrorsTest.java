package io.tidemark.server.kafka.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the comparison with Kafka in kafka-tests cannot reach: a coordinator that fails, loads or is elsewhere. */
final class TxnErrorsTest {
    @Test
    void shouldReportNoUnknownOutcomeAsAFailure() {
        assertThat(Stream.of(ErrorCode.values()).filter(error -> error.outcome() == ErrorCode.Outcome.UNKNOWN))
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
}
