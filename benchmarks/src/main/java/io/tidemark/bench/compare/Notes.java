package io.tidemark.bench.compare;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a sample adds below its table, as items of a Markdown list. Pure. */
final class Notes {
    /** Smaller pools are in the JSON only. */
    private static final double LISTED_POOL_PERCENT = 1;

    private static final String DISK_READS = "read from the disk, of what was consumed";

    private Notes() {}

    /** Lines, each with its line break. */
    static Stream<String> of(Sample sample) {
        Sample.Id id = sample.id();
        ThreadShares threads = sample.threads();
        if (sample.failure() != null) {
            return Stream.of("- " + id.key() + " failed: " + sample.failure() + "\n");
        }
        if (threads != null) {
            return threads(sample, threads);
        }
        return switch (id.job()) {
            case WARM_UP ->
                Stream.of(String.format(
                        Locale.ROOT,
                        "- %s was %s after %.0f s of warm-up: compiler threads at %.1f %%.\n",
                        id.system(),
                        sample.usage().isSteady() ? "steady" : "NOT steady",
                        sample.values().get(Metric.WARM_UP_SECONDS),
                        sample.usage().compilerPercent()));
            case LATENCY -> rate(sample, "Half load", "acknowledged");
            case FAN_OUT_FULL -> rate(sample, "Full load of 64 producers", "delivered to each group");
            case FAN_OUT -> rate(sample, "Half load of 64 producers", "delivered to each group");
            case SPARSE -> rate(sample, "Consumer of 5,000 partitions", "delivered");
            case CATCH_UP -> figure(sample, Metric.DISK_READ_PERCENT, DISK_READS);
            case CATCH_UP_BESIDE_PRODUCERS ->
                Stream.concat(
                        figure(sample, Metric.DISK_READ_PERCENT, DISK_READS),
                        figure(sample, Metric.PRODUCED_PER_SECOND, "produced meanwhile"));
            case TIERED -> figure(sample, Metric.UPLOADED_PERCENT, "uploaded when the load ended, of what it wrote");
            case RESTART ->
                figure(sample, Metric.OUT_OF_SYNC_SECONDS, "not counted, from the kill until it was out of sync");
            default -> Stream.empty();
        };
    }

    private static Stream<String> figure(Sample sample, Metric metric, String what) {
        return Stream.ofNullable(sample.values().get(metric))
                .map(value ->
                        "- %s: %s: %s %s.\n".formatted(sample.id().key(), what, metric.format(value), metric.unit()));
    }

    private static Stream<String> rate(Sample sample, String load, String verb) {
        return Stream.of(String.format(
                Locale.ROOT,
                "- %s, repetition %d: %s %s %,.0f records/s.\n",
                load,
                sample.id().repetition(),
                sample.id().system(),
                verb,
                sample.values().get(Metric.RECORDS_PER_SECOND)));
    }

    private static Stream<String> threads(Sample sample, ThreadShares threads) {
        String summary = String.format(
                Locale.ROOT,
                "- %s, %s: `%s` of broker %d has %.1f %%. Data path of all brokers: %s.\n",
                sample.id().system(),
                sample.id().job().key(),
                threads.busiest().name(),
                threads.busiest().broker(),
                threads.busiest().percent(),
                sample.values().entrySet().stream()
                        .filter(each -> each.getKey() != Metric.BUSIEST_THREAD_PERCENT)
                        .map(each -> each.getKey().format(each.getValue()) + " "
                                + each.getKey().unit())
                        .collect(Collectors.joining(", ")));
        Stream<String> pools = threads.pools().stream()
                .filter(pool -> pool.percent() >= LISTED_POOL_PERCENT)
                .map(pool -> String.format(
                        Locale.ROOT,
                        "  - Pool `%s`: %.1f %%; busy threads in a broker: %d; the busiest has %.1f %%.\n",
                        pool.name(),
                        pool.percent(),
                        pool.busyThreads(),
                        pool.busiestPercent()));
        Stream<String> locks = threads.locks().stream()
                .map(lock -> String.format(
                        Locale.ROOT,
                        "  - Lock `%s` in `%s`: %.1f ms of waiting per second.\n",
                        lock.type(),
                        lock.caller(),
                        lock.waitMsPerSecond()));
        return Stream.of(Stream.of(summary), pools, locks).flatMap(lines -> lines);
    }
}
