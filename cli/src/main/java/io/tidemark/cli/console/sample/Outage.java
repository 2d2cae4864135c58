package io.tidemark.cli.console.sample;

import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A broker that does not serve.
 *
 * @param isRegistered whether the cluster still counts it as live
 */
public record Outage(int brokerId, boolean isRegistered) {
    /** As a phrase that follows "broker N". */
    public String state() {
        return isRegistered ? "does not respond" : "is down";
    }

    /** By broker id. */
    public static SortedMap<Integer, Outage> of(ClusterWatch watch) {
        return of(
                watch.live().find().orElse(Metadata.NONE),
                watch.health().find().map(ClusterHealth::problems).orElse(List.of()),
                watch.known().find().orElse(List.of()));
    }

    /** {@code live} is the newest of the three, so it decides whether a broker has gone or come back. */
    static SortedMap<Integer, Outage> of(
            Metadata live, List<ClusterHealth.Problem> problems, List<BrokerStatus> known) {
        SortedMap<Integer, Outage> outages = new TreeMap<>();
        if (live.brokers().isEmpty()) {
            return outages;
        }
        for (BrokerStatus broker : known) {
            if (broker.state() != BrokerStatus.State.REMOVED && !live.brokers().containsKey(broker.id())) {
                outages.put(broker.id(), new Outage(broker.id(), false));
            }
        }
        for (ClusterHealth.Problem problem : problems) {
            boolean isSilent = problem.kind() == ClusterHealth.Kind.BROKER_SILENT
                    || problem.kind() == ClusterHealth.Kind.BROKER_UNRESPONSIVE;
            if (isSilent || problem.kind() == ClusterHealth.Kind.BROKER_MISSING) {
                int id = Integer.parseInt(problem.subject());
                boolean isRegistered = live.brokers().containsKey(id);
                if (isSilent || !isRegistered) {
                    outages.put(id, new Outage(id, isRegistered));
                }
            }
        }
        return outages;
    }
}
