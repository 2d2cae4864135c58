package io.tidemark.testkit;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.core.config.internal.LocalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The settings of a cluster's brokers: defaults that suit a test, and the test's own. Immutable.
 *
 * @param kafkaListeners the protocols of the Kafka listeners besides the first, by name
 */
record Settings(int brokers, Map<String, String> own, Map<String, String> kafkaListeners) {
    static final Settings DEFAULT = new Settings(1, Map.of(), Map.of());

    private static final int MAX_BROKERS = 9;
    private static final Set<String> RESERVED =
            Set.of("broker.id", "node.id", "log.dir", "log.dirs", "zookeeper.connect");

    Settings withBrokers(int count) {
        if (count < 1 || count > MAX_BROKERS) {
            throw new IllegalArgumentException("a cluster has 1 to " + MAX_BROKERS + " brokers, not " + count);
        }
        return new Settings(count, own, kafkaListeners);
    }

    Settings with(String key, String value) {
        if (RESERVED.contains(Objects.requireNonNull(key, "key")) || key.endsWith("listeners")) {
            throw new IllegalArgumentException(
                    key + " cannot be set: the cluster chooses ids, directories and addresses");
        }
        Map<String, String> more = new TreeMap<>(own);
        more.put(key, Objects.requireNonNull(value, () -> "the value of " + key));
        return new Settings(brokers, more, kafkaListeners);
    }

    Settings withKafkaListener(String name, String protocol) {
        Map<String, String> more = new TreeMap<>(kafkaListeners);
        more.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(protocol, "protocol"));
        return new Settings(brokers, own, more);
    }

    /** The same with a store for tiered topics in this directory, unless the test has chosen otherwise. */
    Settings withStore(Path directory) throws IOException {
        Map<String, String> more = new TreeMap<>(own);
        LocalStore.addTo(more, directory);
        return new Settings(brokers, more, kafkaListeners);
    }

    /** Reserves the broker's ports. Throws {@link IllegalArgumentException} with every invalid setting. */
    BrokerConfig of(int id, Path logs, String zooKeeper, Ports ports, Consumer<String> warnings) throws IOException {
        Map<String, String> all = defaults();
        all.putAll(own);
        all.put("broker.id", Integer.toString(id));
        all.put("log.dirs", logs.toString());
        // A password, which ACLs need, protects only a chroot.
        all.put("zookeeper.connect", own.containsKey("zookeeper.digest.file") ? zooKeeper + "/tidemark" : zooKeeper);
        all.put("listeners", "client://" + ports.reserve());
        all.put("peer.listeners", "peer://" + ports.reserve());
        all.put("kafka.listeners", ports.reserve());
        for (Map.Entry<String, String> listener : kafkaListeners.entrySet()) {
            all.merge("kafka.listeners", listener.getKey() + "://" + ports.reserve(), Settings::list);
            all.merge("listener.security.protocol.map", listener.getKey() + ":" + listener.getValue(), Settings::list);
        }
        // Never opened, but it must differ from the others.
        all.put("http.listeners", "http://" + Ports.HOST + ":0");
        ConfigOutcome<BrokerConfig> outcome = BrokerConfig.parse(all, Optional::empty, warnings);
        if (outcome instanceof ConfigOutcome.Invalid<BrokerConfig> invalid) {
            throw new IllegalArgumentException("invalid broker settings: " + String.join("; ", invalid.errors()));
        }
        return ((ConfigOutcome.Valid<BrokerConfig>) outcome).config();
    }

    private static String list(String items, String next) {
        return items + "," + next;
    }

    private Map<String, String> defaults() {
        String replicas = Integer.toString(Math.min(3, brokers));
        Map<String, String> defaults = new TreeMap<>(Map.of(
                "default.replication.factor", replicas,
                "min.insync.replicas", brokers < 3 ? "1" : "2",
                "offsets.topic.replication.factor", replicas,
                "offsets.topic.num.partitions", "3",
                "group.initial.rebalance.delay.ms", "0",
                "group.consumer.heartbeat.interval.ms", "500",
                "controlled.shutdown.retry.backoff.ms", "200",
                "log.cleaner.dedupe.buffer.size", "4MiB",
                "log.dir.min.free.bytes", "0",
                // A test that rests at a breakpoint must not look like a stalled broker.
                "broker.unresponsive.timeout.ms", "0"));
        defaults.put("group.share.heartbeat.interval.ms", "500");
        defaults.put("transaction.state.log.replication.factor", replicas);
        defaults.put("transaction.state.log.num.partitions", "3");
        return defaults;
    }
}
