package io.tidemark.client.reassign.internal;

/** Bytes per second, by a short mean and by a long one. */
public record Rate(double recent, double daily) {
    public static final Rate ZERO = new Rate(0, 0);

    public Rate plus(Rate other) {
        return new Rate(recent + other.recent, daily + other.daily);
    }

    public Rate minus(Rate other) {
        return new Rate(recent - other.recent, daily - other.daily);
    }

    public Rate times(double factor) {
        return new Rate(recent * factor, daily * factor);
    }

    /** Whether it is higher by both means. */
    public boolean isAbove(Rate other) {
        return recent > other.recent && daily > other.daily;
    }

    /** Whether it is higher by neither mean. */
    public boolean isWithin(Rate other) {
        return recent <= other.recent && daily <= other.daily;
    }
}
