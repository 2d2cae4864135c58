package io.tidemark.cli.topic;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReplicaLookup;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The local and tiered sizes of a tiered topic's partitions. They overlap: a record is evicted some time after its upload.
 *
 * @param leaders the leaders' copies, by partition; one that was not reported is missing
 */
record TierSizes(Map<Integer, Replica> leaders) {
    /** A leader that does not respond, or does not let this principal ask, gives a warning. */
    static TierSizes read(ClusterOptions cluster, Admin admin, Metadata.Topic topic, Output out) {
        Metadata metadata = cluster.answer("cannot describe topic " + topic.name(), admin.describeLiveBrokers());
        List<Integer> ids = topic.partitions().values().stream()
                .filter(partition -> !partition.isOffline())
                .map(Metadata.Partition::leader)
                .distinct()
                .toList();
        Map<Integer, Replica> leaders = new HashMap<>();
        for (BrokerReplicas broker : ReplicaLookup.of(admin, metadata, ids, out).values()) {
            for (Replica replica : broker.replicas()) {
                Metadata.Partition partition =
                        topic.partitions().get(replica.partition().partition());
                if (replica.partition().topic().equals(topic.name())
                        && partition != null
                        && partition.leader() == broker.brokerId()) {
                    leaders.put(partition.partition(), replica);
                }
            }
        }
        return new TierSizes(leaders);
    }

    /** Adds them to the partitions of {@link TopicDescribe#json(Metadata.Topic)}. */
    void addTo(JsonObject topic) {
        for (JsonElement each : topic.getAsJsonArray("partitions")) {
            JsonObject partition = each.getAsJsonObject();
            int number = partition.get("partition").getAsInt();
            partition.addProperty("localBytes", local(number).orElse(null));
            partition.addProperty("tieredBytes", tiered(number).orElse(null));
        }
    }

    Listing<Metadata.Partition> addTo(Listing<Metadata.Partition> listing) {
        return listing.amount(
                        "LOCAL",
                        each -> local(each.partition()).map(Units::bytes).orElse("-"))
                .amount(
                        "TIERED",
                        each -> tiered(each.partition()).map(Units::bytes).orElse("-"));
    }

    private Optional<Long> local(int partition) {
        return Optional.ofNullable(leaders.get(partition)).map(Replica::sizeBytes);
    }

    private Optional<Long> tiered(int partition) {
        return Optional.ofNullable(leaders.get(partition)).flatMap(Replica::tieredBytes);
    }
}
