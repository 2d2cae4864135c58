package io.tidemark.coordination.broker;

import io.tidemark.model.BrokerRegistration;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/** Sends a small real request to one of a broker's advertised addresses. Never blocks, never throws. */
@FunctionalInterface
public interface Pinger {
    /** Which address. */
    enum Port {
        PEER,
        CLIENT
    }

    /** What the broker responds. */
    enum Pong {
        OK,
        /** Its watchdog has found a thread or a disk that makes no progress. */
        STALLED
    }

    /** Calls {@code response} at most once, on any thread; not at all if the broker does not respond within {@code timeout}. */
    void ping(BrokerRegistration broker, Port port, Duration timeout, Consumer<Pong> response);

    /** As {@link #ping} of the peer address, on a connection that is not renewed: one lost SYN would be a second of silence. */
    default void pingSteadily(BrokerRegistration broker, Duration timeout, Runnable response) {
        ping(broker, Port.PEER, timeout, pong -> response.run());
    }

    /** Closes the connections to all brokers but these. */
    default void retain(Set<Integer> brokerIds) {}
}
