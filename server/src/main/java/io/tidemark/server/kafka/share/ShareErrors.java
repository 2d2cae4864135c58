package io.tidemark.server.kafka.share;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;

/** Our errors as ShareFetch and ShareAcknowledge may report them. Pure. */
final class ShareErrors {
    private ShareErrors() {}

    static KafkaError ofRequest(ErrorCode error) {
        return switch (error) {
            case NONE -> KafkaError.NONE;
            case AUTHORIZATION_FAILED -> KafkaError.GROUP_AUTHORIZATION_FAILED;
            case INVALID_REQUEST -> KafkaError.INVALID_REQUEST;
            case FORMAT_TOO_OLD -> KafkaError.UNSUPPORTED_VERSION;
            case FETCH_SESSION_ID_NOT_FOUND -> KafkaError.SHARE_SESSION_NOT_FOUND;
            case INVALID_FETCH_SESSION_EPOCH -> KafkaError.INVALID_SHARE_SESSION_EPOCH;
            case THROTTLED, BROKER_SHUTTING_DOWN -> KafkaError.SHARE_SESSION_LIMIT_REACHED;
            default -> KafkaError.UNKNOWN_SERVER_ERROR;
        };
    }

    /** Java's {@code poll} throws on the codes that would fit a transient condition, so such a partition only has no records. */
    static KafkaError ofFetch(ErrorCode error) {
        return switch (error) {
            case THROTTLED, REQUEST_TIMED_OUT, OFFSET_NOT_AVAILABLE -> KafkaError.NONE;
            case CORRUPT_MESSAGE -> KafkaError.CORRUPT_MESSAGE;
            default -> ofPartition(error);
        };
    }

    static KafkaError ofAcknowledgement(ErrorCode error) {
        return switch (error) {
            case INVALID_REQUEST -> KafkaError.INVALID_REQUEST;
            case INVALID_RECORD_STATE -> KafkaError.INVALID_RECORD_STATE;
            case THROTTLED, REQUEST_TIMED_OUT -> KafkaError.REQUEST_TIMED_OUT;
            default -> ofPartition(error);
        };
    }

    private static KafkaError ofPartition(ErrorCode error) {
        return switch (error) {
            case NONE -> KafkaError.NONE;
            case NOT_LEADER_OR_FOLLOWER, LEADER_NOT_AVAILABLE, FENCED_LEADER_EPOCH, BROKER_SHUTTING_DOWN ->
                KafkaError.NOT_LEADER_OR_FOLLOWER;
            case UNKNOWN_TOPIC_OR_PARTITION -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
            case AUTHORIZATION_FAILED -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case KAFKA_STORAGE_ERROR -> KafkaError.KAFKA_STORAGE_ERROR;
            default -> KafkaError.UNKNOWN_SERVER_ERROR;
        };
    }
}
