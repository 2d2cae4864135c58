package io.tidemark.server.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.Responder;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a whole request fails: the one place where an exception becomes a status, and where it is decided how loudly that is
 * logged. Each status carries a {@code google.rpc.ErrorInfo} of domain {@code tidemark} whose reason is
 * the name of an {@link ErrorCode}, which tells certain failure from unknown outcome.
 *
 * <pre>
 *   exception                       status              reason                 log
 *   MalformedRequestException       INVALID_ARGUMENT    INVALID_REQUEST        debug: the caller's fault
 *   TimeoutException                DEADLINE_EXCEEDED   REQUEST_TIMED_OUT      debug: outcome unknown
 *   KafkaStorageException           UNAVAILABLE         KAFKA_STORAGE_ERROR    warn: whoever stops the broker says more
 *   StatusException and its twin    as it is                                   debug
 *   anything else                   INTERNAL            UNKNOWN_SERVER_ERROR   error, with the stack; text not sent
 * </pre>
 */
public final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);
    private static final String DOMAIN = "tidemark";
    private static final int RETRY_PAUSE_MS = 100;

    private Errors() {}

    /** The failure as it goes to the caller of {@code rpc}, logged as loudly as it deserves. */
    static StatusRuntimeException failed(String rpc, Throwable failure) {
        if (failure instanceof StatusRuntimeException status) {
            LOG.debug("{} failed: {}", rpc, status.getStatus());
            return status;
        }
        if (failure instanceof StatusException status) {
            LOG.debug("{} failed: {}", rpc, status.getStatus());
            return status.getStatus().asRuntimeException(status.getTrailers());
        }
        if (failure instanceof MalformedRequestException) {
            LOG.debug("{} was refused: {}", rpc, failure.getMessage());
            return status(Code.INVALID_ARGUMENT, ErrorCode.INVALID_REQUEST, String.valueOf(failure.getMessage()));
        }
        if (failure instanceof TimeoutException) {
            LOG.debug("{} timed out: {}", rpc, failure.getMessage());
            return timedOut(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof KafkaStorageException) {
            LOG.warn("{} failed with a storage error: {}", rpc, failure.getMessage());
            return status(Code.UNAVAILABLE, ErrorCode.KAFKA_STORAGE_ERROR, "this broker's storage has failed");
        }
        LOG.error("{} failed", rpc, failure);
        return status(
                Code.INTERNAL, ErrorCode.UNKNOWN_SERVER_ERROR, "internal error; the broker's log has the details");
    }

    /** What the meters call the failure. */
    static ErrorCode codeOf(Throwable failure) {
        if (failure instanceof MalformedRequestException) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (failure instanceof TimeoutException) {
            return ErrorCode.REQUEST_TIMED_OUT;
        }
        return failure instanceof KafkaStorageException
                ? ErrorCode.KAFKA_STORAGE_ERROR
                : ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    /** The caller's time is over, and whether the request was done is not known. */
    private static StatusRuntimeException timedOut(String message) {
        return status(Code.DEADLINE_EXCEEDED, ErrorCode.REQUEST_TIMED_OUT, message);
    }

    /** The connection's certificate or the call's token is not accepted. */
    static StatusRuntimeException unauthenticated(String why) {
        return status(Code.UNAUTHENTICATED, ErrorCode.AUTHENTICATION_FAILED, why);
    }

    /** The caller may not do this. */
    static StatusRuntimeException unauthorized(String why) {
        return status(Code.PERMISSION_DENIED, ErrorCode.AUTHORIZATION_FAILED, why);
    }

    /** The listener stops: what this stream has answered stands, the rest belongs to another broker. */
    public static StatusRuntimeException shuttingDown() {
        return status(Code.UNAVAILABLE, ErrorCode.BROKER_SHUTTING_DOWN, "the broker is stopping");
    }

    /** The listener stops before it has responded to a request that it took, which may or may not take effect. */
    public static StatusRuntimeException stoppedInDoubt() {
        return inDoubt("the broker is stopping");
    }

    /** A call ends although the requests that have no response may or may not take effect. */
    static StatusRuntimeException inDoubt(String why) {
        ErrorInfo info = info(ErrorCode.REQUEST_TIMED_OUT)
                .putMetadata("outcome", "unknown")
                .build();
        return status(Code.UNAVAILABLE, why + "; the outcome is unknown", info);
    }

    /** A call ends whose requests without a response had no effect, and a new call may succeed. */
    static StatusRuntimeException tryAgain(String why) {
        return status(Code.UNAVAILABLE, ErrorCode.BROKER_NOT_AVAILABLE, why);
    }

    /** A request that {@code server.api} ended without a response. */
    static StatusRuntimeException of(Responder.Failure failure, String reason) {
        return switch (failure) {
            case NOT_AUTHORIZED -> unauthorized(reason);
            case SHUTTING_DOWN -> shuttingDown();
            case TIMED_OUT -> timedOut(reason);
            case STOPPED_IN_DOUBT -> stoppedInDoubt();
        };
    }

    /** Counts a refusal at the limit. */
    static StatusRuntimeException throttled(Limit limit) {
        return status(Code.RESOURCE_EXHAUSTED, ErrorCode.THROTTLED, limit.hit());
    }

    static StatusRuntimeException aboveQuota(Duration debt) {
        return status(
                Code.RESOURCE_EXHAUSTED,
                ErrorCode.THROTTLED,
                "the client has exceeded a quota, and its debt is paid in " + debt.toSeconds() + " s");
    }

    /** The details that every status of Tidemark has. */
    public static ErrorInfo.Builder info(ErrorCode reason) {
        return ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason.name());
    }

    private static StatusRuntimeException status(Code code, ErrorCode reason, String message) {
        return status(code, message, info(reason).build());
    }

    /** Adds a retry delay to the codes that are worth a retry. */
    public static StatusRuntimeException status(Code code, String message, ErrorInfo info, Message... details) {
        Status.Builder status = Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(Any.pack(info));
        if (code == Code.UNAVAILABLE || code == Code.RESOURCE_EXHAUSTED) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(com.google.protobuf.Duration.newBuilder().setNanos(RETRY_PAUSE_MS * 1_000_000))
                    .build()));
        }
        for (Message detail : details) {
            status.addDetails(Any.pack(detail));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }
}
