package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Window;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** What is measured. The keys are those of the JSON report. */
enum Metric {
    RECORDS_PER_SECOND("recordsPerSecond", "rec/s", 0),
    MEBIBYTES_PER_SECOND("mebibytesPerSecond", "MiB/s", 1),
    P50_MS("p50Ms", "ms", 2),
    P99_MS("p99Ms", "ms", 2),
    P999_MS("p99.9Ms", "ms", 2),
    MAX_MS("maxMs", "ms", 2),
    BROKER_CPU_SECONDS_PER_GB("brokerCpuSecondsPerGb", "s/GB", 2),
    CLIENT_CPU_SECONDS_PER_GB("clientCpuSecondsPerGb", "s/GB", 2),
    AGE_SECONDS("clusterAgeSeconds", "s", 0),
    WARM_UP_SECONDS("warmUpSeconds", "s", 0),
    MEASURED_MS("measuredMs", "ms", 0),
    FAILED_TRIES("failedTries", "", 0),
    BROKER_RSS_MIB("peakBrokerRssMib", "MiB", 0),
    COORDINATION_RSS_MIB("peakCoordinationRssMib", "MiB", 0);

    private final String key;
    private final String unit;
    private final int decimals;

    Metric(String key, String unit, int decimals) {
        this.key = key;
        this.unit = unit;
        this.decimals = decimals;
    }

    /** The figures of a window. Bytes are those of the records' values, uncompressed and counted once. */
    static Map<Metric, Double> of(Job job, Window.Result result, Usage usage) {
        double perSecond = result.records() / result.seconds();
        double bytesPerSecond = perSecond * job.shape().recordBytes();
        double gigabytes = bytesPerSecond * usage.wallSeconds() / 1e9;
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        values.put(RECORDS_PER_SECOND, perSecond);
        values.put(MEBIBYTES_PER_SECOND, bytesPerSecond / (1 << 20));
        values.put(BROKER_CPU_SECONDS_PER_GB, usage.cluster().total() / gigabytes);
        values.put(CLIENT_CPU_SECONDS_PER_GB, usage.clientSeconds() / gigabytes);
        if (job.isAtHalfLoad()) {
            values.put(P50_MS, result.p50Ms());
            values.put(P99_MS, result.p99Ms());
            values.put(P999_MS, result.p999Ms());
            values.put(MAX_MS, result.maxMs());
        }
        return values;
    }

    String key() {
        return key;
    }

    String unit() {
        return unit;
    }

    /** The number alone, with as many decimals as mean anything. */
    String format(double value) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
