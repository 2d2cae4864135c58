package io.tidemark.cli.demo;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tidemark demo}: shows that a leader's death loses nothing, or what the autopilot does. */
@Command(
        name = "demo",
        description = {
            "Demonstrate leader failover without data loss.",
            "Starts ZooKeeper and three brokers, produces with acks=all, and kills the leader with "
                    + "SIGKILL halfway through.",
            "With --self-healing it shows the autopilot instead: a new broker is filled, a silent one is replaced, "
                    + "and a lost one is rebuilt.",
            "Then consumes the topic. Exit code 0 only if every acknowledged record is present and in order."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark demo",
            "  tidemark demo --records 1000000 -o json",
            "  tidemark demo --self-healing --dir /tmp/tm-demo --keep"
        })
public final class DemoCommand implements Callable<Integer> {
    private static final int BROKERS = 3;

    @Option(
            names = "--records",
            paramLabel = "N",
            defaultValue = "100000",
            description = "records to produce; default ${DEFAULT-VALUE}")
    private int records;

    @Option(names = "--self-healing", description = "show the autopilot, in under two minutes; default: one failover")
    private boolean selfHealing;

    @Option(names = "--dir", paramLabel = "DIR", description = "cluster directory; default: a temporary directory")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "keep the cluster running and keep its files; default: clean up")
    private boolean keep;

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (records < 10) {
            throw new CommandFailure(ExitCode.USAGE, "--records must be at least 10");
        }
        if (selfHealing && command.commandLine().getParseResult().hasMatchedOption("--records")) {
            throw new CommandFailure(ExitCode.USAGE, "--self-healing produces until it ends, so it takes no --records");
        }
        Path given = directory;
        Path place = given == null ? Files.createTempDirectory("tidemark-demo-") : given;
        if (given != null && Files.exists(given) && !isEmpty(given)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    given + " is not empty: the demo needs an empty directory",
                    "choose another --dir, or omit it");
        }
        Ownership ownership = given == null ? Ownership.TEMPORARY : Ownership.GIVEN;
        Output out = output.output();
        DemoProgress counts = new DemoProgress(records);
        try (Progress shown = progress.start(progress.mode(out), counts::line)) {
            LocalCluster.Plan plan = LocalCluster.Plan.of(selfHealing ? SelfHealing.BROKERS : BROKERS);
            LocalCluster cluster = LocalCluster.openOrCreate(place, plan, shown::step);
            shown.onInterrupt(() -> stop(cluster, counts, shown));
            try {
                if (selfHealing) {
                    SelfHealingReport healed = SelfHealing.run(cluster, counts, shown);
                    shown.end();
                    out.facts(healed.toJson(), healed.facts());
                    return conclude(healed.isGood(), out);
                }
                cluster.start();
                DemoReport report = new Demo(cluster, counts, shown).run();
                shown.end();
                out.facts(report.toJson(), report.facts());
                return conclude(report.isGood(), out);
            } finally {
                cleanUp(cluster, place, ownership, shown);
            }
        }
    }

    private static void stop(LocalCluster cluster, DemoProgress counts, Progress shown) {
        cluster.killAll();
        shown.note("interrupted: " + counts.line() + "; the cluster is stopped");
    }

    private enum Ownership {
        TEMPORARY,
        GIVEN
    }

    private void cleanUp(LocalCluster cluster, Path place, Ownership ownership, Progress shown) {
        if (keep) {
            shown.note("the cluster is still running in " + place + "; stop it with: tidemark dev stop --dir " + place);
            return;
        }
        cluster.killAll();
        if (ownership == Ownership.TEMPORARY) {
            delete(place, shown);
        }
    }

    private static int conclude(boolean isGood, Output out) {
        out.remark(
                isGood
                        ? "No acknowledged record was lost, and order was preserved."
                        : "FAILED: see lost, duplicated and out of order above.");
        return isGood ? ExitCode.OK : ExitCode.FAILED;
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    private static void delete(Path directory, Progress shown) {
        try (Stream<Path> paths = Files.walk(directory)) {
            paths.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.deleteIfExists(path);
                } catch (IOException e) {
                    shown.note("cannot delete " + path + ": " + e.getMessage());
                }
            });
        } catch (IOException e) {
            shown.note("cannot delete " + directory + ": " + e.getMessage());
        }
    }
}
