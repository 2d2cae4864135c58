package io.tidemark.cli.cluster;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.net.Wire;
import io.tidemark.model.StorageFormat;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark cluster upgrade-format}. */
@Command(
        name = "upgrade-format",
        description = {
            "Raise the cluster's storage format.",
            "Transactions need format 2, topics of more than 1,000 partitions format 3, and queues format 4.",
            "This cannot be undone: older brokers can no longer start. It is refused while a broker is too old, or "
                    + "one that holds replicas is down."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark cluster upgrade-format --dry-run",
            "  tidemark cluster upgrade-format --to 2 --yes -o json"
        })
final class UpgradeFormatCommand implements Callable<Integer> {
    @Option(names = "--to", paramLabel = "FORMAT", description = "format to raise it to; default: the latest")
    private int format = StorageFormat.LATEST;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        StorageFormat.Upgrade planned = upgrade(Wire.Effect.VALIDATE_ONLY);
        boolean isNeeded = planned.after() > planned.before();
        String change = " the storage format from " + planned.before() + " to " + planned.after();
        String sentence = isNeeded ? "would raise" + change : "the storage format is already " + planned.after();
        if (isNeeded) {
            confirmation.require(
                    "This raises" + change + ". Afterwards no broker can be rolled back to an older format.",
                    "the storage format was not raised");
        }
        if (isNeeded && !dryRun.isAsked()) {
            // Its result is not shown: after a change of controller, the repeated request finds nothing left to do.
            var _ = upgrade(Wire.Effect.APPLIED);
            sentence = "raised" + change;
        }
        JsonObject json = new JsonObject();
        json.addProperty("previousStorageFormat", planned.before());
        json.addProperty("storageFormat", planned.after());
        json.addProperty("changed", isNeeded && !dryRun.isAsked());
        output.output().sentence(json, Integer.toString(planned.after()), sentence);
        return ExitCode.OK;
    }

    private StorageFormat.Upgrade upgrade(Wire.Effect effect) {
        return cluster.ask("cannot raise the storage format", admin -> admin.upgradeFormat(format, effect));
    }
}
