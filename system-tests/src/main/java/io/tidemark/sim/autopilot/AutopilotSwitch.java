package io.tidemark.sim.autopilot;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.plan.AutopilotPlan;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The operator who sets the autopilot's keys, as {@code tidemark config set cluster} does. */
public final class AutopilotSwitch {
    private static final String MODE = "autopilot.mode";
    private static final Duration ADOPTED = Duration.ofSeconds(30);

    private AutopilotSwitch() {}

    /** For a cluster without faults. Lets time pass until all running brokers have the settings. */
    public static void configure(SimCluster cluster, AutopilotPlan plan) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put(MODE, AutopilotPlan.word(plan.mode()));
        keys.put("autopilot.broker.gone.ms", Integer.toString(plan.goneMs()));
        keys.put("autopilot.settle.ms", Integer.toString(plan.settleMs()));
        keys.put("autopilot.throttle.bytes.per.second", Integer.toString(plan.throttle()));
        keys.put("broker.silence.timeout.ms", Integer.toString(plan.silenceMs()));
        keys.put("broker.slow.threshold.ms", Integer.toString(plan.slowMs()));
        ask(cluster, keys);
        cluster.await(
                "all brokers have the autopilot's settings",
                () -> cluster.hosts().values().stream()
                        .map(SimHost::process)
                        .filter(Objects::nonNull)
                        .map(process -> process.metadata().view().policy().configsOf(BrokerPolicy.CLUSTER))
                        .allMatch(pushed -> pushed.entrySet().containsAll(keys.entrySet())),
                ADOPTED);
    }

    /** Asks once; the request may be lost. */
    public static void askFor(SimCluster cluster, Mode mode) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put(MODE, AutopilotPlan.word(mode));
        ask(cluster, keys);
    }

    /** The mode that ZooKeeper holds now. Decodes a node, which is too slow for each event. */
    public static Mode recordedMode(SimCluster cluster) {
        ZkNode node = cluster.zooKeeper().tree().get(ZkPaths.BROKER_POLICY).value();
        return modeOf(
                node == null
                        ? BrokerPolicy.NONE
                        : ZkCodec.decodeBrokerPolicy(node.data()).orThrow());
    }

    static Mode modeOf(BrokerPolicy policy) {
        return Mode.valueOf(policy.configsOf(BrokerPolicy.CLUSTER)
                .getOrDefault(MODE, "advise")
                .toUpperCase(Locale.ROOT));
    }

    private static void ask(SimCluster cluster, SortedMap<String, String> keys) {
        ConfigChange change = new ConfigChange(BrokerPolicy.CLUSTER, keys, new TreeSet<>());
        cluster.ask(token -> new ClusterEvent.BrokerConfigsRequested(token, change, ClusterEvent.Effect.APPLIED));
    }
}
