package io.tidemark.model;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What operators have decided about brokers. Durable in ZooKeeper, written by the controller, complete in every push. Immutable.
 *
 * @param drained brokers that lead only where nobody else can and get no new replicas
 * @param removed ids that cannot register again
 * @param configs overrides of the brokers' files, by broker id or {@link #CLUSTER}; none of the maps is empty
 * @param emptied brokers that the controller found gone and without replicas, until they return or are removed
 */
public record BrokerPolicy(
        SortedSet<Integer> drained,
        SortedSet<Integer> removed,
        SortedMap<Integer, SortedMap<String, String>> configs,
        SortedSet<Integer> emptied) {
    /** In the place of a broker id: all brokers. */
    public static final int CLUSTER = -1;

    /** Of a new cluster. */
    public static final BrokerPolicy NONE = new BrokerPolicy(new TreeSet<>(), new TreeSet<>(), new TreeMap<>());

    public BrokerPolicy {
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
        configs = new TreeMap<>(configs);
        configs.values().removeIf(Map::isEmpty);
        configs.replaceAll((id, overrides) -> Collections.unmodifiableSortedMap(new TreeMap<>(overrides)));
        configs = Collections.unmodifiableSortedMap(configs);
        emptied = Collections.unmodifiableSortedSet(new TreeSet<>(emptied));
    }

    /** Without emptied brokers. */
    public BrokerPolicy(
            SortedSet<Integer> drained,
            SortedSet<Integer> removed,
            SortedMap<Integer, SortedMap<String, String>> configs) {
        this(drained, removed, configs, new TreeSet<>());
    }

    /** This, with other emptied brokers. */
    public BrokerPolicy withEmptied(SortedSet<Integer> brokers) {
        return new BrokerPolicy(drained, removed, configs, brokers);
    }

    /** The overrides that are set for that broker alone, or for {@link #CLUSTER}. */
    public SortedMap<String, String> configsOf(int brokerId) {
        return configs.getOrDefault(brokerId, Collections.emptySortedMap());
    }

    /** This, with other overrides for a broker or for {@link #CLUSTER}. */
    public BrokerPolicy withConfigs(int brokerId, SortedMap<String, String> overrides) {
        SortedMap<Integer, SortedMap<String, String>> all = new TreeMap<>(configs);
        all.put(brokerId, overrides);
        return new BrokerPolicy(drained, removed, all, emptied);
    }

    /** This, after the action. Nothing is kept of a removed broker but its id. */
    public BrokerPolicy after(BrokerAction action, int brokerId) {
        return switch (action) {
            case DRAIN -> new BrokerPolicy(with(drained, brokerId), removed, configs, emptied);
            case UNDRAIN -> new BrokerPolicy(without(drained, brokerId), removed, configs, emptied);
            case REMOVE ->
                new BrokerPolicy(
                                without(drained, brokerId),
                                with(removed, brokerId),
                                configs,
                                without(emptied, brokerId))
                        .withConfigs(brokerId, new TreeMap<>());
        };
    }

    private static SortedSet<Integer> with(SortedSet<Integer> ids, int id) {
        SortedSet<Integer> more = new TreeSet<>(ids);
        more.add(id);
        return more;
    }

    private static SortedSet<Integer> without(SortedSet<Integer> ids, int id) {
        SortedSet<Integer> fewer = new TreeSet<>(ids);
        fewer.remove(id);
        return fewer;
    }
}
