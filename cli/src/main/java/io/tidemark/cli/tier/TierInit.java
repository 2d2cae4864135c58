package io.tidemark.cli.tier;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.net.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark tier init}. */
@Command(
        name = "init",
        description = {
            "Test the store, and mark its bucket for this cluster.",
            "Brokers use no bucket without that marker. Repeating the command is harmless.",
            "Exit code 3 if a live broker does not see the marker in time."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark tier init", "  tidemark tier init --dry-run"})
final class TierInit implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "30s",
            description = "how long the brokers may take to see the marker; default ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Option(
            names = "--force",
            description =
                    "take over a marker that names other ZooKeeper hosts, after they have all changed; never in a clone of a running cluster; default: refuse")
    private boolean force;

    private List<StoreRow> brokers = List.of();

    @Override
    public Integer call() {
        return cluster.talk(admin -> init(new TierSession(cluster, admin, "cannot initialize the store")));
    }

    private int init(TierSession session) {
        boolean wasMissing = session.answer(session.admin().tiers().init(force, dryRun.effect()));
        Metadata metadata = session.answer(session.admin().describeLiveBrokers());
        boolean isReady = Pause.until(
                () -> {
                    brokers = StoreRow.of(session.survey(
                            metadata, broker -> session.admin().tiers().describe(broker, "")));
                    return brokers.stream().allMatch(StoreRow::isOk);
                },
                Duration.ofSeconds(dryRun.isAsked() ? 0 : waitSeconds));
        JsonObject json = new JsonObject();
        json.addProperty("clusterId", metadata.clusterId());
        json.addProperty("changed", wasMissing && !dryRun.isAsked());
        json.addProperty("ready", isReady);
        json.add("brokers", TierFormat.array(brokers, StoreRow::json));
        String marker = wasMissing ? (dryRun.isAsked() ? "would write" : "wrote") : "the bucket already has";
        String seen =
                brokers.stream().filter(StoreRow::isOk).count() + " of " + brokers.size() + " live brokers see it";
        output.output()
                .tree(
                        json,
                        List.of(marker + " the marker of cluster " + metadata.clusterId() + "; " + seen),
                        StoreRow.LISTING,
                        brokers);
        if (isReady || dryRun.isAsked()) {
            return ExitCode.OK;
        }
        throw session.failure(
                ExitCode.TIMED_OUT,
                "the marker is written, but only " + seen,
                "give all brokers the same remote.store.url, and working credentials");
    }
}
