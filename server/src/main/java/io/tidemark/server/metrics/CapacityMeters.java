package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.coordination.broker.UserStore;
import io.tidemark.coordination.cluster.ClusterLimit;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.ClusterUsage;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.model.PartitionState;
import io.tidemark.server.metadata.ClusterView;
import java.lang.ref.WeakReference;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** For each resource that admin requests can use up: how much is taken, and how much there is. Counted at each scrape. */
public final class CapacityMeters {
    private CapacityMeters() {}

    /** The replicas of this broker. */
    public static void ofBroker(
            MeterRegistry registry, int brokerId, int maxReplicas, Supplier<ClusterView> cluster, LogRegistry logs) {
        register(
                registry,
                "broker_replicas",
                () -> maxReplicas,
                () -> assigned(cluster.get(), brokerId).count());
        Gauge.builder(
                        "tidemark.replica.unopened",
                        () -> assigned(cluster.get(), brokerId)
                                .filter(state -> logs.find(state.partition()).isEmpty())
                                .count())
                .description("replicas that are assigned to this broker and have no log")
                .register(registry);
    }

    /** The ACLs and users of the cluster, which every broker knows. Their limits depend on the storage format. */
    public static void ofAclsAndUsers(
            MeterRegistry registry, Supplier<ClusterView> cluster, Supplier<Number> acls, Supplier<Number> users) {
        register(registry, "acls", () -> AclStore.limit(cluster.get().format()), acls);
        register(registry, "users", () -> UserStore.limit(cluster.get().format()), users);
    }

    /**
     * The limits of the whole cluster.
     *
     * @param controller empty while this broker is not the controller: then nothing counts as used
     */
    public static void ofCluster(MeterRegistry registry, Supplier<Optional<ClusterState>> controller) {
        LatestUsage usage = new LatestUsage();
        for (ClusterLimit limit : ClusterLimit.values()) {
            register(
                    registry,
                    limit.name().toLowerCase(Locale.ROOT),
                    limit::max,
                    () -> controller
                            .get()
                            .map(state -> usage.of(state).used(limit))
                            .orElse(0L));
        }
    }

    private static Stream<PartitionState> assigned(ClusterView cluster, int brokerId) {
        return cluster.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .filter(state -> state.isReplica(brokerId));
    }

    private static void register(
            MeterRegistry registry, String resource, Supplier<Number> limit, Supplier<Number> used) {
        Gauge.builder("tidemark.capacity.used", used)
                .description("amount of a limited resource in use")
                .tag("resource", resource)
                .register(registry);
        Gauge.builder("tidemark.capacity.limit", limit)
                .description("capacity of a limited resource")
                .tag("resource", resource)
                .register(registry);
    }

    /** Lets the gauges of one scrape share one count, without keeping an old state alive. */
    private static final class LatestUsage {
        private WeakReference<ClusterState> counted = new WeakReference<>(null);
        private @Nullable ClusterUsage usage;

        synchronized ClusterUsage of(ClusterState state) {
            if (usage == null || !counted.refersTo(state)) {
                usage = ClusterUsage.of(state);
                counted = new WeakReference<>(state);
            }
            return usage;
        }
    }
}
