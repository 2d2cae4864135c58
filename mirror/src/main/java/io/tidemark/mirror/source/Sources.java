package io.tidemark.mirror.source;

import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Opens connections to the sources that this process has files for. Thread-safe. */
public interface Sources {
    /** Of a process that has none. */
    Sources NONE = (name, broker, loop) -> CompletableFuture.failedFuture(
            new SourceException(SourceException.Kind.MISCONFIGURED, "this broker has no mirror.sources.dir"));

    /**
     * Connects and authenticates, within a bounded time. The future completes on the loop, or fails there with a {@link SourceException}.
     *
     * @param broker empty for any of the source's bootstrap servers
     */
    CompletableFuture<SourceConnection> connect(String name, Optional<Endpoint> broker, EventLoop loop);
}
