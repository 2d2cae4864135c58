package io.tidemark.mirror.source;

import io.tidemark.kafka.wire.Api;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A connection to one broker of a source. Confined to the loop that it was opened for, on which its futures complete. */
public interface SourceConnection {
    /** The newest version that both sides have; -1 if there is none. */
    int version(Api<?, ?> api);

    /**
     * Sends a request, after the earlier ones. The future fails with a {@link SourceException}, which also closes the connection. Record
     * batches in the response are writable, and valid until the next call, {@link #releaseRecords} or {@link #close}.
     */
    <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout);

    /** Frees the record batches of past responses, whose memory other connections may be waiting for. */
    default void releaseRecords() {}

    boolean isOpen();

    /** Fails the calls that are outstanding. Idempotent. */
    void close();
}
