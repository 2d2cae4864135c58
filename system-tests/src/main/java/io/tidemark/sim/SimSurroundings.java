package io.tidemark.sim;

import io.tidemark.coordination.cluster.Notice;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a host and the processes on it have around them.
 *
 * @param hosts all machines of the cluster by id; complete before the first process starts
 * @param decisions hears what controllers decide
 * @param store of tiered topics
 * @param links asked when a process starts
 */
record SimSurroundings(
        SimWorld world,
        SimSettings settings,
        SimNetwork network,
        SimZooKeeper zooKeeper,
        SortedMap<Integer, SimHost> hosts,
        Consumer<Notice> decisions,
        Optional<SimStore> store,
        Supplier<Optional<SimLinks>> links) {}
