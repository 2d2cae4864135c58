package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Why one partition of a request does not reach its handler. */
public record PartError(ErrorCode error, String message) {
    /** A value is out of range. */
    public static PartError invalid(String message) {
        return new PartError(ErrorCode.INVALID_REQUEST, message);
    }

    /** Null if the caller has the right. */
    static @Nullable PartError unauthorized(Caller caller, Access.Operation operation, String topic) {
        Optional<String> refusal = caller.refusal(operation, topic);
        return refusal.isPresent() ? new PartError(ErrorCode.AUTHORIZATION_FAILED, refusal.get()) : null;
    }
}
