package io.tidemark.client.net;

import io.tidemark.runtime.Cancellable;
import java.time.Duration;

/** The timer of {@link ClusterClient#whileOverdue}. */
final class OverdueTimer implements Cancellable {
    private static final Duration GRACE = Duration.ofMillis(500);
    private static final Duration PERIOD = Duration.ofMillis(100);

    private final ClusterClient cluster;
    private final BrokerConnection broker;
    private final Runnable check;
    private Cancellable timer = () -> {};

    OverdueTimer(ClusterClient cluster, BrokerConnection broker, Runnable check) {
        this.cluster = cluster;
        this.broker = broker;
        this.check = check;
    }

    Cancellable start(Duration expected) {
        timer = cluster.loop().schedule(expected.plus(GRACE), this::tick);
        return this;
    }

    @Override
    public void cancel() {
        timer.cancel();
    }

    private void tick() {
        if (cluster.isClosed()) {
            return;
        }
        // First, because the check may cancel it.
        timer = cluster.loop().schedule(PERIOD, this::tick);
        if (!Responsiveness.isMoving(broker)) {
            cluster.probe(broker);
            check.run();
        }
    }
}
