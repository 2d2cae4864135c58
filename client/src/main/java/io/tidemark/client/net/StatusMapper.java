package io.tidemark.client.net;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.tidemark.client.auth.TokenException;
import io.tidemark.model.ErrorCode;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps a call's gRPC status to an error, which shows whether it certainly failed or its outcome is unknown. Pure.
 *
 * <pre>
 *   status                                                     error
 *   with a google.rpc.ErrorInfo of domain "tidemark"           its reason, whatever the status
 *   any, caused by a broker's certificate that is not trusted  AUTHENTICATION_FAILED: certainly not sent
 *   any, caused by an attempt to connect that failed           BROKER_NOT_AVAILABLE: certainly not sent
 *   any, for want of a token                                   one of these two, by whether a retry may help
 *   any, caused by a connection that has closed                REQUEST_TIMED_OUT
 *   RESOURCE_EXHAUSTED by the limit of a message               MESSAGE_TOO_LARGE
 *   INVALID_ARGUMENT, UNIMPLEMENTED, FAILED_PRECONDITION,
 *   OUT_OF_RANGE, UNAUTHENTICATED, PERMISSION_DENIED,
 *   NOT_FOUND, ALREADY_EXISTS                                  INVALID_REQUEST
 *   INTERNAL, UNKNOWN, DATA_LOSS                               UNKNOWN_SERVER_ERROR
 *   any other: a timeout, or a broken connection               REQUEST_TIMED_OUT: may have been carried out
 * </pre>
 */
final class StatusMapper {
    private static final String DOMAIN = "tidemark";
    private static final Pattern TIMEOUT = Pattern.compile("CallOptions deadline exceeded after (\\d+\\.\\d+)s");

    /**
     * The text that distinguishes gRPC's message size limit, on either side, from other errors with the same status.
     */
    private static final String MESSAGE_LIMIT = "exceeds maximum size";

    private static final String HANDLERS = "\nChannel Pipeline:";

    private static final int MAX_CAUSES = 10;

    private StatusMapper() {}

    /** The error of a call that ended with that failure; never NONE. */
    static ErrorCode error(Throwable failure) {
        Optional<ErrorCode> reason = reason(failure);
        if (reason.isPresent()) {
            return reason.get();
        }
        if (Status.fromThrowable(failure).getCause() instanceof TokenException none) {
            return none.isRetriable() ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.AUTHENTICATION_FAILED;
        }
        if (distrust(failure).isPresent()) {
            return ErrorCode.AUTHENTICATION_FAILED;
        }
        if (neverSent(failure)) {
            return ErrorCode.BROKER_NOT_AVAILABLE;
        }
        Status status = Status.fromThrowable(failure);
        if (status.getCause() instanceof ClosedChannelException) {
            // gRPC says UNKNOWN for a write to a connection that has just been reset.
            return ErrorCode.REQUEST_TIMED_OUT;
        }
        return switch (status.getCode()) {
            case RESOURCE_EXHAUSTED ->
                String.valueOf(status.getDescription()).contains(MESSAGE_LIMIT)
                        ? ErrorCode.MESSAGE_TOO_LARGE
                        : ErrorCode.REQUEST_TIMED_OUT;
            case INVALID_ARGUMENT,
                    UNIMPLEMENTED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    NOT_FOUND,
                    ALREADY_EXISTS -> ErrorCode.INVALID_REQUEST;
            case INTERNAL, UNKNOWN, DATA_LOSS -> ErrorCode.UNKNOWN_SERVER_ERROR;
            case OK, CANCELLED, DEADLINE_EXCEEDED, ABORTED, UNAVAILABLE -> ErrorCode.REQUEST_TIMED_OUT;
        };
    }

    /** The status in words, without what gRPC adds for its own debugging to a failed handshake or a timeout. */
    static String message(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCause() instanceof TokenException none) {
            return String.valueOf(none.getMessage());
        }
        String description = status.getDescription();
        Matcher timeout = TIMEOUT.matcher(String.valueOf(description));
        if (timeout.lookingAt()) {
            return status.getCode() + ", no response within " + Math.round(Double.parseDouble(timeout.group(1)) * 1000)
                    + " ms";
        }
        String words = description == null ? status.getCode().toString() : status.getCode() + ", " + description;
        int handlers = words.indexOf(HANDLERS);
        return distrust(failure).orElse(handlers < 0 ? words : words.substring(0, handlers));
    }

    /** Why this client rejected the broker's certificate, if it did. */
    private static Optional<String> distrust(Throwable failure) {
        Throwable cause = Status.fromThrowable(failure).getCause();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof CertificateException) {
                return Optional.of("it is not trusted: " + cause.getMessage());
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    private static Optional<ErrorCode> reason(Throwable failure) {
        com.google.rpc.Status details = StatusProto.fromThrowable(failure);
        if (details == null) {
            return Optional.empty();
        }
        for (Any detail : details.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    return DOMAIN.equals(info.getDomain()) ? named(info.getReason()) : Optional.empty();
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /** Empty for a reason that only a newer broker knows; the status code then decides. */
    private static Optional<ErrorCode> named(String reason) {
        for (ErrorCode error : ErrorCode.values()) {
            if (error != ErrorCode.NONE && error.name().equals(reason)) {
                return Optional.of(error);
            }
        }
        return Optional.empty();
    }

    /** Whether the call failed to connect, so that nothing was sent. */
    private static boolean neverSent(Throwable failure) {
        Throwable cause = Status.fromThrowable(failure).getCause();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
