package io.tidemark.server.api.mapping;

import io.tidemark.groups.GroupError;
import io.tidemark.model.ErrorCode;
import java.util.EnumMap;
import java.util.Map;

/** Error codes between values and messages: equal names behind the prefix of the wire's. */
public final class ErrorCodes {
    private static final Map<ErrorCode, io.tidemark.wire.v1.ErrorCode> TO_WIRE = new EnumMap<>(ErrorCode.class);
    private static final Map<io.tidemark.wire.v1.ErrorCode, ErrorCode> FROM_WIRE =
            new EnumMap<>(io.tidemark.wire.v1.ErrorCode.class);

    static {
        for (ErrorCode code : ErrorCode.values()) {
            io.tidemark.wire.v1.ErrorCode wire = io.tidemark.wire.v1.ErrorCode.valueOf("ERROR_CODE_" + code.name());
            TO_WIRE.put(code, wire);
            FROM_WIRE.put(wire, code);
        }
    }

    private ErrorCodes() {}

    public static io.tidemark.wire.v1.ErrorCode toWire(ErrorCode code) {
        return TO_WIRE.getOrDefault(code, io.tidemark.wire.v1.ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR);
    }

    /** A number that this version does not know becomes UNKNOWN_SERVER_ERROR. */
    public static ErrorCode fromWire(io.tidemark.wire.v1.ErrorCode code) {
        return FROM_WIRE.getOrDefault(code, ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    /** A group coordinator's error as the gRPC services report it. */
    public static ErrorCode ofGroup(GroupError error) {
        return switch (error) {
            case GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED -> ErrorCode.AUTHORIZATION_FAILED;
            case UNSUPPORTED_VERSION -> ErrorCode.FORMAT_TOO_OLD;
            case UNKNOWN_TOPIC_ID -> ErrorCode.INCONSISTENT_TOPIC_ID;
            case INVALID_COMMIT_OFFSET_SIZE -> ErrorCode.MESSAGE_TOO_LARGE;
            case ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS -> ErrorCode.STALE_MEMBER_EPOCH;
            case INVALID_SESSION_TIMEOUT, MEMBER_ID_REQUIRED, UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION ->
                ErrorCode.INVALID_REQUEST;
            case NONE,
                    UNKNOWN_SERVER_ERROR,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    OFFSET_METADATA_TOO_LARGE,
                    NOT_COORDINATOR,
                    INCONSISTENT_GROUP_PROTOCOL,
                    INVALID_GROUP_ID,
                    UNKNOWN_MEMBER_ID,
                    INVALID_REQUEST,
                    POLICY_VIOLATION,
                    NON_EMPTY_GROUP,
                    GROUP_ID_NOT_FOUND,
                    GROUP_MAX_SIZE_REACHED,
                    FENCED_INSTANCE_ID,
                    GROUP_SUBSCRIBED_TO_TOPIC,
                    FENCED_MEMBER_EPOCH,
                    UNRELEASED_INSTANCE_ID,
                    STALE_MEMBER_EPOCH,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    INVALID_TXN_STATE -> ErrorCode.valueOf(error.name());
        };
    }
}
