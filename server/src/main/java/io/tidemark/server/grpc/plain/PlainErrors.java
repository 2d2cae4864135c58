package io.tidemark.server.grpc.plain;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The status for a failure of the plain API.
 *
 * <pre>
 *   failure of the plain API        status, by its reason                      log
 *   INVALID_REQUEST, _RECORD, _TIMESTAMP, _TOPIC,
 *   _REQUIRED_ACKS, _GROUP_ID                           INVALID_ARGUMENT       debug, as all but the last
 *   UNKNOWN_TOPIC_OR_PARTITION                          NOT_FOUND
 *   AUTHORIZATION_FAILED                                PERMISSION_DENIED
 *   OFFSET_OUT_OF_RANGE                                 OUT_OF_RANGE
 *   THROTTLED, DISK_LOW, GROUP_MAX_SIZE_REACHED         RESOURCE_EXHAUSTED
 *   MESSAGE_TOO_LARGE, INCONSISTENT_GROUP_PROTOCOL,
 *   POLICY_VIOLATION, FORMAT_TOO_OLD                    FAILED_PRECONDITION
 *   REQUEST_TIMED_OUT, of a write that may be done      DEADLINE_EXCEEDED
 *   CORRUPT_MESSAGE, and a log that was cut             DATA_LOSS
 *   any other that a new call may not meet              UNAVAILABLE
 *   UNKNOWN_SERVER_ERROR, and the rest                  INTERNAL               error
 * </pre>
 */
final class PlainErrors {
    private static final Logger LOG = LoggerFactory.getLogger(PlainErrors.class);

    private PlainErrors() {}

    /** A failure of the plain API, with {@code details} beside the usual ones. */
    static StatusRuntimeException status(String rpc, Plain.Failure failure, Message... details) {
        Code code = codeOf(failure);
        if (code == Code.INTERNAL) {
            LOG.error("{} failed with an unexpected error: {}", rpc, failure);
        } else {
            LOG.debug("{} failed: {}", rpc, failure);
        }
        ErrorInfo.Builder info = Errors.info(failure.error());
        if (failure.kind() == Plain.Failure.Kind.WRITE) {
            info.putMetadata("outcome", outcome(failure));
        }
        Plain.About about = failure.about();
        if (!about.topic().isEmpty()) {
            info.putMetadata("topic", Responses.brief(about.topic()));
        }
        putKnown(info, "partition", about.partition());
        putKnown(info, "leader", about.leader());
        putKnown(info, "earliest", about.earliest());
        putKnown(info, "latest", about.latest());
        return Errors.status(code, Responses.brief(failure.message()), info.build(), details);
    }

    private static void putKnown(ErrorInfo.Builder info, String key, long value) {
        if (value >= 0) {
            info.putMetadata(key, Long.toString(value));
        }
    }

    private static Code codeOf(Plain.Failure failure) {
        if (failure.kind() == Plain.Failure.Kind.READ_OF_LOST) {
            return Code.DATA_LOSS;
        }
        boolean mayBeDone =
                failure.kind() == Plain.Failure.Kind.WRITE && failure.outcome() == ErrorCode.Outcome.UNKNOWN;
        return codeOf(failure.error(), mayBeDone);
    }

    /** Without a default, so that a new code must be placed. */
    private static Code codeOf(ErrorCode error, boolean mayBeDone) {
        Code retry = Code.UNAVAILABLE;
        Code defect = Code.INTERNAL;
        return switch (error) {
            case INVALID_REQUEST,
                    INVALID_RECORD,
                    INVALID_TIMESTAMP,
                    INVALID_TOPIC,
                    INVALID_REQUIRED_ACKS,
                    INVALID_GROUP_ID -> Code.INVALID_ARGUMENT;
            case UNKNOWN_TOPIC_OR_PARTITION -> Code.NOT_FOUND;
            case AUTHORIZATION_FAILED -> Code.PERMISSION_DENIED;
            case OFFSET_OUT_OF_RANGE -> Code.OUT_OF_RANGE;
            case THROTTLED, DISK_LOW, GROUP_MAX_SIZE_REACHED -> Code.RESOURCE_EXHAUSTED;
            case MESSAGE_TOO_LARGE, INCONSISTENT_GROUP_PROTOCOL, POLICY_VIOLATION, FORMAT_TOO_OLD ->
                Code.FAILED_PRECONDITION;
            case REQUEST_TIMED_OUT -> mayBeDone ? Code.DEADLINE_EXCEEDED : Code.UNAVAILABLE;
            case CORRUPT_MESSAGE -> Code.DATA_LOSS;
            case LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS -> retry;
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH -> retry;
            case OFFSET_NOT_AVAILABLE, KAFKA_STORAGE_ERROR, INCONSISTENT_TOPIC_ID, FETCH_SESSION_ID_NOT_FOUND -> retry;
            case INVALID_FETCH_SESSION_EPOCH, NOT_CONTROLLER, BROKER_NOT_AVAILABLE, BROKER_SHUTTING_DOWN -> retry;
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> retry;
            case CONCURRENT_TRANSACTIONS, UNSTABLE_OFFSET_COMMIT -> retry;
            // These are final only for this broker's own producer, member or connection. A new call may get another.
            case OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH, UNKNOWN_PRODUCER_ID -> retry;
            case AUTHENTICATION_FAILED, STALE_BROKER_EPOCH, STALE_CONTROLLER_EPOCH, GROUP_ID_NOT_FOUND -> retry;
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH -> retry;
            // A defect, or a code that nothing in the plain API can cause.
            case UNKNOWN_SERVER_ERROR, NONE, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS -> defect;
            case INVALID_REPLICATION_FACTOR, INVALID_CONFIG, INELIGIBLE_REPLICA, INVALID_UPDATE_VERSION -> defect;
            case INVALID_REPLICA_ASSIGNMENT, REASSIGNMENT_IN_PROGRESS, NO_REASSIGNMENT_IN_PROGRESS -> defect;
            case UNKNOWN_REASSIGNMENT, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, NON_EMPTY_GROUP -> defect;
            case GROUP_SUBSCRIBED_TO_TOPIC, OFFSET_METADATA_TOO_LARGE, INVALID_TXN_STATE -> defect;
            case INVALID_PRODUCER_ID_MAPPING, INVALID_TRANSACTION_TIMEOUT, PRODUCER_FENCED -> defect;
            case TRANSACTIONAL_ID_NOT_FOUND,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    SOURCE_FAILED,
                    INVALID_RECORD_STATE -> defect;
        };
    }

    /** A failed attempt of this broker's producers says nothing against the caller's next one, unless the record is at fault. */
    private static String outcome(Plain.Failure failure) {
        if (failure.outcome() == ErrorCode.Outcome.UNKNOWN) {
            return "unknown";
        }
        return switch (codeOf(failure)) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> "retry";
            default -> "failed";
        };
    }
}
