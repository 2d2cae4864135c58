package io.tidemark.server.kafka.txn;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.kafka.common.TransientErrors;

/**
 * The transaction coordinator's errors as each Kafka API may report them. Clients take every code that they do not retry for a certain
 * failure, so an unknown outcome always gets one that they retry. Pure.
 */
public final class TxnErrors {
    private TxnErrors() {}

    /** FindCoordinator has a message. CLUSTER_AUTHORIZATION_FAILED is the only code on which both Java's client and librdkafka stop and show it. */
    static KafkaError ofFind(ErrorCode error, int version) {
        return error == ErrorCode.FORMAT_TOO_OLD
                ? KafkaError.CLUSTER_AUTHORIZATION_FAILED
                : TransientErrors.toSend(FindCoordinatorMessages.API, version, ofCoordinator(error, false));
    }

    static KafkaError ofInit(ErrorCode error, int version) {
        return TransientErrors.toSend(InitProducerIdMessages.API, version, ofCoordinator(error, version >= 4));
    }

    /** Of AddPartitionsToTxn and EndTxn. */
    static KafkaError ofAddOrEnd(ErrorCode error, int version) {
        return ofCoordinator(error, version >= 2);
    }

    static KafkaError ofAddOffsets(ErrorCode error, int version) {
        return error == ErrorCode.AUTHORIZATION_FAILED
                ? KafkaError.GROUP_AUTHORIZATION_FAILED
                : ofAddOrEnd(error, version);
    }

    /** Of DescribeTransactions and ListTransactions. */
    static KafkaError ofQuery(Api<?, ?> api, int version, ErrorCode error) {
        return TransientErrors.toSend(api, version, ofCoordinator(error, true));
    }

    /** TxnOffsetCommit goes to the group's coordinator. The client must stay there if the transaction's coordinator is unavailable. */
    public static KafkaError ofOffsetCommit(ErrorCode error, int version) {
        KafkaError plain = ofAddOffsets(error, 0);
        return switch (plain) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS ->
                ofCommittedOffset(KafkaError.COORDINATOR_LOAD_IN_PROGRESS, version);
            default -> ofCommittedOffset(plain, version);
        };
    }

    /** The group coordinator's error for an offset in TxnOffsetCommit. */
    public static KafkaError ofCommittedOffset(KafkaError error, int version) {
        return switch (error) {
            case INVALID_TXN_STATE -> version >= 4 ? KafkaError.TRANSACTION_ABORTABLE : error;
            // A client that does not know one of these here would end the producer instead of aborting.
            case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH -> version >= 6 ? error : KafkaError.ILLEGAL_GENERATION;
            case FENCED_MEMBER_EPOCH -> KafkaError.ILLEGAL_GENERATION;
            default -> TransientErrors.toSend(TxnOffsetCommitMessages.API, version, error);
        };
    }

    private static KafkaError ofCoordinator(ErrorCode error, boolean knowsProducerFenced) {
        return switch (error) {
            case NONE -> KafkaError.NONE;
            case NOT_COORDINATOR -> KafkaError.NOT_COORDINATOR;
            case COORDINATOR_LOAD_IN_PROGRESS -> KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
            case CONCURRENT_TRANSACTIONS -> KafkaError.CONCURRENT_TRANSACTIONS;
            // The client then repeats FindCoordinator, whose response can name the remedy.
            case FORMAT_TOO_OLD -> KafkaError.COORDINATOR_NOT_AVAILABLE;
            case PRODUCER_FENCED ->
                knowsProducerFenced ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_PRODUCER_EPOCH;
            case INVALID_PRODUCER_EPOCH -> KafkaError.INVALID_PRODUCER_EPOCH;
            case INVALID_PRODUCER_ID_MAPPING -> KafkaError.INVALID_PRODUCER_ID_MAPPING;
            case INVALID_TXN_STATE -> KafkaError.INVALID_TXN_STATE;
            case INVALID_TRANSACTION_TIMEOUT -> KafkaError.INVALID_TRANSACTION_TIMEOUT;
            case TRANSACTIONAL_ID_NOT_FOUND -> KafkaError.TRANSACTIONAL_ID_NOT_FOUND;
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case AUTHORIZATION_FAILED -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case UNKNOWN_TOPIC_OR_PARTITION -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
            case INVALID_TOPIC -> KafkaError.INVALID_TOPIC_EXCEPTION;
            case INVALID_GROUP_ID -> KafkaError.INVALID_GROUP_ID;
            case INVALID_REQUEST -> KafkaError.INVALID_REQUEST;
            case POLICY_VIOLATION -> KafkaError.POLICY_VIOLATION;
            default ->
                error.outcome() == ErrorCode.Outcome.FAILED
                        ? KafkaError.UNKNOWN_SERVER_ERROR
                        : KafkaError.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
