package io.tidemark.server.status;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Finding;
import io.tidemark.server.lag.LagSample;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the status page shows: one immutable picture, as this broker sees it.
 *
 * @param atMs when it was taken, in milliseconds since 1970
 * @param told what controllers have told this broker
 * @param brokers those that the controller lists, by id
 * @param elections the latest first
 * @param lag of the groups that this broker coordinates
 * @param office what only the controller knows; null on another broker
 */
public record StatusReport(
        long atMs,
        Self self,
        Told told,
        SortedMap<Integer, BrokerRegistration> brokers,
        Troubles troubles,
        List<Election> elections,
        LagSample lag,
        @Nullable Office office) {
    private static final int MAX_LAG_ROWS = 100;

    /** Brokers that are not live: those with replicas, and on the controller all that it knows. */
    List<Integer> downBrokers() {
        return Stream.concat(
                        troubles.downBrokers().stream(), office == null ? Stream.empty() : office.missing().stream())
                .filter(id -> !brokers.containsKey(id))
                .distinct()
                .sorted()
                .toList();
    }

    /** The rows that the page lists. */
    List<LagSample.Row> worstLags() {
        return lag.rows().subList(0, Math.min(lag.rows().size(), MAX_LAG_ROWS));
    }

    /** The number of rows that it does not list. */
    int omittedLags() {
        return lag.rows().size() + lag.omitted() - worstLags().size();
    }

    /**
     * This broker.
     *
     * @param brokerEpoch of its registration, or -1
     * @param zooKeeper state of its session
     * @param missing why it is not ready; empty when it is
     * @param replicas that it holds
     * @param leaders of these those that it leads
     * @param strays logs that the cluster does not place here; kept, not served
     * @param findings what it reports to cluster health
     */
    public record Self(
            int brokerId,
            long brokerEpoch,
            String clusterId,
            String version,
            BrokerState state,
            String zooKeeper,
            List<String> missing,
            int replicas,
            int leaders,
            int strays,
            List<Finding> findings) {}

    /**
     * The source of what is shown of the cluster.
     *
     * @param controllerId that told it last, or -1
     * @param ageMs since the last thing that it told, or -1; nothing is told while nothing changes
     */
    public record Told(int controllerId, int controllerEpoch, long ageMs) {}

    /**
     * The controller's own knowledge.
     *
     * @param starting whether it is still asking brokers who they are, before its first election
     * @param missing ids of brokers that registered once and are not registered now
     * @param inQuestion of these those that are not taken for lost yet
     * @param departing registered, and on their way out
     * @param recoveries partitions that wait for a recovery election
     * @param deletions topics that are being deleted
     */
    public record Office(
            int controllerEpoch,
            boolean starting,
            List<Integer> missing,
            List<Integer> inQuestion,
            List<Integer> departing,
            int recoveries,
            int deletions) {}
}
