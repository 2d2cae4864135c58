package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.internal.Rate;
import org.jspecify.annotations.Nullable;

/**
 * The two means of one rate. The short one fades. The long one is over exactly the last day: one that fades would swing by almost
 * half with a daily job, and leaders would follow it.
 */
final class RateMeans {
    /** The long mean advances in so many steps a day. */
    static final int SLOTS = 12;

    /** The mean of each slot that has ended; absent while all are 0, as for most partitions of a large cluster. */
    private float @Nullable [] slots;

    private double openSlot;
    private double recent;
    private double daily;

    /**
     * The time between two readings.
     *
     * @param recentShare its weight in the short mean
     * @param from its start, in slots since the first reading
     */
    record Interval(double seconds, double recentShare, double from, double to) {}

    Rate rate() {
        return new Rate(recent, daily);
    }

    void add(long bytes, Interval interval) {
        double rate = bytes / interval.seconds();
        recent += (rate - recent) * interval.recentShare();
        fill(rate, interval);
    }

    /** For an interval that could not be measured: the rate is taken to have stayed. */
    void skip(Interval interval) {
        fill(recent, interval);
    }

    private void fill(double rate, Interval interval) {
        double at = interval.from();
        for (long slot = (long) at; slot < (long) interval.to(); slot++) {
            double end = slot + 1.0;
            close(slot, openSlot + rate * (end - at));
            openSlot = 0;
            at = end;
        }
        openSlot += rate * (interval.to() - at);
        if (interval.to() < 1) {
            daily = openSlot / interval.to();
        }
    }

    private void close(long slot, double mean) {
        if (slots == null && mean == 0) {
            return;
        }
        float[] ended = slots == null ? new float[SLOTS] : slots;
        ended[(int) (slot % SLOTS)] = (float) mean;
        double sum = 0;
        for (float each : ended) {
            sum += each;
        }
        daily = sum / Math.min(SLOTS, slot + 1);
        slots = sum == 0 ? null : ended;
    }
}
