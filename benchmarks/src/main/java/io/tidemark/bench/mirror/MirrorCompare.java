package io.tidemark.bench.mirror;

import io.tidemark.bench.compare.Site;
import io.tidemark.bench.compare.Sites;
import io.tidemark.bench.report.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command. */
@Command(
        name = "mirror",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Measures a link, beside MirrorMaker 2.")
public final class MirrorCompare implements Callable<Integer> {
    enum Part {
        BACKLOG,
        IDLE
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Sites sites = new Sites();

    @Option(names = "--parts", split = ",", description = "a backlog and its promotion; an idle link")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", description = "copies of the backlog by each")
    private int rounds = 5;

    @Option(names = "--warm-ups", description = "rounds before those, which do not count")
    private int warmUps = 2;

    @Option(names = "--backlog", description = "MiB of the backlog")
    private int backlogMib = 1024;

    @Option(names = "--window", description = "seconds of each measurement of the idle link")
    private int windowSeconds = 30;

    @Option(names = "--quick", description = "smoke test: one short round, and 100 and 200 idle partitions")
    private boolean quick;

    @Option(names = "--mirror-maker-jars", hidden = true, required = true)
    private Path mirrorMakerJars = Path.of(".");

    /** Runs the command. */
    public static void main(String[] words) {
        // It logs an error for each look at a copy that does not exist yet.
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.kafka.clients.admin", "off");
        System.exit(new CommandLine(new MirrorCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws Exception {
        if (rounds <= 0 || backlogMib <= 0 || windowSeconds <= 0 || warmUps < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds, --backlog and --window must be positive, and --warm-ups not negative");
        }
        Figures figures = new Figures();
        Plan plan = quick
                ? new Plan(0, 1, 128, Duration.ofSeconds(2), List.of(100, 200), figures)
                : new Plan(
                        warmUps,
                        rounds,
                        backlogMib,
                        Duration.ofSeconds(windowSeconds),
                        List.of(1_000, 10_000),
                        figures);
        sites.begin();
        try {
            if (parts.contains(Part.BACKLOG)) {
                measureBacklog(plan);
            }
            if (parts.contains(Part.IDLE)) {
                measureIdleLink(plan);
            }
        } finally {
            sites.report(figures);
        }
        if (quick) {
            System.out.println("--quick: these figures are not meaningful");
        }
        return 0;
    }

    private void measureBacklog(Plan plan) throws Exception {
        Site kafka = sites.start("kafka", List.of());
        Site target = startMirrorOf(kafka);
        try (MirrorMaker mirrorMaker = new MirrorMaker(
                mirrorMakerJars,
                Files.createDirectory(sites.directory().resolve("mirror-maker")),
                kafka.brokers.kafkaBootstrap(),
                target.brokers.kafkaBootstrap())) {
            new Backlog(plan, kafka, target, mirrorMaker).run();
        }
        target.remove();
        kafka.remove();
    }

    private void measureIdleLink(Plan plan) throws Exception {
        Site source = sites.start("tidemark", List.of());
        Site target = startMirrorOf(source);
        new IdleLink(plan, source, target).run();
        target.remove();
        source.remove();
    }

    private Site startMirrorOf(Site source) throws IOException, InterruptedException {
        Path sources = Files.createTempDirectory(sites.directory(), "sources-");
        Files.writeString(
                sources.resolve(Plan.SOURCE + ".properties"),
                "bootstrap.servers=" + source.brokers.kafkaBootstrap() + "\n");
        return sites.start("tidemark", List.of("mirror.sources.dir=" + sources, "default.replication.factor=3"));
    }
}
