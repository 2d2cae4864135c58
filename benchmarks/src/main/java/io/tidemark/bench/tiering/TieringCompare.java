package io.tidemark.bench.tiering;

import io.tidemark.bench.compare.Site;
import io.tidemark.bench.compare.Sites;
import io.tidemark.bench.disk.Workspace;
import io.tidemark.bench.report.Figures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command. Its own process has the clients and the slow bucket. */
@Command(
        name = "tiering",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Measures tiered storage, beside untiered topics and beside Kafka's.")
public final class TieringCompare implements Callable<Integer> {
    enum Part {
        PRODUCE,
        READ,
        BUCKET
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Sites sites = new Sites();

    @Option(
            names = "--parts",
            split = ",",
            description = "producing and reading beside Kafka; a long history and a slow store")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", description = "measurements of each figure")
    private int rounds = 5;

    @Option(names = "--window", description = "seconds of each measurement")
    private int windowSeconds = 3;

    @Option(names = "--warm-up", description = "seconds of load before a cluster's first round")
    private int warmUpSeconds = 16;

    @Option(names = "--quick", description = "smoke test: one short round")
    private boolean quick;

    @Option(names = "--kafka-fixtures", hidden = true, required = true)
    private Path kafkaFixtures = Path.of(".");

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new TieringCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws Exception {
        if (rounds <= 0 || windowSeconds <= 0 || warmUpSeconds <= 0) {
            throw new ParameterException(spec.commandLine(), "--rounds, --window and --warm-up must be positive");
        }
        Figures figures = new Figures();
        Plan plan = quick
                ? new Plan(1, Duration.ofSeconds(2), Duration.ofSeconds(2), 1, 80, figures)
                : new Plan(
                        rounds, Duration.ofSeconds(windowSeconds), Duration.ofSeconds(warmUpSeconds), 20, 512, figures);
        sites.begin();
        try {
            if (parts.contains(Part.PRODUCE) || parts.contains(Part.READ)) {
                measureBesideKafka(plan);
            }
            if (parts.contains(Part.BUCKET)) {
                measureOnSlowBucket(plan);
            }
        } finally {
            sites.report(figures);
        }
        if (quick) {
            System.out.println("--quick: these figures are not meaningful");
        }
        return 0;
    }

    private Site start(String system, List<String> settings) throws Exception {
        List<String> all = new ArrayList<>(settings);
        all.add("log.retention.check.interval.ms=1000");
        return sites.start(system, all);
    }

    private void measureBesideKafka(Plan plan) throws Exception {
        Path store = Files.createDirectory(sites.directory().resolve("kafka-store"));
        Site kafka = start(
                Plan.KAFKA,
                List.of(
                        "remote.log.storage.system.enable=true",
                        "remote.log.storage.manager.class.name="
                                + "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                        "remote.log.storage.manager.class.path=" + kafkaFixtures.toAbsolutePath(),
                        "rsm.config.dir=" + store,
                        "remote.log.metadata.manager.listener.name=BROKER",
                        "rlmm.config.remote.log.metadata.topic.num.partitions=3",
                        // As often as Tidemark looks. At the default of 30 s, no upload would fall into a window.
                        "remote.log.manager.task.interval.ms=250"));
        Site tidemark = start(Plan.TIDEMARK, List.of());
        BesideKafka rows = new BesideKafka(plan, tidemark, kafka);
        if (parts.contains(Part.PRODUCE)) {
            rows.produce();
        }
        if (parts.contains(Part.READ)) {
            rows.read();
        }
        tidemark.remove();
        kafka.remove();
        Workspace.remove(store);
    }

    private void measureOnSlowBucket(Plan plan) throws Exception {
        Path credentials = Files.createFile(
                sites.directory().resolve("credentials"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(credentials, "aws_access_key_id=unchecked\naws_secret_access_key=unchecked\n");
        Path store = sites.directory().resolve("bucket");
        // With that object the first cluster takes the bucket without "tier init".
        try (SlowBucket bucket = new SlowBucket(store, List.of("clusters/next"))) {
            Site site = start(
                    Plan.TIDEMARK,
                    List.of(
                            "remote.log.storage.system.enable=true",
                            "remote.store.url=s3://" + SlowBucket.NAME,
                            "remote.s3.endpoint=" + bucket.endpoint(),
                            "remote.s3.credentials=" + credentials));
            new OnSlowBucket(plan, site, bucket).run();
            site.remove();
        }
        Workspace.remove(store);
    }
}
