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
    BROKER_CPU_MS_PER_SECOND("brokerCpuMsPerSecond", "ms/s", 0),
    BUSIEST_THREAD_PERCENT("busiestThreadPercent", "%", 1),
    DATA_PATH_CPU_SECONDS_PER_GB("dataPathCpuSecondsPerGb", "s/GB", 2),
    DATA_PATH_CPU_MS_PER_TRANSACTION("dataPathCpuMsPerTransaction", "ms/transaction", 2),
    TRANSACTIONS_PER_SECOND("transactionsPerSecond", "transactions/s", 0),
    PRODUCED_PER_SECOND("producedRecordsPerSecond", "rec/s", 0),
    DISK_READ_PERCENT("diskReadPercent", "%", 0),
    UPLOADED_PERCENT("uploadedPercent", "%", 0),
    IN_SYNC_SECONDS("inSyncSeconds", "s", 1),
    OUT_OF_SYNC_SECONDS("outOfSyncSeconds", "s", 1),
    BROKER_CPU_SECONDS("brokerCpuSeconds", "s", 1),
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
        if (job == Job.SPARSE) {
            values.put(BROKER_CPU_MS_PER_SECOND, 1000 * usage.cluster().total() / usage.wallSeconds());
        }
        if (job.isAtHalfLoad()) {
            values.putAll(latencies(result));
        }
        return values;
    }

    static Map<Metric, Double> latencies(Window.Result result) {
        return Map.of(P50_MS, result.p50Ms(), P99_MS, result.p99Ms(), P999_MS, result.p999Ms(), MAX_MS, result.maxMs());
    }

    /** The figures of a window of {@link Phase#THREADS}. */
    static Map<Metric, Double> of(Job job, Window.Result result, ThreadShares shares) {
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        values.put(BUSIEST_THREAD_PERCENT, shares.busiest().percent());
        if (job == Job.THREADS_TRANSACTIONS) {
            values.put(TRANSACTIONS_PER_SECOND, result.records() / result.seconds());
            values.put(DATA_PATH_CPU_MS_PER_TRANSACTION, 1000 * shares.dataPathSeconds() / result.records());
        } else {
            double bytes = (double) result.records() * job.shape().recordBytes();
            values.put(MEBIBYTES_PER_SECOND, bytes / (1 << 20) / result.seconds());
            values.put(DATA_PATH_CPU_SECONDS_PER_GB, shares.dataPathSeconds() / (bytes / 1e9));
        }
        return values;
    }

    String key() {
        return key;
    }

    boolean isMoreBetter() {
        return this == RECORDS_PER_SECOND || this == MEBIBYTES_PER_SECOND || this == TRANSACTIONS_PER_SECOND;
    }

    String unit() {
        return unit;
    }

    /** The number alone, with as many decimals as mean anything. */
    String format(double value) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
