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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker drain}. */
@Command(
        name = "drain",
        description = {
            "Move leadership off a broker and place no new replicas on it.",
            "The drain lasts until undrain, even across restarts. The broker keeps its replicas, and "
                    + "leads a partition only if no other replica can."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker drain 2 --dry-run", "  tidemark broker drain 2 --wait --timeout 120"})
public final class BrokerDrain implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "ID", description = "broker id")
    private int brokerId;

    @Option(
            names = "--wait",
            description = "wait until the broker leads no partitions, up to --timeout; default: return immediately")
    private boolean wait;

    @Override
    public Integer call() {
        BrokerStatus broker = BrokerSession.talk(cluster, output, this::drain);
        BrokerReport.printChange(output.output(), broker, dryRun, "drained");
        if (!broker.pinned().isEmpty()) {
            output.output().note("no other replica can lead yet: " + BrokerReport.pinned(broker));
        }
        return ExitCode.OK;
    }

    private BrokerStatus drain(BrokerSession session) {
        BrokerStatus broker = session.alter(brokerId, BrokerAction.DRAIN, dryRun.effect());
        if (!wait || dryRun.isAsked()) {
            return broker;
        }
        session.awaitDrained(brokerId, cluster.timeout());
        return session.broker(brokerId);
    }
}
