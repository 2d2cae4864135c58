package io.tidemark.coordination.controller;

import io.tidemark.model.BrokerRegistration;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * Who watches whom for silence: each broker is watched by those that follow it in the ring of ids. Their number is bounded, because
 * every broker reads every report, and would do so just when a failover needs ZooKeeper. Pure.
 */
final class Witnesses {
    static final int MOST = 7;

    private Witnesses() {}

    /** The brokers that watch this one; none if it is not registered. */
    static List<BrokerRegistration> of(int brokerId, SortedMap<Integer, BrokerRegistration> brokers) {
        return neighbors(brokerId, brokers, 1);
    }

    /** The brokers that this one watches; none if it is not registered. */
    static List<BrokerRegistration> watchedBy(int brokerId, SortedMap<Integer, BrokerRegistration> brokers) {
        return neighbors(brokerId, brokers, -1);
    }

    private static List<BrokerRegistration> neighbors(
            int brokerId, SortedMap<Integer, BrokerRegistration> brokers, int direction) {
        if (!brokers.containsKey(brokerId)) {
            return List.of();
        }
        List<BrokerRegistration> ring = List.copyOf(brokers.values());
        int position = brokers.headMap(brokerId).size();
        return IntStream.rangeClosed(1, Math.min(MOST, ring.size() - 1))
                .mapToObj(step -> ring.get(Math.floorMod(position + direction * step, ring.size())))
                .toList();
    }
}
