package io.tidemark.chaos.cluster;

import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.TierPlan;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster is made of.
 *
 * @param brokerConfigs settings of all brokers that replace the harness's own
 * @param jvmOptions of each broker
 * @param racks over which the brokers and the consumers are spread; 0 for none
 * @param secure whether it has TLS, SASL and ACLs
 * @param beside the absolute path of a second distribution, which some brokers run; null for none
 * @param spares further brokers, which join later in place of lost ones; a cluster that has any runs the autopilot
 */
public record ClusterPlan(
        int brokers,
        int zookeepers,
        NetworkKind network,
        DiskKind disks,
        Map<String, String> brokerConfigs,
        List<String> jvmOptions,
        int racks,
        boolean secure,
        @Nullable String beside,
        int spares) {
    /** Each has addresses, and a link to every other host, from the start. */
    public static final int MAX_SPARES = 6;

    /** For a JVM that starts often and shares a small machine with many others. */
    public static final String SMALL_JVM = "-Xms96m -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** Netty tracks every buffer, and logs one that was not released as an error, which fails the run. */
    public static final String LEAK_DETECTION = "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=paranoid"
            + " -Dio.grpc.netty.shaded.io.netty.leakDetection.targetRecords=0"
            + " -Dio.grpc.netty.shaded.io.netty.leakDetection.trackClose=false";

    private static final Pattern OWN_SETTING =
            Pattern.compile("broker.id|log.dirs|.*listeners|security.protocol|zookeeper.connect|peer.endpoints.override"
                    + "|remote.store.url|remote.s3..*|mirror.sources.dir");

    /** Anything else could become, or swallow, another line of a properties file. */
    private static final Pattern ONE_SETTING = Pattern.compile("[\\w.-]+=[^\\\\\\r\\n]*");

    /** What links the hosts. */
    public enum NetworkKind {
        /** A proxy on every link. */
        PROXY,
        /** A network namespace for each host; needs root. */
        NETNS
    }

    /** What the brokers write to. */
    public enum DiskKind {
        /** Directories; faults are injected into the broker's file operations. */
        INJECTED,
        /** A file system for each broker; needs root. */
        MOUNTED
    }

    /** Throws {@link IllegalArgumentException} for a cluster that the harness does not run. */
    public ClusterPlan {
        if (brokers < 3 || brokers > 9) {
            throw new IllegalArgumentException("a cluster needs 3 to 9 brokers, not " + brokers);
        }
        if (!List.of(1, 3, 5).contains(zookeepers)) {
            throw new IllegalArgumentException("an ensemble needs 1, 3 or 5 ZooKeeper servers, not " + zookeepers);
        }
        if (racks < 0 || racks > brokers) {
            throw new IllegalArgumentException(
                    "a cluster of " + brokers + " brokers has at most as many racks, not " + racks);
        }
        if (spares < 0 || spares > MAX_SPARES) {
            throw new IllegalArgumentException("a cluster has 0 to " + MAX_SPARES + " spare brokers, not " + spares);
        }
        brokerConfigs.forEach(ClusterPlan::requireSettable);
        Objects.requireNonNull(network, "network");
        Objects.requireNonNull(disks, "disks");
        brokerConfigs = Collections.unmodifiableMap(new TreeMap<>(brokerConfigs));
        jvmOptions = List.copyOf(jvmOptions);
    }

    /** Without racks, in plaintext, and of one version. */
    public ClusterPlan(
            int brokers,
            int zookeepers,
            NetworkKind network,
            DiskKind disks,
            Map<String, String> brokerConfigs,
            List<String> jvmOptions) {
        this(brokers, zookeepers, network, disks, brokerConfigs, jvmOptions, 0, false, null, 0);
    }

    /** Throws {@link IllegalArgumentException} unless the user of that name may make this cluster. */
    public void requireRights(String user) {
        if (!user.equals("root") && (network == NetworkKind.NETNS || disks == DiskKind.MOUNTED)) {
            throw new IllegalArgumentException("--network netns and --disks mounted need root; the defaults do not");
        }
    }

    /** The hosts of one role, by id, spare brokers included. */
    public List<Host> hosts(Host.Role role) {
        if (role == Host.Role.CLIENT) {
            return List.of(Host.CLIENTS);
        }
        if (role == Host.Role.STORE) {
            return hasStore() ? List.of(Host.STORE) : List.of();
        }
        if (role == Host.Role.MIRROR) {
            return List.of();
        }
        int count = role == Host.Role.BROKER ? brokers + spares : zookeepers;
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Host(role, id))
                .toList();
    }

    /** ZooKeeper's hosts, then the brokers'. */
    public List<Host> servers() {
        return Stream.concat(hosts(Host.Role.ZOOKEEPER).stream(), hosts(Host.Role.BROKER).stream())
                .toList();
    }

    /** The store's host, if there is one, then the servers'. */
    public List<Host> processes() {
        return Stream.concat(hosts(Host.Role.STORE).stream(), servers().stream())
                .toList();
    }

    /** Whether the brokers' settings turn tiered storage on. */
    public boolean hasStore() {
        return TierPlan.isOn(brokerConfigs);
    }

    /** The same with further settings of the brokers, where it has none of its own. */
    public ClusterPlan withDefaults(Map<String, String> defaults) {
        Map<String, String> merged = new TreeMap<>(defaults);
        merged.putAll(brokerConfigs);
        return new ClusterPlan(brokers, zookeepers, network, disks, merged, jvmOptions, racks, secure, beside, spares);
    }

    /** The same with so many spare brokers. */
    public ClusterPlan withSpares(int count) {
        return new ClusterPlan(
                brokers, zookeepers, network, disks, brokerConfigs, jvmOptions, racks, secure, beside, count);
    }

    private static void requireSettable(String key, String value) {
        if (OWN_SETTING.matcher(key).matches()) {
            throw new IllegalArgumentException("the harness sets " + key + " itself");
        }
        if (!ONE_SETTING.matcher(key + "=" + value).matches()) {
            throw new IllegalArgumentException(
                    "the setting " + key + " must be one line of KEY=VALUE without a backslash");
        }
    }
}
