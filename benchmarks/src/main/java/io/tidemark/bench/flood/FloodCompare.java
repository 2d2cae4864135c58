package io.tidemark.bench.flood;

import io.tidemark.bench.compare.Brokers;
import io.tidemark.bench.flood.Site.Reading;
import io.tidemark.bench.report.Figures;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command. Its own process is the light client's. After a failure the cluster's data and logs stay. */
@Command(
        name = "flood",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Measures a light client beside a flood, in Kafka and Tidemark in turn.")
public final class FloodCompare implements Callable<Integer> {
    private static final String TIDEMARK = "tidemark";
    private static final String CONTROL = "control";
    private static final String BASELINE = "baseline";
    private static final int MIN_BATCH_BYTES = 200;
    private static final int MAX_BATCH_BYTES = 1_000_000;
    private static final double NS_PER_MS = 1e6;

    /** For the flood's last requests to end, or its first to fill the queues. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    enum Part {
        KAFKA,
        TIDEMARK,
        CONTROL,
        LONE
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--dir",
            required = true,
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "directory for data and results; the results are kept")
    private Path directory = Path.of(".");

    @Option(
            names = "--parts",
            split = ",",
            description = "the light client in either system, and beside the flood of another cluster; the lone client")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--baseline", description = "another distribution of Tidemark; without it there is no lone client")
    private @Nullable Path baseline;

    @Option(names = "--brokers", description = "1 or 3: brokers that get requests, and replicas of each partition")
    private int brokers = 1;

    @Option(names = "--connections", description = "connections of the flood")
    private int connections = 100;

    @Option(names = "--batch-bytes", description = "size of the batch in each request of the flood")
    private int batchBytes = MIN_BATCH_BYTES;

    @Option(names = "--rounds", description = "measurements of each figure")
    private int rounds = 5;

    @Option(names = "--window", description = "seconds of each measurement")
    private int windowSeconds = 5;

    @Option(names = "--warm-up", description = "seconds of flood before a cluster's first round")
    private int warmUpSeconds = 25;

    @Option(names = "--quick", description = "smoke test: one short round")
    private boolean quick;

    @Option(names = "--broker-heap", description = "heap of each broker")
    private String heap = "1g";

    @Option(names = "--distribution", hidden = true, required = true)
    private Path distribution = Path.of(".");

    @Option(names = "--kafka-jars", hidden = true, required = true)
    private Path kafkaJars = Path.of(".");

    private final Clock clock = new SystemClock();
    private final Figures figures = new Figures();
    private Path run = Path.of(".");

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new FloodCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws Exception {
        require(brokers == 1 || brokers == Site.CLUSTER_SIZE, "--brokers must be 1 or 3");
        require(
                batchBytes >= MIN_BATCH_BYTES && batchBytes <= MAX_BATCH_BYTES,
                "--batch-bytes must be from " + MIN_BATCH_BYTES + " to " + MAX_BATCH_BYTES);
        require(
                connections > 0 && rounds > 0 && windowSeconds > 0 && warmUpSeconds > 0,
                "--connections, --rounds, --window and --warm-up must be positive");
        require(baseline != null || !parts.equals(List.of(Part.LONE)), "--parts lone needs --baseline");
        require(baseline == null || Files.exists(baseline.resolve("bin/tidemark")), "--baseline has no bin/tidemark");
        if (quick) {
            rounds = 1;
            windowSeconds = 2;
            warmUpSeconds = 2;
        }
        run = Files.createTempDirectory(Files.createDirectories(directory).toRealPath(), "flood-");
        for (Part part : parts) {
            if (part != Part.LONE) {
                measureLightClient(part.name().toLowerCase(Locale.ROOT));
            } else if (baseline != null) {
                measureLoneClient(baseline);
            }
            Files.writeString(run.resolve("tables.md"), figures.table().markdown());
        }
        System.out.print(figures.table().text());
        if (quick) {
            System.out.println("--quick: these figures are not meaningful");
        }
        System.err.println("flood: results in " + run);
        return 0;
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private Site start(String system, Path release) throws Exception {
        Brokers.Setup setup = new Brokers.Setup(release.toAbsolutePath(), kafkaJars, heap, Site.SETTINGS);
        Brokers cluster = new Brokers(system, setup, Files.createTempDirectory(run, system + "-"), clock);
        return new Site(cluster, new Site.Shape(brokers, connections, batchBytes), clock);
    }

    private void measureLightClient(String system) throws Exception {
        // In the control, the light client shares only the machine with the flood.
        boolean isControl = system.equals(CONTROL);
        Site site = start(isControl ? TIDEMARK : system, distribution);
        Site lightSite = isControl ? start(TIDEMARK, distribution) : site;
        try (LightClient light = lightSite.lightClient()) {
            Duration warmUp = Duration.ofSeconds(warmUpSeconds);
            light.warmUp(warmUp.dividedBy(4));
            site.floodFor(warmUp.dividedBy(2));
            light.run(warmUp.dividedBy(2));
            for (int round = 0; round < rounds; round++) {
                measureRound(system, site, light);
            }
        }
        site.remove();
        if (isControl) {
            lightSite.remove();
        }
    }

    private void measureRound(String system, Site site, LightClient light) throws Exception {
        Duration window = Duration.ofSeconds(windowSeconds);
        site.flood(false);
        light.run(PAUSE);
        Histogram alone = light.run(window);

        site.flood(true);
        light.run(PAUSE.multipliedBy(2));
        double waitsBefore = waits(system, site);
        Reading before = site.flood(true);
        Histogram beside = light.run(window);
        double shared = site.flood(true).requestsPerSecondSince(before);
        double sharedWaits = waits(system, site) - waitsBefore;

        // Fair shares end some seconds after the light client has left.
        site.floodFor(PAUSE.multipliedBy(4));
        waitsBefore = waits(system, site);
        before = site.flood(true);
        double whole = site.floodFor(window).requestsPerSecondSince(before);
        double wholeWaits = waits(system, site) - waitsBefore;

        report("light client alone: p50, ms", system, alone.getValueAtPercentile(50) / NS_PER_MS);
        report("light client beside the flood: p50, ms", system, beside.getValueAtPercentile(50) / NS_PER_MS);
        double aloneMs = alone.getValueAtPercentile(99) / NS_PER_MS;
        double besideMs = beside.getValueAtPercentile(99) / NS_PER_MS;
        report("light client alone: p99, ms", system, aloneMs);
        report("light client beside the flood: p99, ms", system, besideMs);
        report("p99 beside the flood to p99 alone", system, besideMs / aloneMs);
        report("flood alone: requests/s", system, whole);
        report("flood beside the light client: requests/s", system, shared);
        if (system.equals(TIDEMARK)) {
            report("flood alone: waits for fair shares, s", system, wholeWaits);
            report("flood beside the light client: waits for fair shares, s", system, sharedWaits);
        }
    }

    private static double waits(String system, Site site) throws IOException {
        return system.equals(TIDEMARK) ? site.fairShareSeconds() : 0;
    }

    private void measureLoneClient(Path other) throws Exception {
        List<String> systems = List.of(TIDEMARK, BASELINE);
        List<Site> sites = List.of(start(TIDEMARK, distribution), start(BASELINE, other));
        for (Site site : sites) {
            site.floodFor(Duration.ofSeconds(warmUpSeconds));
            site.flood(false);
        }
        for (int round = 0; round < rounds; round++) {
            double[] rates = new double[2];
            for (int turn = 0; turn < 2; turn++) {
                int which = (round + turn) % 2;
                rates[which] = measureLoneWindow(systems.get(which), sites.get(which));
            }
            report("lone client: percent of the baseline's requests/s", TIDEMARK, 100 * rates[0] / rates[1]);
        }
        report(
                "lone client: waits for fair shares, s",
                TIDEMARK,
                sites.getFirst().fairShareSeconds());
        for (Site site : sites) {
            site.remove();
        }
    }

    /** Returns the requests a second. */
    private double measureLoneWindow(String system, Site site) throws IOException {
        Reading before = site.floodFor(PAUSE);
        Reading after = site.floodFor(Duration.ofSeconds(windowSeconds));
        site.flood(false);
        report("lone client: requests/s", system, after.requestsPerSecondSince(before));
        report("lone client: brokers' CPU, microseconds a request", system, after.cpuMicrosPerRequestSince(before));
        return after.requestsPerSecondSince(before);
    }

    private void report(String row, String system, double value) {
        figures.add(row, system, value);
        System.err.printf("flood: %s: %s: %.2f%n", system, row, value);
    }
}
