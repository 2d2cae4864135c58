package io.tidemark.server.kafka;

import io.tidemark.runtime.Cancellable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a handler keeps from one request of a connection to the next: a fetch session, and attachments. Confined to the connection's loop. */
public final class ConnectionState {
    private static final AtomicLong OPENED = new AtomicLong();

    private final long number = OPENED.incrementAndGet();
    private final Map<Class<?>, Object> attachments = new ConcurrentHashMap<>(1);
    private @Nullable Cancellable kept;

    /** Greater for a connection that was opened later. Callable on any thread. */
    public long number() {
        return number;
    }

    public @Nullable Cancellable get() {
        return kept;
    }

    /** The connection's one object of that type. If that is {@link Cancellable}, {@link #close} cancels it. Callable on any thread. */
    public <T> T attachment(Class<T> type, Supplier<T> first) {
        return type.cast(attachments.computeIfAbsent(type, absent -> first.get()));
    }

    /** The connection has closed. */
    public void close() {
        replace(null);
        for (Object attachment : attachments.values()) {
            if (attachment instanceof Cancellable open) {
                open.cancel();
            }
        }
    }

    /** Cancels what was kept before. The connection does so too when it closes. */
    public void replace(@Nullable Cancellable next) {
        Cancellable previous = kept;
        kept = next;
        if (previous != null) {
            previous.cancel();
        }
    }
}
