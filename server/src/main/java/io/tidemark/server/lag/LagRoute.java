package io.tidemark.server.lag;

import io.tidemark.model.BrokerRegistration;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Runs {@link LeaderLags#measure} on a broker, this one included. One attempt. Thread-safe; never blocks, never throws. */
@FunctionalInterface
public interface LagRoute {
    /** @param callback gets one lag for each position, in order, at most once, on any thread */
    void measure(BrokerRegistration leader, List<Position> positions, Duration readTime, Consumer<List<Lag>> callback);
}
