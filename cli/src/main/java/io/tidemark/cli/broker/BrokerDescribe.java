package io.tidemark.cli.broker;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.Endpoint;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
        return BrokerSession.talk(
                cluster,
                output,
                session -> print(
                        session.broker(brokerId), session.metadata().brokers().get(brokerId)));
    }

    /** @param live null if the broker is down; then its Kafka listeners are not known */
    private int print(BrokerStatus broker, Metadata.@Nullable Broker live) {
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
        JsonObject listeners = new JsonObject();
        if (live != null) {
            for (Map.Entry<String, Endpoint> listener : live.kafkaListeners().entrySet()) {
                listeners.addProperty(listener.getKey(), listener.getValue().toString());
                facts = facts.with(
                        "Kafka listener " + listener.getKey(),
                        listener.getValue().toString());
            }
        }
        JsonObject json = BrokerReport.json(broker);
        json.add("kafkaListeners", listeners);
        output.output().facts(json, facts);
        return ExitCode.OK;
    }
}
