package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerStrays;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The copies of one topic that an adoption can use: for each partition, the one that each broker would serve. */
final class StrayCopies {
    private static final Comparator<StrayReplica> BY_LENGTH = Comparator.comparing(stray -> end(stray));

    private final NavigableMap<Integer, SortedMap<Integer, StrayReplica>> byPartition = new TreeMap<>();

    private StrayCopies() {}

    /** The copies of each topic of that name, by topic id. */
    static SortedMap<TopicId, StrayCopies> of(String name, List<BrokerStrays> lists) {
        SortedMap<TopicId, StrayCopies> topics = new TreeMap<>();
        for (BrokerStrays list : lists) {
            for (StrayReplica stray :
                    list.only(each -> each.isAdoptable() && each.isOf(name)).strays()) {
                topics.computeIfAbsent(stray.topicId().orElseThrow(), id -> new StrayCopies())
                        .byPartition
                        .computeIfAbsent(stray.partition().partition(), number -> new TreeMap<>())
                        .merge(list.brokerId(), stray, BinaryOperator.maxBy(BY_LENGTH));
            }
        }
        return topics;
    }

    /** How many partitions the topic had, as far as the copies show. */
    int partitions() {
        return (int) Math.min(Integer.MAX_VALUE, byPartition.lastKey() + 1L);
    }

    /** The most copies that a partition has. */
    int replicationFactor() {
        return byPartition.values().stream().mapToInt(Map::size).max().orElseThrow();
    }

    /** The highest leader epoch that any copy knows of. */
    int highestEpoch() {
        return byPartition.values().stream()
                .flatMap(copies -> copies.values().stream())
                .mapToInt(stray -> Math.max(LogRank.highestEpoch(end(stray)), stray.highestEpoch()))
                .reduce(-1, Math::max);
    }

    /** The brokers that have a copy of the partition, the best log first. Equal logs take turns, which spreads the leaders. */
    List<Integer> holders(int partition, SafetyRules rules) {
        SortedMap<Integer, StrayReplica> copies = byPartition.getOrDefault(partition, new TreeMap<>());
        List<Integer> brokers = new ArrayList<>(copies.keySet());
        Collections.rotate(brokers, -partition);
        Comparator<LogEnd> rank =
                LogRank.among(copies.values().stream().map(StrayCopies::end).toList(), rules);
        brokers.sort(Comparator.comparing(broker -> end(partition, broker), rank.reversed()));
        return brokers;
    }

    /** Where the broker's copy ends; {@link LogEnd#EMPTY} if it has none. */
    LogEnd end(int partition, int brokerId) {
        StrayReplica copy = byPartition.getOrDefault(partition, new TreeMap<>()).get(brokerId);
        return copy == null ? LogEnd.EMPTY : end(copy);
    }

    private static LogEnd end(StrayReplica copy) {
        return new LogEnd(copy.lastEpoch(), copy.endOffset(), -1, copy.history());
    }

    boolean has(int partition) {
        return byPartition.containsKey(partition);
    }
}
