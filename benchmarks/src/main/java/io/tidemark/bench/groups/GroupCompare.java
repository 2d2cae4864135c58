package io.tidemark.bench.groups;

import io.tidemark.bench.compare.Brokers;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command. Exits with 0 if every row gave a figure, met or not, and with 1 if a part failed. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description =
                "Measures the consumer groups or transactions of Kafka and Tidemark in turn, with the same Kafka client.")
public final class GroupCompare implements Callable<Integer> {
    private static final String FIGURES = "figures.txt";

    /** Each has a fresh cluster and a fresh client process, so none gains from code that another had compiled. */
    enum Part {
        KAFKA,
        TIDEMARK,
        LOAD
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--dir",
            required = true,
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "directory for data and results; the results are kept")
    private Path directory = Path.of(".");

    @Option(names = "--parts", split = ",", description = "failover and commits of either system; Tidemark's loads")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--transactions", description = "measure small transactions instead of groups")
    private boolean transactions;

    @Option(
            names = "--with-commits",
            description = "with --transactions: then measure offset commits in the same cluster")
    private boolean withCommits;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting of the brokers")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--warm-up", description = "seconds of warm-up in each system, with --transactions")
    private int warmUpSeconds = 120;

    @Option(names = "--kills", description = "kills in each system; 0 leaves these rows out")
    private int kills = 3;

    @Option(names = "--rounds", description = "measurements of each commit rate and load; 0 leaves these rows out")
    private int rounds = 5;

    @Option(names = "--quick", description = "smoke test: at most one kill and one round, 100 and 1,000 groups")
    private boolean quick;

    @Option(names = "--broker-heap", description = "heap of each broker")
    private String heap = "1g";

    @Option(names = "--distribution", hidden = true, required = true)
    private Path distribution = Path.of(".");

    @Option(names = "--kafka-jars", hidden = true, required = true)
    private Path kafkaJars = Path.of(".");

    /** Set in the process of one part, which works in {@link #run}. */
    @Option(names = "--part", hidden = true)
    private @Nullable Part part;

    @Option(names = "--run", hidden = true)
    private Path run = Path.of(".");

    private final Clock clock = new SystemClock();

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new GroupCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws Exception {
        if (kills < 0 || rounds < 0 || warmUpSeconds < 0) {
            throw new ParameterException(spec.commandLine(), "--kills, --rounds and --warm-up must not be negative");
        }
        if (quick) {
            kills = Math.min(kills, 1);
            rounds = Math.min(rounds, 1);
            warmUpSeconds = Math.min(warmUpSeconds, 1);
        }
        if (transactions) {
            parts = parts.stream().filter(each -> each != Part.LOAD).toList();
        }
        if (part != null) {
            measure(part);
            return 0;
        }
        run = Files.createTempDirectory(Files.createDirectories(directory).toRealPath(), "groups-");
        Files.createFile(run.resolve(FIGURES));
        boolean hasFailed = false;
        for (Part each : parts) {
            hasFailed |= !fork(each);
        }
        print();
        return hasFailed ? 1 : 0;
    }

    private boolean fork(Part each) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dslf4j.internal.verbosity=WARN",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.logFile=" + run.resolve(each + "-client.log"),
                "-cp",
                System.getProperty("java.class.path"),
                GroupCompare.class.getName(),
                "--part=" + each,
                "--run=" + run));
        command.addAll(spec.commandLine().getParseResult().originalArgs());
        long beganNs = clock.monotonicNs();
        Process process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> terminate(process), "groups-terminator"));
        boolean succeeded = process.waitFor() == 0;
        System.err.printf(
                "groups: %s %s after %.0f s%n",
                each, succeeded ? "ended" : "FAILED", (clock.monotonicNs() - beganNs) / 1e9);
        return succeeded;
    }

    /** SIGTERM, so that it kills its brokers. */
    private static void terminate(Process process) {
        process.destroy();
        process.onExit().join();
    }

    /** After a failure the cluster's data and logs stay. */
    private void measure(Part each) throws Exception {
        String system = each == Part.KAFKA ? "kafka" : "tidemark";
        Brokers.Setup setup = new Brokers.Setup(distribution, kafkaJars, heap, settings);
        Brokers brokers = new Brokers(system, setup, run.resolve(each.name()), clock);
        brokers.start();
        try (PrintWriter file = new PrintWriter(
                        Files.newBufferedWriter(run.resolve(FIGURES), StandardOpenOption.APPEND), true);
                Testbed testbed = new Testbed(brokers, clock)) {
            Consumer<Figure> report = figure -> {
                file.println(figure.line());
                System.err.printf("groups: %s: %s: %.0f%n", figure.series(), figure.row().title, figure.value());
            };
            testbed.prepare();
            if (transactions) {
                new TransactionRate(testbed, report, system, rounds).measure(Duration.ofSeconds(warmUpSeconds));
                if (withCommits) {
                    new CommitRate(testbed, report, system, rounds, Duration.ofSeconds(2))
                            .measure(Duration.ofSeconds(warmUpSeconds).dividedBy(2));
                }
            } else {
                measureGroups(each, testbed, report, system);
            }
        }
        brokers.remove();
    }

    private void measureGroups(Part each, Testbed testbed, Consumer<Figure> report, String system) throws Exception {
        if (each != Part.LOAD && kills > 0) {
            new CoordinatorKills(testbed, report, system).measure(kills);
        }
        if (each != Part.LOAD && rounds > 0) {
            new CommitRate(testbed, report, system, rounds, Duration.ofSeconds(2))
                    .measure(Duration.ofSeconds(quick ? 1 : 25));
        }
        if (each == Part.LOAD && rounds > 0) {
            new LoadTime(testbed, report).measure(fewGroups(), quick ? 0 : Testbed.BROKERS, rounds);
        }
    }

    private int fewGroups() {
        return quick ? 100 : 1000;
    }

    private void print() throws IOException {
        List<Figure> figures = Files.readAllLines(run.resolve(FIGURES)).stream()
                .map(Figure::parse)
                .toList();
        var systems = GroupTable.of(figures, "kafka", "tidemark");
        var loads =
                GroupTable.of(figures, LoadTime.series(fewGroups()), LoadTime.series(fewGroups() * LoadTime.GROWTH));
        Files.writeString(run.resolve("tables.md"), systems.markdown() + (transactions ? "" : "\n" + loads.markdown()));
        System.out.print(systems.text() + (transactions ? "" : "\n" + loads.text()));
        if (quick) {
            System.out.println("--quick: these figures are not meaningful");
        }
        System.err.println("groups: results in " + run);
    }
}
