package io.tidemark.cli.broker;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.model.BrokerStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker describe}. */
@Command(
        name = "describe",
        description = "Show the controller's view of a broker, live or not.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker describe 2", "  tidemark broker describe 2 -o json"})
public final class BrokerDescribe implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "ID", description = "broker id")
    private int brokerId;

    @Override
    public Integer call() {
        BrokerStatus broker = BrokerSession.talk(cluster, output, session -> session.broker(brokerId));
        PropertyTable facts = new PropertyTable(Integer.toString(brokerId))
                .with("id", brokerId)
                .with("state", BrokerReport.state(broker))
                .with("address", broker.client().toString())
                .with("rack", broker.rack().isEmpty() ? "-" : broker.rack())
                .with("broker epoch", broker.brokerEpoch())
                .with("replicas", broker.replicas())
                .with("out of sync", broker.outOfSync())
                .with("leads", broker.leaders())
                .with("no alternative leader", broker.pinned().isEmpty() ? "-" : BrokerReport.pinned(broker));
        output.output().facts(BrokerReport.json(broker), facts);
        return ExitCode.OK;
    }
}
