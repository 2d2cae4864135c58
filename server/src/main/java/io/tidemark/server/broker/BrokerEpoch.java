package io.tidemark.server.broker;

import java.util.concurrent.atomic.AtomicLong;

/** The broker epoch of the current registration, which requests carry. Thread-safe. */
public final class BrokerEpoch {
    private static final long NONE = -1;

    private final AtomicLong epoch = new AtomicLong(NONE);

    /** -1 before the first registration. */
    public long current() {
        return epoch.get();
    }

    public boolean isRegistered() {
        return epoch.get() != NONE;
    }

    void registered(long newEpoch) {
        epoch.set(newEpoch);
    }
}
