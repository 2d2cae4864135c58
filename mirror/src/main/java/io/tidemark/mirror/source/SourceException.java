package io.tidemark.mirror.source;

import io.tidemark.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** A source cannot be used. The message is for an operator: it is short, printable, and has no secret. */
public final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    /** What an operator has to look at. */
    public enum Kind {
        /** No connection, or no response in time. */
        UNREACHABLE,
        /** The source's file, or a file that it names. */
        MISCONFIGURED,
        /** The TLS handshake or the login has failed, or a right is missing. */
        DENIED,
        /** It has another cluster id than the link. */
        OTHER_CLUSTER,
        /** It is too old for a call. */
        UNSUPPORTED,
        /** It has responded with an error. */
        REFUSED,
        /** A response cannot be decoded, is too large or makes no sense. */
        MALFORMED
    }

    public SourceException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Gives the outcome to one of the two, in a task of the loop, which so reports any other failure and whatever they throw. */
    public static <T> void settle(
            CompletableFuture<T> future, EventLoop loop, Consumer<T> onValue, Consumer<SourceException> onFailure) {
        var _ = future.whenComplete((value, thrown) -> loop.execute(() -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (thrown == null) {
                onValue.accept(value);
            } else if (cause instanceof SourceException failure) {
                onFailure.accept(failure);
            } else {
                throw new IllegalStateException("a call to a source has failed", cause);
            }
        }));
    }
}
