package io.tidemark.bench.silence;

import io.tidemark.bench.report.Figures;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** One producer writes as fast as it can, while the autopilot's mode alternates: off, on, on, off, and so on, so that a drift cancels out. */
final class ModeCost {
    private static final String TOPIC = "cost";
    private static final int IN_FLIGHT_RECORDS = 2_000;
    private static final int MAX_WARM_UP_PAIRS = 8;
    private static final Duration WINDOW = Duration.ofSeconds(1);

    /** The pings begin with the next health check, which runs once a second. */
    private static final Duration SWITCH = Duration.ofMillis(1_200);

    private final Producer producer;
    private final Admin admin;
    private final Semaphore room = new Semaphore(IN_FLIGHT_RECORDS);
    private volatile @Nullable Exception failure;
    private String mode = "";

    private ModeCost(Producer producer, Admin admin) {
        this.producer = producer;
        this.admin = admin;
    }

    static void measure(int pairs, Figures figures) throws InterruptedException {
        Operator.create(
                TOPIC, Map.of("segment.bytes", "33554432", "retention.bytes", "33554432", "file.delete.delay.ms", "0"));
        double[] percents = new double[pairs];
        try (Producer producer = Tidemark.producer(ProducerConfig.of(Operator.BOOTSTRAP));
                Admin admin = Operator.tidemark()) {
            ModeCost cost = new ModeCost(producer, admin);
            for (int pair = -Math.min(pairs, MAX_WARM_UP_PAIRS); pair < pairs; pair++) {
                boolean isOffFirst = pair % 2 == 0;
                double first = cost.rateWith(isOffFirst ? "off" : "on");
                double second = cost.rateWith(isOffFirst ? "on" : "off");
                double off = isOffFirst ? first : second;
                double on = isOffFirst ? second : first;
                if (pair >= 0) {
                    figures.add("autopilot off", "records/s", off);
                    figures.add("autopilot on", "records/s", on);
                    percents[pair] = 200 * (off - on) / (off + on);
                }
            }
        }
        if (!Operator.deposed(TOPIC).isEmpty()) {
            throw new IllegalStateException("a broker was demoted under the load, so the figures are not comparable");
        }
        System.out.println(summary(percents));
    }

    static String summary(double... percents) {
        double mean = Arrays.stream(percents).average().orElseThrow();
        double variance = Arrays.stream(percents)
                        .map(each -> (each - mean) * (each - mean))
                        .sum()
                / (percents.length - 1);
        return String.format(
                Locale.ROOT,
                "the mode on costs %.1f %% of throughput, with a standard error of %.1f",
                mean,
                Math.sqrt(variance / percents.length));
    }

    private double rateWith(String wanted) throws InterruptedException {
        if (!wanted.equals(mode)) {
            mode = wanted;
            Operator.setMode(admin, wanted);
            write(SWITCH);
        }
        return write(WINDOW);
    }

    /** Returns the acknowledged records per second. */
    private double write(Duration time) throws InterruptedException {
        long startNs = Waiting.CLOCK.monotonicNs();
        int sent = 0;
        while (Waiting.CLOCK.monotonicNs() - startNs < time.toNanos()) {
            room.acquire();
            producer.send(
                    NativeClient.record(TOPIC, sent % Operator.PARTITIONS.size(), sent), (written, offset, error) -> {
                        if (error != null) {
                            failure = error;
                        }
                        room.release();
                    });
            sent++;
        }
        producer.flush();
        if (failure != null) {
            throw new IllegalStateException("a write failed", failure);
        }
        return sent * 1e9 / (double) (Waiting.CLOCK.monotonicNs() - startNs);
    }
}
