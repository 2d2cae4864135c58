package io.tidemark.client.admin;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.internal.Exclusion;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a slow broker means for a cluster's health. Pure. */
final class SlowBrokerHealth {
    private SlowBrokerHealth() {}

    static ClusterHealth.Problem warning(BrokerStatus slow) {
        return new ClusterHealth.Problem(
                ClusterHealth.Kind.BROKER_SLOW,
                Integer.toString(slow.id()),
                "broker " + slow.id() + " " + slow.slow() + "; " + slow.excluded() + " of its " + slow.replicas()
                        + " replicas are kept out of sync");
    }

    /** The partitions, as {@code topic/number}, that lack only that broker and can spare it. None while it is wanted back. */
    static Set<String> excused(BrokerStatus slow, Metadata metadata) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        metadata.brokers().forEach((id, broker) -> racks.put(id, broker.rack()));
        Exclusion exclusion = new Exclusion(slow.id(), racks);
        Set<String> names = new TreeSet<>();
        for (Metadata.Topic topic : metadata.topics().values()) {
            topic.partitions().values().stream()
                    .filter(partition -> slow.excluded() > 0 && isExcused(partition, exclusion))
                    .forEach(partition -> names.add(topic.name() + "/" + partition.partition()));
        }
        return names;
    }

    private static boolean isExcused(Metadata.Partition partition, Exclusion exclusion) {
        return !partition.isReassigning()
                && partition.replicas().stream()
                        .allMatch(id ->
                                id == exclusion.brokerId() || partition.isr().contains(id))
                && exclusion.othersSuffice(partition.isr(), partition.minIsr());
    }
}
