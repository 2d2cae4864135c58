package io.tidemark.bench.groups;

/** A reading of a broker's timer of loads. Pure. */
record LoadTimer(double count, double seconds) {
    private static final String NAME = "tidemark_group_load_seconds";

    /** @param metrics in Prometheus' text format */
    static LoadTimer parse(String metrics) {
        return new LoadTimer(value(metrics, NAME + "_count"), value(metrics, NAME + "_sum"));
    }

    private static double value(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the broker has no metric " + name));
    }

    /** The duration of the one load between the two readings. */
    double millisSince(LoadTimer before) {
        if (count - before.count != 1) {
            throw new IllegalStateException("expected one load, but the broker made " + (long) (count - before.count));
        }
        return (seconds - before.seconds) * 1000;
    }
}
