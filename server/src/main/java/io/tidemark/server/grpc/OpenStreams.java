package io.tidemark.server.grpc;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/** The long-lived streams of one listener, so that a stop can end them: a server waits for its calls. Thread-safe. */
public final class OpenStreams {
    private final Set<OpenStream> streams = ConcurrentHashMap.newKeySet();
    private final LongConsumer unsentBytes;
    private volatile boolean finishing;

    /** For a listener whose responses count against no limit. */
    public OpenStreams() {
        this(bytes -> {});
    }

    /** @param unsentBytes adds to a limit that listeners share */
    public OpenStreams(LongConsumer unsentBytes) {
        this.unsentBytes = unsentBytes;
    }

    /** How many there are. */
    public int count() {
        return streams.size();
    }

    /** Counts responses that wait in the streams' queues; a negative amount releases. {@link CallLimits} counts those in the transport. */
    void addUnsent(long bytes) {
        unsentBytes.accept(bytes);
    }

    /** Ends each stream, and each that comes, once it has answered what it took; nothing new is read. Idempotent. */
    public void finishAll() {
        finishing = true;
        streams.forEach(stream -> stream.finish(Errors.shuttingDown()));
    }

    public void add(OpenStream stream) {
        streams.add(stream);
        StreamExpiry.watch(stream);
        if (finishing) {
            stream.finish(Errors.shuttingDown());
        }
    }

    public void remove(OpenStream stream) {
        streams.remove(stream);
    }
}
