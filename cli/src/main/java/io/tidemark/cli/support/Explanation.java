package io.tidemark.cli.support;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;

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

    /** The failure of a consumer that is ahead of its log, with the command that continues at the first offset that differs. */
    public static CommandFailure of(LogTruncatedException failure, boolean inGroup) {
        TopicPartition partition = failure.partition();
        String resume = inGroup
                ? "tidemark group seek GROUP --topic " + partition.topic() + "/" + partition.partition() + " --to "
                : "tidemark consume " + partition.topic() + " -p " + partition.partition() + " -o ";
        return new CommandFailure(
                ExitCode.FAILED,
                String.valueOf(failure.getMessage()),
                "after a restore of ZooKeeper, start all brokers and try again; otherwise " + resume
                        + failure.firstDivergingOffset() + " continues with the records that replace the lost ones");
    }

    /** The failure of a consumer that cannot decode a batch. */
    static CommandFailure of(InvalidBatchException failure) {
        return new CommandFailure(
                ExitCode.FAILED, String.valueOf(failure.getMessage()), next(ErrorCode.CORRUPT_MESSAGE));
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
