package io.tidemark.cli.console.cluster;

import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/**
 * The brokers of one rack.
 *
 * @param name empty for brokers that have none, or whose rack is not known
 */
record Rack(String name, List<Broker> brokers) {
    /** One card. */
    record Broker(
            int id,
            Status status,
            boolean isController,
            String address,
            String leaders,
            String replicas,
            String in,
            String out,
            List<Disk> disks) {
        boolean isBad() {
            return status.level() == Status.Level.BAD;
        }
    }

    /** @param logs the size of the replicas in it; the bar is that of its file system */
    record Disk(String path, String logs, String free, Bar bar, boolean isLow) {}

    /**
     * What is known of the brokers. Maps are by broker id, and lack what the user may not see.
     *
     * @param isUnreachable whether all of it is from before the connection was lost
     */
    record Facts(
            boolean isUnreachable,
            Metadata live,
            Metadata metadata,
            Map<Integer, Outage> outages,
            Map<Integer, BrokerStatus> known,
            Map<Integer, BrokerReplicas> held,
            Map<Integer, BrokerUsage> usage) {}

    /** A rack with a broker that is down comes first, as that broker does within it. */
    static List<Rack> of(Facts facts) {
        SortedSet<Integer> ids = new TreeSet<>(facts.live.brokers().keySet());
        ids.addAll(facts.outages.keySet());
        Map<Integer, Integer> replicas = facts.metadata.replicasByBroker();
        Map<Integer, Integer> leaders = new HashMap<>();
        facts.metadata.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .forEach(partition -> leaders.merge(partition.leader(), 1, Integer::sum));
        Map<String, List<Broker>> byRack = new TreeMap<>();
        for (int id : ids) {
            Optional<BrokerStatus> known = Optional.ofNullable(facts.known.get(id));
            Optional<Metadata.Broker> live =
                    Optional.ofNullable(facts.live.brokers().get(id));
            Broker broker = new Broker(
                    id,
                    status(facts, id),
                    id == facts.live.controllerId() && live.isPresent(),
                    live.map(Metadata.Broker::client)
                            .or(() -> known.map(BrokerStatus::client))
                            .map(Object::toString)
                            .orElse(""),
                    count(facts, known.map(BrokerStatus::leaders), leaders.getOrDefault(id, 0)),
                    count(facts, known.map(BrokerStatus::replicas), replicas.getOrDefault(id, 0)),
                    rate(facts, id, ClientUsage::bytesInPerSecond),
                    rate(facts, id, ClientUsage::bytesOutPerSecond),
                    Optional.ofNullable(facts.held.get(id)).map(Rack::disks).orElse(List.of()));
            String rack = live.map(Metadata.Broker::rack)
                    .or(() -> known.map(BrokerStatus::rack))
                    .orElse("");
            byRack.computeIfAbsent(rack, _ -> new ArrayList<>()).add(broker);
        }
        byRack.values().forEach(brokers -> brokers.sort(Comparator.comparing(broker -> !broker.isBad())));
        return byRack.entrySet().stream()
                .map(rack -> new Rack(rack.getKey(), rack.getValue()))
                .sorted(Comparator.comparing(rack -> !rack.brokers.getFirst().isBad()))
                .toList();
    }

    /** @param visible in the topics that the user may see */
    private static String count(Facts facts, Optional<Integer> byController, int visible) {
        boolean isUnknown = byController.isEmpty() && facts.metadata.brokers().isEmpty();
        return isUnknown ? Figures.UNKNOWN : Units.count(byController.orElse(visible));
    }

    private static Status status(Facts facts, int id) {
        Outage outage = facts.outages.get(id);
        Metadata.Broker live = facts.live.brokers().get(id);
        BrokerStatus known = facts.known.get(id);
        if (facts.isUnreachable) {
            return Status.neutral(live == null ? "Was down" : "Unknown");
        } else if (live == null) {
            return Status.bad("Down");
        } else if (outage != null) {
            return Status.bad("No response");
        } else if (live.capacity().diskLow()) {
            return Status.warning("Disk low");
        } else if (known != null && known.state() == BrokerStatus.State.STOPPING) {
            return Status.busy("Stopping");
        } else if (known != null && known.outOfSync() > 0) {
            return Status.warning(Units.count(known.outOfSync()) + " out of sync");
        }
        return live.drained() ? Status.neutral("Drained") : Status.good("Live");
    }

    private static String rate(Facts facts, int id, ToDoubleFunction<ClientUsage> figure) {
        BrokerUsage usage = facts.usage.get(id);
        return usage == null
                ? Figures.UNKNOWN
                : Figures.bytesPerSecond(
                        usage.clients().stream().mapToDouble(figure).sum());
    }

    private static List<Disk> disks(BrokerReplicas held) {
        Map<String, Long> sizes = new HashMap<>();
        held.replicas().forEach(replica -> sizes.merge(replica.directory(), replica.sizeBytes(), Long::sum));
        return held.directories().stream()
                .map(directory -> new Disk(
                        directory.path(),
                        Units.bytes(sizes.getOrDefault(directory.path(), 0L)),
                        directory.totalBytes() < 0
                                ? Figures.UNKNOWN
                                : Units.bytes(directory.usableBytes()) + " of " + Units.bytes(directory.totalBytes()),
                        Bar.of((double) (directory.totalBytes() - directory.usableBytes()), (double)
                                directory.totalBytes()),
                        directory.low()))
                .toList();
    }
}
