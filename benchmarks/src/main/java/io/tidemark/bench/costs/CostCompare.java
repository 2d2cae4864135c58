package io.tidemark.bench.costs;

import io.tidemark.bench.compare.Brokers;
import io.tidemark.bench.compare.Sites;
import io.tidemark.bench.costs.CostMeter.Window;
import io.tidemark.bench.costs.CostReport.Costs;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command. Its own process is the client's. After a failure the cluster's data and logs stay. */
@Command(
        name = "costs",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Counts what a batch, a fetch and an idle second cost three brokers, on the JDK of JAVA_HOME.")
public final class CostCompare implements Callable<Integer> {
    private static final List<String> SYSTEMS = List.of("kafka", "tidemark");
    private static final TopicPartition PARTITION = new TopicPartition("costs", 0);
    private static final int UNAVAILABLE = 69;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Sites sites = new Sites();

    @Option(names = "--systems", split = ",", description = "the systems, in order")
    private List<String> systems = SYSTEMS;

    @Option(names = "--baseline", description = "another distribution of Tidemark, measured last")
    private @Nullable Path baseline;

    @Option(names = "--warm-up", description = "requests of each kind before its count")
    private int warmUp = 20_000;

    @Option(names = "--count", description = "requests of each kind that are counted")
    private int count = 5_000;

    @Option(names = "--idle", description = "seconds in which the idle cluster is counted")
    private int idleSeconds = 10;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting for the brokers of all systems")
    private List<String> settings = List.of();

    @Option(names = "--quick", description = "smoke test: few requests")
    private boolean quick;

    private final Clock clock = new SystemClock();

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new CostCompare()).execute(words));
    }

    @Override
    public Integer call() throws Exception {
        require(SYSTEMS.containsAll(systems), "--systems takes kafka and tidemark");
        require(warmUp > 0 && count > 0 && idleSeconds > 0, "--warm-up, --count and --idle must be positive");
        require(baseline == null || Files.exists(baseline.resolve("bin/tidemark")), "--baseline has no bin/tidemark");
        List<String> tracepoints = Perf.tracepoints();
        if (!tracepoints.contains(PerfEvents.ALL_CALLS)) {
            System.err.println("costs: needs perf and its tracepoints: install it (linux-perf), and run as root");
            return UNAVAILABLE;
        }
        if (quick) {
            warmUp = 100;
            count = 100;
            idleSeconds = 1;
        }
        Map<String, Path> distributions = new LinkedHashMap<>();
        systems.forEach(system -> distributions.put(system, sites.distribution()));
        if (baseline != null) {
            distributions.put("baseline", baseline.toAbsolutePath());
        }
        sites.begin();
        String java = Runtime.version().toString();
        Map<String, Object> conditions = Map.of("java", java, "warmUp", warmUp, "count", count, "settings", settings);
        CostReport report = new CostReport();
        for (Map.Entry<String, Path> system : distributions.entrySet()) {
            report.add(system.getKey(), measure(system.getKey(), system.getValue(), PerfEvents.options(tracepoints)));
            Files.writeString(
                    sites.directory().resolve("tables.md"), report.table().markdown());
            Files.writeString(sites.directory().resolve("costs.json"), report.json(conditions));
        }
        System.out.print(report.table().text());
        System.out.println(quick ? "--quick: these figures are not meaningful" : "Java " + java);
        System.err.println("costs: results in " + sites.directory());
        return 0;
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private Costs measure(String system, Path distribution, List<String> perfOptions) throws Exception {
        System.err.println("costs: measuring " + system);
        Path directory = sites.directory().resolve(system);
        Brokers.Setup setup = new Brokers.Setup(distribution, sites.kafkaJars(), "1g", settings);
        Brokers brokers = new Brokers(system, setup, directory, clock);
        brokers.start();
        // A replica that leaves the in-sync set must stop the load, not make it cheaper.
        brokers.createTopic(PARTITION.topic(), 1, 3, Map.of("min.insync.replicas", "3"));
        CostMeter meter = new CostMeter(perfOptions, brokers.pids(), directory, clock);
        Window batches;
        try (LoneProducer producer = new LoneProducer(brokers.kafkaBootstrap(), PARTITION)) {
            producer.send(warmUp);
            batches = meter.count("batch", () -> producer.send(count));
        }
        Window fetches;
        try (LoneConsumer consumer = new LoneConsumer(brokers.kafkaBootstrap(), PARTITION)) {
            consumer.fetch(warmUp);
            fetches = meter.count("fetch", () -> consumer.fetch(count));
        }
        Window idle = meter.count("idle", this::idle);
        brokers.remove();
        return new Costs(batches.perRequest(idle), fetches.perRequest(idle), idle.perSecond());
    }

    private long idle() {
        long endNs = clock.monotonicNs() + TimeUnit.SECONDS.toNanos(idleSeconds);
        while (clock.monotonicNs() < endNs) {
            LockSupport.parkNanos(endNs - clock.monotonicNs());
        }
        return 0;
    }
}
