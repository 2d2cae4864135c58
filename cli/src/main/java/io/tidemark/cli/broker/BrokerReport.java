package io.tidemark.cli.broker;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.model.BrokerStatus;
import java.util.List;

/** How commands show a broker as the controller knows it. */
public final class BrokerReport {
    /** One line for each broker. */
    public static final Listing<BrokerStatus> LISTING = Listing.<BrokerStatus>of(
                    BrokerReport::json, broker -> Integer.toString(broker.id()))
            .number("ID", BrokerStatus::id)
            .text("ADDRESS", broker -> broker.client().toString())
            .text("STATE", BrokerReport::state)
            .number("REPLICAS", BrokerStatus::replicas)
            .number("OUT-OF-SYNC", BrokerStatus::outOfSync)
            .number("LEADS", BrokerStatus::leaders);

    private BrokerReport() {}

    static JsonObject json(BrokerStatus broker) {
        JsonArray pinned = new JsonArray();
        pinnedNames(broker).forEach(pinned::add);
        JsonObject json = new JsonObject();
        json.addProperty("id", broker.id());
        json.addProperty("address", broker.client().toString());
        json.addProperty("rack", broker.rack());
        json.addProperty("state", Output.word(broker.state()));
        json.addProperty("drained", broker.drained());
        json.addProperty("brokerEpoch", broker.brokerEpoch());
        json.addProperty("replicas", broker.replicas());
        json.addProperty("outOfSync", broker.outOfSync());
        json.addProperty("leaders", broker.leaders());
        json.add("pinned", pinned);
        return json;
    }

    /** Says what was done to a broker, or would be; {@code done} is a participle. */
    static void printChange(Output output, BrokerStatus broker, DryRun dryRun, String done) {
        JsonObject json = json(broker);
        json.addProperty("changed", !dryRun.isAsked());
        output.sentence(
                json,
                Integer.toString(broker.id()),
                "broker " + broker.id() + (dryRun.isAsked() ? " would be " : " is ") + done
                        + (broker.replicas() == 0
                                ? ""
                                : "; it currently leads " + broker.leaders() + " of its " + broker.replicas()
                                        + " partitions"));
    }

    static String state(BrokerStatus broker) {
        return Output.word(broker.state())
                + (broker.drained() ? ",drained" : "")
                + (broker.slow().isEmpty() ? "" : ",slow");
    }

    static String pinned(BrokerStatus broker) {
        return String.join(" ", pinnedNames(broker))
                + (broker.pinned().size() == BrokerStatus.MAX_PINNED ? " ..." : "");
    }

    private static List<String> pinnedNames(BrokerStatus broker) {
        return broker.pinned().stream().map(PartitionName::of).toList();
    }
}
