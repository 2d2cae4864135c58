package io.tidemark.server.grpc;

import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** A long-lived stream, as a stop sees it. */
public interface OpenStream {
    /** Why a stream ends that has outlived its token. */
    String TOKEN_EXPIRED = "the token of this call has expired; call again with a new one";

    /** Ends the stream, when what it took is answered; reads nothing more until then. Idempotent, on any thread. */
    void finish(@Nullable StatusRuntimeException error);

    /** Finishes the stream because its token has expired. */
    default void expire() {
        finish(Errors.tryAgain(TOKEN_EXPIRED));
    }
}
