package io.tidemark.cli.console.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One figure since the console started, in bounded memory: the older its points, the more time each stands for. A point is the mean of the
 * time since the one before it, or NaN if nothing was sampled then. Thread-safe.
 */
public final class History {
    static final int MAX_POINTS = 180;

    /** A longer time without a sample is a gap, which a chart must not draw a line across. */
    static final Duration GAP = Pace.MAX_PAUSE.multipliedBy(3);

    private final long[] timesMs = new long[MAX_POINTS + 1];
    private final float[] values = new float[MAX_POINTS + 1];
    private final Duration gap;
    private int size;

    /** A figure at a time of the wall clock. */
    public record Point(long atMs, double value) {}

    public History() {
        this(GAP);
    }

    History(Duration gap) {
        this.gap = gap;
    }

    public synchronized void add(long atMs, double value) {
        // After the clock was set back.
        while (size > 0 && timesMs[size - 1] >= atMs) {
            size--;
        }
        if (size > 0 && atMs - timesMs[size - 1] > gap.toMillis()) {
            append(atMs - 1, Double.NaN);
        }
        append(atMs, value);
    }

    /** The oldest first. */
    public synchronized List<Point> points() {
        List<Point> points = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            points.add(new Point(timesMs[i], values[i]));
        }
        return points;
    }

    private void append(long atMs, double value) {
        timesMs[size] = atMs;
        values[size] = (float) value;
        size++;
        if (size > MAX_POINTS) {
            mergeIntoNext(leastNeeded());
        }
    }

    /** The point whose loss leaves the shortest interval for its age; neither the first nor the last two. */
    private int leastNeeded() {
        int best = 1;
        for (int i = 2; i < size - 2; i++) {
            best = loss(i) < loss(best) ? i : best;
        }
        return best;
    }

    private double loss(int index) {
        return (double) (timesMs[index + 1] - timesMs[index - 1]) / (timesMs[size - 1] - timesMs[index]);
    }

    private void mergeIntoNext(int index) {
        double ownMs = (double) (timesMs[index] - timesMs[index - 1]);
        double nextMs = (double) (timesMs[index + 1] - timesMs[index]);
        double mean = (values[index] * ownMs + values[index + 1] * nextMs) / (ownMs + nextMs);
        values[index + 1] = Double.isNaN(mean) ? values[ownMs > nextMs ? index : index + 1] : (float) mean;
        size--;
        System.arraycopy(timesMs, index + 1, timesMs, index, size - index);
        System.arraycopy(values, index + 1, values, index, size - index);
    }
}
