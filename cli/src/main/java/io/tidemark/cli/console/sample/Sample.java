package io.tidemark.cli.console.sample;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Explanation;
import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The latest that is known of one thing.
 *
 * @param what its name in a sentence, such as "the sizes of replicas"
 * @param value of the last read that succeeded; null before the first, and while the right to read is refused
 * @param atMs when that read ended
 * @param failure of the last read; null if it succeeded
 */
public record Sample<T>(
        String what, @Nullable T value, long atMs, @Nullable CommandFailure failure, boolean isRefused) {
    public static <T> Sample<T> none(String what) {
        return new Sample<>(what, null, 0, null, false);
    }

    public static <T> Sample<T> of(String what, T value, long atMs) {
        return new Sample<>(what, value, atMs, null, false);
    }

    public Optional<T> find() {
        return Optional.ofNullable(value);
    }

    public <R> Sample<R> map(Function<T, R> part) {
        return new Sample<>(what, value == null ? null : part.apply(value), atMs, failure, isRefused);
    }

    /** Whether the brokers' version cannot tell it. */
    public boolean isUnsupported() {
        return failure != null
                && failure.getCause() instanceof TidemarkException cause
                && Explanation.isUnknownCall(cause);
    }

    /** Whether even the longest pause does not explain its age. */
    public boolean isOverdue(long nowMs) {
        return nowMs - atMs > Pace.MAX_PAUSE.multipliedBy(2).toMillis();
    }

    /** Keeps the value, except that a user who has lost a right must not go on seeing what it showed. */
    Sample<T> failed(CommandFailure why) {
        return why.getCause() instanceof TidemarkException cause && cause.error() == ErrorCode.AUTHORIZATION_FAILED
                ? new Sample<>(what, null, 0, why, true)
                : new Sample<>(what, value, atMs, why, false);
    }
}
