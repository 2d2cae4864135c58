package io.tidemark.server.api;

import io.tidemark.model.StorageFormat;
import io.tidemark.server.metadata.ClusterView;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The brokers that are registered, but unresponsive and without a leadership. Java's share consumer keeps asking a former leader for as
 * long as Metadata lists it, so Kafka's clients are told that these are down. Thread-safe.
 */
final class FencedBrokers {
    private final Supplier<Set<Integer>> unresponsive;

    /** The last search, since each client asks after a failover. Dropped once all brokers respond. */
    private volatile @Nullable Leading leading;

    private record Leading(ClusterView view, Set<Integer> brokers) {}

    FencedBrokers(Supplier<Set<Integer>> unresponsive) {
        this.unresponsive = unresponsive;
    }

    @SuppressWarnings("ReferenceEquality") // A comparison of two views would cost more than the search.
    boolean isFenced(ClusterView view, int brokerId) {
        Set<Integer> candidates = unresponsive.get();
        Leading known = leading;
        if (candidates.isEmpty() && known != null) {
            leading = null;
        }
        if (view.format() < StorageFormat.QUEUES || !candidates.contains(brokerId)) {
            return false;
        }
        if (known == null || known.view() != view) {
            Set<Integer> brokers = new HashSet<>();
            view.topics()
                    .values()
                    .forEach(topic -> topic.partitions().values().forEach(each -> brokers.add(each.leader())));
            known = new Leading(view, brokers);
            leading = known;
        }
        return !known.brokers().contains(brokerId);
    }
}
