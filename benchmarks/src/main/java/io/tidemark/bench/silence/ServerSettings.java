package io.tidemark.bench.silence;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The configuration files of the servers. Every timeout has its default, or the value that the distribution ships. Pure. */
final class ServerSettings {
    static final int GRPC_PORT = 9092;
    static final int KAFKA_PORT = 9095;
    static final int ZOOKEEPER_PORT = 2181;

    private ServerSettings() {}

    static List<String> broker(Case.Layout layout, int id, Path data) {
        String address = Hosts.address(id);
        List<String> lines = new ArrayList<>(List.of(
                "log.dirs=" + data,
                "min.insync.replicas=2",
                "auto.create.topics.enable=false",
                "offsets.topic.num.partitions=3",
                "log.retention.check.interval.ms=1000"));
        if (layout == Case.Layout.KAFKA) {
            String voters = Hosts.IDS.stream()
                    .map(each -> each + "@" + Hosts.address(each) + ":9093")
                    .collect(Collectors.joining(","));
            lines.addAll(List.of(
                    "process.roles=broker,controller",
                    "node.id=" + id,
                    "controller.quorum.voters=" + voters,
                    "listeners=PLAINTEXT://" + address + ":" + KAFKA_PORT + ",CONTROLLER://" + address + ":9093",
                    "controller.listener.names=CONTROLLER"));
        } else {
            String zooKeeper = layout == Case.Layout.SHARED
                    ? Hosts.addresses(ZOOKEEPER_PORT)
                    : Hosts.address(Hosts.OWN) + ":" + ZOOKEEPER_PORT;
            lines.addAll(List.of(
                    "broker.id=" + id,
                    "listeners=client://" + address + ":" + GRPC_PORT,
                    "peer.listeners=peer://" + address + ":9093",
                    "kafka.listeners=" + address + ":" + KAFKA_PORT,
                    "security.protocol=plaintext",
                    "zookeeper.connect=" + zooKeeper));
        }
        return lines;
    }

    /** What follows the shipped {@code zoo.cfg}, and overrides it. */
    static List<String> zooKeeper(int id, Path data) {
        List<String> lines = new ArrayList<>(List.of(
                "dataDir=" + data,
                "dataLogDir=" + data,
                "clientPortAddress=" + Hosts.address(id),
                "clientPort=" + ZOOKEEPER_PORT));
        if (id != Hosts.OWN) {
            Hosts.IDS.forEach(each -> lines.add("server." + each + "=" + Hosts.address(each) + ":2888:3888"));
        }
        return lines;
    }
}
