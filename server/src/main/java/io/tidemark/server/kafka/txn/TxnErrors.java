package io.tidemark.server.kafka.txn;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.kafka.common.TransientErrors;
import io.tidemark.txn.TxnResponse;

/**
 * The transaction coordinator's errors as each Kafka API may report them. Clients repeat a retriable code until their timeout, and Flink
 * for ever. So an unknown outcome gets such a code only if a retry can settle it. Pure.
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

    /**
     * A commit whose outcome is forgotten gets PRODUCER_FENCED, as from Kafka. It is the code on which Flink goes on when it restores an old
     * savepoint; on UNKNOWN_SERVER_ERROR its job would fail at each start.
     *
     * <p>So does a commit after the timeout. Kafka Streams then rebalances, while INVALID_TXN_STATE would end its thread (KAFKA-20785).
     */
    static KafkaError ofEnd(TxnResponse response, int version) {
        boolean isFenced = response.equals(TxnResponse.Failed.FORGOTTEN_COMMIT)
                || response.equals(TxnResponse.Failed.TIMED_OUT_COMMIT);
        return ofAddOrEnd(isFenced ? ErrorCode.PRODUCER_FENCED : TxnResults.error(response), version);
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

    /** Without a default, so that a new code must be placed. */
    private static KafkaError ofCoordinator(ErrorCode error, boolean knowsProducerFenced) {
        KafkaError passing = KafkaError.COORDINATOR_NOT_AVAILABLE;
        KafkaError defect = KafkaError.UNKNOWN_SERVER_ERROR;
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
            case LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS -> passing;
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH -> passing;
            case OFFSET_NOT_AVAILABLE, KAFKA_STORAGE_ERROR, INCONSISTENT_TOPIC_ID -> passing;
            case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, NOT_CONTROLLER -> passing;
            case BROKER_NOT_AVAILABLE, THROTTLED, BROKER_SHUTTING_DOWN, DISK_LOW, COORDINATOR_NOT_AVAILABLE -> passing;
            case UNSTABLE_OFFSET_COMMIT -> passing;
            // A defect, which a retry would meet again; or a final code that no transaction coordinator gives.
            case UNKNOWN_SERVER_ERROR, OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE, MESSAGE_TOO_LARGE -> defect;
            case INVALID_REQUIRED_ACKS, INVALID_RECORD, OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> defect;
            case STALE_BROKER_EPOCH, STALE_CONTROLLER_EPOCH, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS -> defect;
            case INVALID_REPLICATION_FACTOR, INVALID_CONFIG, INELIGIBLE_REPLICA, INVALID_UPDATE_VERSION -> defect;
            case INVALID_TIMESTAMP, INVALID_REPLICA_ASSIGNMENT, REASSIGNMENT_IN_PROGRESS -> defect;
            case NO_REASSIGNMENT_IN_PROGRESS, UNKNOWN_REASSIGNMENT, AUTHENTICATION_FAILED, GROUP_ID_NOT_FOUND -> defect;
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH, FENCED_INSTANCE_ID -> defect;
            case UNRELEASED_INSTANCE_ID, INCONSISTENT_GROUP_PROTOCOL, GROUP_MAX_SIZE_REACHED, NON_EMPTY_GROUP -> defect;
            case GROUP_SUBSCRIBED_TO_TOPIC, OFFSET_METADATA_TOO_LARGE, SOURCE_FAILED, INVALID_RECORD_STATE -> defect;
        };
    }
}
