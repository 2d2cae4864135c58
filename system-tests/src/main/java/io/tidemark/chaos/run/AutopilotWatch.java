package io.tidemark.chaos.run;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.AutopilotPlan;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.observe.HealthWatch;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Turns the autopilot on before a run, and afterwards only watches: the cluster must end healthy and balanced by itself. */
record AutopilotWatch(Cluster cluster, Recording recording) {
    private static final int REPLICAS = 3;

    /** A broker that was often unresponsive holds tuning for so long, whatever the settle time. */
    private static final Duration LONGEST_HOLD_DOWN = Duration.ofMinutes(16);

    /** Below this share of the mean number of replicas, the autopilot promises to fill a broker. */
    private static final double MIN_SHARE = 0.8;

    static void turnOn(Admin admin) {
        ConfigChange change =
                new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(AutopilotPlan.SETTINGS), new TreeSet<>());
        admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
    }

    /** Fails the run unless the cluster comes to rest. It has one recovery time for repairs, and one for tuning. */
    void awaitRest(HealthWatch health, Consumer<String> progress) {
        Duration limit = Duration.ofMillis(2 * recording.info().promises().recoveryMs());
        List<Integer> ids = cluster.brokers().stream().map(Host::id).toList();
        List<String> unmet = new ArrayList<>();
        BooleanSupplier isAtRest = () -> {
            unmet.clear();
            unmet.addAll(status().map(AutopilotWatch::unfinished).orElse(List.of("the autopilot does not respond")));
            unmet.addAll(misplaced(cluster.view(), ids));
            unmet.addAll(health.problems());
            return unmet.isEmpty();
        };
        cluster.await(() -> isAtRest.getAsBoolean() || !isHeldDown(), LONGEST_HOLD_DOWN);
        if (!cluster.await(isAtRest, limit)) {
            recording.expectationFailed(
                    "not healthy and balanced within " + limit.toSeconds() + " s: " + String.join("; ", unmet));
        }
        for (Decision decision : status().map(AutopilotStatus::history).orElse(List.of())) {
            progress.accept("autopilot: " + decision.subject() + ": " + decision.reason() + ": " + decision.outcome());
        }
        progress.accept("replicas by broker: " + cluster.view().replicasByBroker());
    }

    private boolean isHeldDown() {
        return status().map(now -> now.holds().stream()
                        .anyMatch(hold ->
                                List.of("broker-impaired", "new-controller").contains(hold.kind())))
                .orElse(true);
    }

    private Optional<AutopilotStatus> status() {
        return cluster.operate(admin -> admin.describeAutopilot(false));
    }

    /** Traffic need not be even: with so few partitions, that may be impossible. */
    static List<String> unfinished(AutopilotStatus status) {
        if (status.readAtMs() == 0) {
            return List.of("the autopilot has no reading");
        }
        return status.duties().stream()
                .filter(each -> each.state() != State.FINE)
                .filter(each -> each.moves() > 0 || (each.duty() != Duty.LEADERS && each.duty() != Duty.LOAD))
                .map(each -> each.duty() + " is " + each.state() + ": " + each.reason() + " " + each.obstacles())
                .toList();
    }

    /** Judged from the metadata, whatever the autopilot says of itself. */
    static List<String> misplaced(Metadata view, List<Integer> brokers) {
        List<String> found = new ArrayList<>();
        view.topics()
                .forEach((name, topic) -> topic.partitions().values().stream()
                        .filter(each -> each.replicas().size() != REPLICAS || !brokers.containsAll(each.replicas()))
                        .forEach(each -> found.add(name + "/" + each.partition() + " is on " + each.replicas())));
        Map<Integer, Integer> counts = view.replicasByBroker();
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        brokers.stream()
                .filter(id -> total == 0 || counts.getOrDefault(id, 0) < MIN_SHARE * total / brokers.size())
                .forEach(id -> found.add(
                        "broker " + id + " has " + counts.getOrDefault(id, 0) + " of " + total + " replicas"));
        return found;
    }
}
