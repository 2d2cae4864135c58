package io.tidemark.chaos.cli;

import io.tidemark.chaos.cluster.ClusterPlan;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.chaos.schedule.Schedule;
import io.tidemark.runtime.SystemRandomness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make a schedule. */
final class RunOptions {
    private static final Duration DEFAULT_DURATION = Duration.ofMinutes(3);
    private static final Duration MAX_DURATION = Duration.ofHours(6);
    private static final Pattern DURATION = Pattern.compile("[1-9]\\d{0,5}[smh]");

    @Option(names = "--scenario", paramLabel = "NAME", description = "The scenario to run; see 'list'.")
    private Scenario scenario = Scenario.RANDOM;

    @Option(names = "--random", description = "A random mix of all nemeses (the default).")
    private boolean random;

    @Option(
            names = "--nemeses",
            split = ",",
            paramLabel = "NAME",
            description = "Use only these nemeses, in a random mix or in each-nemesis.")
    private List<Nemesis> nemeses = new ArrayList<>();

    @Option(names = "--seed", paramLabel = "S", description = "Seed of the schedule (default: random, and printed).")
    private long seed = new SystemRandomness().nextInt(Integer.MAX_VALUE);

    @Option(
            names = "--duration",
            paramLabel = "D",
            description = "Duration of a random mix, such as 90s, 10m or 2h (default: 3m).")
    private @Nullable String duration;

    @Option(names = "--brokers", paramLabel = "N", description = "3 to 9 (default: 3; with --autopilot 4).")
    private @Nullable Integer brokers;

    @Option(
            names = "--racks",
            paramLabel = "N",
            description =
                    "Spread brokers and consumers over N racks, so that consumers read from followers (default: none).")
    private int racks;

    @Option(names = "--zookeepers", paramLabel = "M", description = "1, 3 or 5 (default: 3).")
    private int zookeepers = 3;

    @Option(names = "--network", paramLabel = "KIND", description = "proxy (the default), or netns as root.")
    private ClusterPlan.NetworkKind network = ClusterPlan.NetworkKind.PROXY;

    @Option(names = "--disks", paramLabel = "KIND", description = "injected (the default), or mounted as root.")
    private ClusterPlan.DiskKind disks = ClusterPlan.DiskKind.INJECTED;

    @Option(
            names = "--client",
            paramLabel = "KIND",
            description = "native (the default), or kafka for Kafka's Java client.")
    private ClientKind client = ClientKind.NATIVE;

    @Option(names = "--groups", description = "Add two consumer groups whose members come, go, pause and die.")
    private boolean groups;

    @Option(names = "--queues", description = "Add a queue whose members accept, release, reject, pause and die.")
    private boolean queues;

    @Option(names = "--transactions", description = "Add transactional producers and read_committed consumers.")
    private boolean transactions;

    @Option(
            names = "--other-clients",
            description = "Add librdkafka, kafkajs and an old and a new Java client with their default settings,"
                    + " and wrong clocks to a mix of all nemeses.")
    private boolean otherClients;

    @Option(names = "--quotas", description = "Set and change byte quotas that throttle the clients.")
    private boolean quotas;

    @Option(
            names = "--tiering",
            description = "Tier the topics to S3Proxy, add its faults, and read from the beginning.")
    private boolean tiering;

    @Option(
            names = "--mirror",
            description = "Mirror the topics to a second cluster, strike both and the link, and promote.")
    private boolean mirror;

    @Option(
            names = "--autopilot",
            description = "Turn the autopilot on, lose brokers for good and add others; no operator acts.")
    private boolean autopilot;

    @Option(names = "--secure", description = "Use TLS, SASL and ACLs, and add users who must be refused.")
    private boolean secure;

    @Option(
            names = "--beside",
            paramLabel = "DIR",
            description = "A distribution of another version: some brokers run it, and they change at restarts.")
    private @Nullable Path beside;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second (default: ${DEFAULT-VALUE}).")
    private int rate = WorkloadPlan.of(3).recordsPerSecond();

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "A setting for all brokers; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--jvm-options",
            paramLabel = "FLAGS",
            description = "JVM options of the brokers (default: ${DEFAULT-VALUE}).")
    private String jvmOptions = ClusterPlan.SMALL_JVM + " " + ClusterPlan.LEAK_DETECTION;

    /** Throws {@link IllegalArgumentException} for options that are out of range or contradict each other. */
    Schedule schedule() {
        require(!random || scenario == Scenario.RANDOM, "--random and --scenario are mutually exclusive");
        require(duration == null || scenario.isMix(), scenario + " has a fixed duration: omit --duration");
        require(nemeses.isEmpty() || !scenario.nemeses().isEmpty(), scenario + " has its own faults: omit --nemeses");
        require(!groups || scenario.isMix(), "--groups needs a random mix, not " + scenario);
        require(!queues || scenario.isMix(), "--queues needs a random mix, not " + scenario);
        require(!transactions || scenario.isMix(), "--transactions needs a random mix, not " + scenario);
        require(!otherClients || scenario.isMix(), "--other-clients needs a random mix, not " + scenario);
        require(!quotas || scenario.isMix(), "--quotas needs a random mix, not " + scenario);
        require(!tiering || scenario.isMix(), "--tiering needs a random mix, not " + scenario);
        require(!secure || scenario.isMix(), "--secure needs a random mix, not " + scenario);
        require(beside == null || scenario.isMix(), "--beside needs a random mix, not " + scenario);
        require(!mirror || scenario == Scenario.RANDOM, "--mirror needs --random, not " + scenario);
        List<String> flags =
                Stream.of(jvmOptions.split(" ")).filter(flag -> !flag.isEmpty()).toList();
        String second =
                beside == null ? null : beside.toAbsolutePath().normalize().toString();
        ClusterPlan cluster = new ClusterPlan(
                        brokerCount(), zookeepers, network, disks, configs, flags, racks, secure, second, 0)
                .withDefaults(tiering ? TierPlan.BROKER_CONFIGS : Map.of());
        Schedule schedule = scenario.schedule(
                        seed,
                        duration == null ? DEFAULT_DURATION : parse(duration),
                        mirror ? scenario.nemeses() : chosenNemeses(),
                        rate,
                        cluster)
                .withClient(client);
        schedule = transactions ? schedule.withTransactions() : schedule;
        schedule = otherClients ? schedule.withOtherClients() : schedule;
        schedule = quotas ? schedule.withQuotas() : schedule;
        schedule = tiering && nemeses.isEmpty() ? schedule.withStoreFaults() : schedule;
        schedule = mirror ? schedule.withMirror(chosenNemeses()) : schedule;
        schedule = groups ? schedule.withGroups() : schedule;
        schedule = queues ? schedule.withQueues() : schedule;
        return autopilot ? withAutopilot(schedule) : schedule;
    }

    private int brokerCount() {
        return Objects.requireNonNullElse(brokers, autopilot ? 4 : 3);
    }

    private Schedule withAutopilot(Schedule schedule) {
        require(scenario.isMix(), "--autopilot needs a random mix, not " + scenario);
        require(brokerCount() > 3, "--autopilot needs at least 4 brokers, so that a lost one's replicas have a place");
        require(
                !(mirror || tiering || secure || quotas || otherClients) && racks == 0 && beside == null,
                "--autopilot excludes --mirror, --tiering, --secure, --quotas, --other-clients, --racks and --beside");
        require(Nemesis.withAutopilot().containsAll(nemeses), "--autopilot takes only " + Nemesis.withAutopilot());
        return schedule.withAutopilot();
    }

    private List<Nemesis> chosenNemeses() {
        if (!nemeses.isEmpty()) {
            return nemeses.stream().distinct().toList();
        }
        if (mirror) {
            return Nemesis.withMirror();
        }
        if (autopilot && scenario == Scenario.RANDOM) {
            return Nemesis.withAutopilot();
        }
        return otherClients && scenario == Scenario.RANDOM ? Nemesis.withOneWrongClock() : scenario.nemeses();
    }

    private static Duration parse(String text) {
        require(DURATION.matcher(text).matches(), "--duration takes a time such as 90s, 10m or 2h, not " + text);
        Duration parsed = Duration.parse("PT" + text);
        require(
                parsed.compareTo(MAX_DURATION) <= 0,
                "--duration must be at most " + MAX_DURATION.toHours() + "h: use several runs");
        return parsed;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
