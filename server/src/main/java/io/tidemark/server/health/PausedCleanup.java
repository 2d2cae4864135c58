package io.tidemark.server.health;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Finding;
import io.tidemark.model.internal.CleanupPause;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Reports a {@link CleanupPause}. At first that is a warning, so that a restore can wait for a healthy cluster. A pause that ended by itself
 * would delete records, so a forgotten one fails health instead.
 */
public final class PausedCleanup implements HealthCheck {
    private static final long OVERDUE_NS = Duration.ofDays(1).toNanos();

    private final LongSupplier monotonicNs;
    private final BooleanSupplier hasOlderBrokers;
    private volatile OptionalLong sinceNs = OptionalLong.empty();

    /** @param hasOlderBrokers whether a running broker is of a release that does not know the pause */
    public PausedCleanup(LongSupplier monotonicNs, BooleanSupplier hasOlderBrokers) {
        this.monotonicNs = monotonicNs;
        this.hasOlderBrokers = hasOlderBrokers;
    }

    /** After each push, on its loop. */
    public void observe(BrokerPolicy policy) {
        if (!CleanupPause.isIn(policy)) {
            sinceNs = OptionalLong.empty();
        } else if (sinceNs.isEmpty()) {
            sinceNs = OptionalLong.of(monotonicNs.getAsLong());
        }
    }

    @Override
    public List<Finding> findings() {
        OptionalLong since = sinceNs;
        if (since.isEmpty()) {
            return List.of();
        }
        boolean isOverdue = monotonicNs.getAsLong() - since.getAsLong() > OVERDUE_NS;
        String exception = hasOlderBrokers.getAsBoolean()
                ? " Some brokers run an older release, which ignores the pause and still deletes."
                : "";
        return List.of(new Finding(
                isOverdue ? Finding.Kind.CLEANUP_OVERDUE : Finding.Kind.CLEANUP_PAUSED,
                CleanupPause.KEY,
                "retention and compaction " + (isOverdue ? "have been paused for more than a day" : "are paused")
                        + ", so the disks fill." + exception
                        + " If ZooKeeper was restored, repeat the changes of settings since its"
                        + " backup; then run: " + CleanupPause.END_COMMAND));
    }
}
