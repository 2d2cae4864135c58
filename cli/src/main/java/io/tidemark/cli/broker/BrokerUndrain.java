package io.tidemark.cli.broker;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker undrain}. */
@Command(
        name = "undrain",
        description = "Undrain a broker so that it can lead partitions again.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker undrain 2", "  tidemark broker undrain 2 --dry-run"})
public final class BrokerUndrain implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "ID", description = "broker id")
    private int brokerId;

    @Override
    public Integer call() {
        BrokerStatus broker = BrokerSession.talk(
                cluster, output, session -> session.alter(brokerId, BrokerAction.UNDRAIN, dryRun.effect()));
        BrokerReport.printChange(output.output(), broker, dryRun, "undrained");
        return ExitCode.OK;
    }
}
