package io.tidemark.cli.console.sample;

import io.tidemark.cli.support.CommandFailure;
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

    /** A user who has lost a right must not go on seeing what it showed. */
    Sample<T> refused(CommandFailure why) {
        return new Sample<>(what, null, 0, why, true);
    }

    Sample<T> failed(CommandFailure why) {
        return new Sample<>(what, value, atMs, why, false);
    }
}
