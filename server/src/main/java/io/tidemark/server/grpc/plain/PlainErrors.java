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
 *   MESSAGE_TOO_LARGE, INCONSISTENT_GROUP_PROTOCOL      FAILED_PRECONDITION
 *   REQUEST_TIMED_OUT, of a write that may be done      DEADLINE_EXCEEDED
 *   CORRUPT_MESSAGE, and a log that was cut             DATA_LOSS
 *   UNKNOWN_SERVER_ERROR                                INTERNAL               error
 *   any other                                           UNAVAILABLE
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
        return switch (failure.error()) {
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
            case MESSAGE_TOO_LARGE, INCONSISTENT_GROUP_PROTOCOL -> Code.FAILED_PRECONDITION;
            case REQUEST_TIMED_OUT -> mayBeDone ? Code.DEADLINE_EXCEEDED : Code.UNAVAILABLE;
            case CORRUPT_MESSAGE -> Code.DATA_LOSS;
            case UNKNOWN_SERVER_ERROR -> Code.INTERNAL;
            default -> Code.UNAVAILABLE;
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
