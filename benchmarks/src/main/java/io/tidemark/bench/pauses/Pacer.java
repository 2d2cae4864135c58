package io.tidemark.bench.pauses;

import io.tidemark.runtime.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Due times at a fixed rate. Whoever is late finds the next ones due at once, until he has caught up: nothing is left out because
 * what came before it took long. It sleeps in between, as a thread that waits for requests does: one that spun would have a core
 * for itself as long as nothing else runs, and none of the scheduler's favour as soon as something does. For one thread.
 */
final class Pacer {
    private final Clock clock;
    private final LongConsumer park;
    private final double periodNs;
    private final long startNs;
    private long count;

    /**
     * The first is due at once.
     *
     * @param park waits for about so many nanoseconds
     */
    Pacer(Clock clock, LongConsumer park, int perSecond) {
        this.clock = clock;
        this.park = park;
        this.periodNs = (double) TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.startNs = clock.monotonicNs();
    }

    /**
     * Hands over one due time after the other, each when it has come. Those that have come when it is to end are handed over too:
     * a stall at the end would else count as one slow call.
     */
    void pace(BooleanSupplier goesOn, LongConsumer due) {
        while (goesOn.getAsBoolean()) {
            due.accept(awaitNext());
        }
        long endNs = clock.monotonicNs();
        while (nextDueNs() - endNs <= 0) {
            due.accept(awaitNext());
        }
    }

    private long nextDueNs() {
        return startNs + (long) (count * periodNs);
    }

    /** Waits until the next is due, and answers when that was. */
    long awaitNext() {
        long dueNs = nextDueNs();
        count++;
        long leftNs = dueNs - clock.monotonicNs();
        while (leftNs > 0) {
            park.accept(leftNs);
            leftNs = dueNs - clock.monotonicNs();
        }
        return dueNs;
    }
}
