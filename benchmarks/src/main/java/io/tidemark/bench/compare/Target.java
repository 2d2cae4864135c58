package io.tidemark.bench.compare;

/**
 * What a row must reach.
 *
 * @param kind what the bound is compared with
 * @param bound a factor of Kafka's or the baseline's figure, or a figure of our own
 */
record Target(Kind kind, double bound) {
    /** What the bound is compared with. */
    enum Kind {
        /** The ratio to Kafka's, where more is better. */
        RATIO_AT_LEAST,
        /** The ratio to Kafka's, where less is better. */
        RATIO_AT_MOST,
        /** Our own figure, where less is better. If a baseline ran, it must not exceed the baseline's either. */
        VALUE_AT_MOST,
        /** The ratio to the baseline's, where more is better. */
        BASELINE_AT_LEAST,
        /** The ratio to the baseline's, where less is better. */
        BASELINE_AT_MOST
    }

    /** To be no worse than the older release of the same run. */
    static Target baseline(Metric metric) {
        return new Target(metric.isMoreBetter() ? Kind.BASELINE_AT_LEAST : Kind.BASELINE_AT_MOST, 1);
    }

    /** To be at least or at most {@code factor} times the reference, whichever is better. */
    static Target ratio(Metric metric, double factor) {
        return new Target(metric.isMoreBetter() ? Kind.RATIO_AT_LEAST : Kind.RATIO_AT_MOST, factor);
    }

    static Target valueAtMost(double figure) {
        return new Target(Kind.VALUE_AT_MOST, figure);
    }

    /** @param figure the one that {@link #kind} names */
    boolean isMet(double figure) {
        return (kind == Kind.RATIO_AT_LEAST || kind == Kind.BASELINE_AT_LEAST) ? figure >= bound : figure <= bound;
    }

    String text(Metric metric) {
        return switch (kind) {
            case RATIO_AT_LEAST -> ">= " + bound + "x";
            case RATIO_AT_MOST -> "<= " + bound + "x";
            case BASELINE_AT_LEAST -> ">= baseline";
            case BASELINE_AT_MOST -> "<= baseline";
            case VALUE_AT_MOST -> "<= " + metric.format(bound) + " " + metric.unit();
        };
    }
}
