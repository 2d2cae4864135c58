package io.tidemark.cli.broker;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker remove}. */
@Command(
        name = "remove",
        description = {
            "Permanently remove a stopped broker that holds no replicas.",
            "The id can never register again. Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker remove 4 --dry-run", "  tidemark broker remove 4 --yes"})
public final class BrokerRemove implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "ID", description = "broker id")
    private int brokerId;

    @Override
    public Integer call() {
        BrokerReport.printChange(output.output(), BrokerSession.talk(cluster, output, this::remove), dryRun, "removed");
        return ExitCode.OK;
    }

    private BrokerStatus remove(BrokerSession session) {
        BrokerStatus broker = session.alter(brokerId, BrokerAction.REMOVE, Wire.Effect.SAID);
        confirmation.require(
                "Broker " + brokerId + ", last at " + broker.client() + ", can never join the cluster again.",
                "broker " + brokerId + " was not removed");
        if (dryRun.isAsked()) {
            return broker;
        }
        return session.alter(brokerId, BrokerAction.REMOVE, Wire.Effect.APPLIED);
    }
}
