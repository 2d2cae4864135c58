package io.tidemark.cli.support;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;

/** What a failed request means for the person who made it: exit code, message, next step. */
public final class Explanation {
    private Explanation() {}

    /**
     * The failure of a command.
     *
     * @param what could not be done
     * @param tried the addresses that were tried
     */
    public static CommandFailure of(String what, String tried, TidemarkException failure) {
        CommandFailure explained = explain(what, tried, failure);
        explained.initCause(failure);
        return explained;
    }

    private static CommandFailure explain(String what, String tried, TidemarkException failure) {
        if (failure.error() == ErrorCode.BROKER_NOT_AVAILABLE) {
            return new CommandFailure(
                    ExitCode.CANNOT_CONNECT,
                    what + ": no broker responded; tried " + tried + " (" + failure.getMessage() + ")",
                    "check that the cluster is running and that --bootstrap or TIDEMARK_BOOTSTRAP lists its brokers");
        }
        if (isUnknownCall(failure)) {
            return new CommandFailure(
                    ExitCode.FAILED,
                    what + ": " + failure.getMessage(),
                    "nothing was changed; the broker runs an older version, so upgrade it first");
        }
        return new CommandFailure(exitCode(failure.error()), what + ": " + failure.getMessage(), next(failure.error()));
    }

    /** Whether the broker's version lacks the call. */
    public static boolean isUnknownCall(TidemarkException failure) {
        return failure.error() == ErrorCode.INVALID_REQUEST
                && String.valueOf(failure.getMessage()).contains("UNIMPLEMENTED");
    }

    /** The failure of a request that the command did not expect. */
    public static CommandFailure of(TidemarkException failure) {
        String message = String.valueOf(failure.getMessage());
        return new CommandFailure(exitCode(failure.error()), message, next(failure.error()));
    }

    private static int exitCode(ErrorCode error) {
        return switch (error) {
            case BROKER_NOT_AVAILABLE, AUTHENTICATION_FAILED -> ExitCode.CANNOT_CONNECT;
            case REQUEST_TIMED_OUT -> ExitCode.TIMED_OUT;
            default -> ExitCode.FAILED;
        };
    }

    /** The next step if the request only read and is repeated anyway. The usual one after a timeout is for a change. */
    public static String afterRepeatedRead(CommandFailure failure) {
        return failure.getCause() instanceof TidemarkException cause && cause.error() == ErrorCode.REQUEST_TIMED_OUT
                ? "check the brokers, ZooKeeper and the network to them"
                : failure.next();
    }

    /** What to do about an error, and where to read more. */
    public static String next(ErrorCode error) {
        ErrorGuide.Entry entry = ErrorGuide.of(error);
        return entry.next() + " More: tidemark error " + error;
    }
}
