package io.tidemark.bench.queues;

import io.tidemark.bench.compare.Sites;
import java.nio.file.Files;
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

/** The command. Exits with 0 if every case gave its figures, met or not, and with 1 if one failed or missed a record. */
@Command(
        name = "queues",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Measures the queues (share groups) of Kafka and Tidemark in alternating rounds.")
public final class QueueCompare implements Callable<Integer> {
    /** The first makes the most requests, which warms the brokers up. The last two restart them. */
    enum Case {
        SINGLE,
        LATENCY,
        DRAIN,
        HELD,
        DELAYED,
        FAILOVER
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Sites sites = new Sites();

    @Option(names = "--cases", split = ",", description = "what to measure, in this order")
    private List<Case> cases = List.of(Case.values());

    @Option(names = "--without-kafka", description = "measure Tidemark alone")
    private boolean withoutKafka;

    @Option(names = "--rounds", description = "measurements of each row")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "seconds of warm-up in each system for SINGLE; the others take a part")
    private int warmUpSeconds = 60;

    @Option(names = "--quick", description = "smoke test: one round, with few records")
    private boolean quick;

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new QueueCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws Exception {
        if (rounds < 1 || warmUpSeconds < 0) {
            throw new ParameterException(spec.commandLine(), "--rounds must be positive, and --warm-up not negative");
        }
        sites.begin();
        List<Cluster> clusters = new ArrayList<>();
        if (!withoutKafka) {
            clusters.add(new Cluster(sites, Cluster.KAFKA));
        }
        clusters.add(new Cluster(sites, Cluster.TIDEMARK));
        Plan plan = new Plan(clusters, quick ? 1 : rounds, Duration.ofSeconds(quick ? 0 : warmUpSeconds), quick);
        Scores scores = new Scores(line -> System.err.println("queues: " + line));
        boolean hasFailed = false;
        for (Case each : cases) {
            hasFailed |= !run(each, plan, scores);
            Files.writeString(
                    sites.directory().resolve("tables.md"), scores.table().markdown());
        }
        System.out.print("\n" + scores.table().text() + (quick ? "--quick: these figures are not meaningful\n" : ""));
        System.err.println("queues: results in " + sites.directory());
        if (hasFailed) {
            return 1;
        }
        for (Cluster cluster : clusters) {
            cluster.remove();
        }
        return 0;
    }

    /** A case that fails leaves no figures, and the others still run. */
    private static boolean run(Case each, Plan plan, Scores all) {
        long beganNs = plan.tidemark().nowNs();
        Scores scores = all.blank();
        try {
            switch (each) {
                case SINGLE -> new SinglePolls(plan, scores).measure();
                case LATENCY -> new DeliveryLatency(plan, scores).measure();
                case DRAIN -> new Drain(plan, scores).measure();
                case HELD -> new HeldRecord(plan, scores).measure();
                case DELAYED -> new DelayedRecords(plan, scores).measure();
                case FAILOVER -> new LeaderKills(plan, scores).measure();
            }
        } catch (Exception e) {
            System.err.println("queues: " + each + " FAILED");
            e.printStackTrace(System.err);
            return false;
        }
        System.out.printf(
                "%n%s, after %.0f s, with no record missing:%n%s",
                each, (plan.tidemark().nowNs() - beganNs) / 1e9, scores.table().text());
        all.addAll(scores);
        return true;
    }
}
