package io.tidemark.coordination.cluster;

import com.sun.management.ThreadMXBean;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A running controller with four brokers and many topics, which it has loaded rather than created one by one. */
final class LargeCluster {
    private final ClusterMachine machine = new ClusterMachine(ClusterFixture.settings());
    private final int nameLength;
    private final ClusterState loaded;
    private final ClusterEvent brokers;
    private final ClusterState running;

    /** What some work takes of the calling thread. */
    record Cost(long bytes, long cpuNs) {}

    LargeCluster(int topics, int nameLength, int partitionsEach, int factor, SortedMap<String, String> configs) {
        this.nameLength = nameLength;
        ClusterState empty = ClusterFixture.ofBrokers(4).state();
        List<Topic> all = IntStream.range(0, topics)
                .mapToObj(number -> topic(number, partitionsEach, factor, configs))
                .toList();
        loaded = ClusterState.loaded(2, empty.incarnations().values(), all, List.of(), NextProducerIds.NONE);
        brokers = new ClusterEvent.BrokersChanged(empty.registrations());
        running = failOver().next();
    }

    static Cost cost(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        long cpuNs = threads.getCurrentThreadCpuTime();
        work.run();
        return new Cost(threads.getCurrentThreadAllocatedBytes() - bytes, threads.getCurrentThreadCpuTime() - cpuNs);
    }

    String name(int number) {
        String digits = Integer.toString(number);
        return "n".repeat(nameLength - digits.length()) + digits;
    }

    ClusterState state() {
        return running;
    }

    /** The first decision of a new controller. */
    Decision failOver() {
        return machine.decide(loaded, brokers);
    }

    /** Leaves the cluster as it is. */
    Decision decide(ClusterEvent event) {
        return machine.decide(running, event);
    }

    private Topic topic(int number, int partitions, int factor, SortedMap<String, String> configs) {
        String name = name(number);
        TopicId id = new TopicId(1, number);
        List<Integer> replicas = IntStream.range(number, number + factor)
                .mapToObj(each -> 1 + each % 4)
                .toList();
        List<Member> isr =
                replicas.stream().map(broker -> new Member(broker, 1)).toList();
        SortedMap<Integer, VersionedState> states = new TreeMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            PartitionState state = new PartitionState(
                    id,
                    new TopicPartition(name, partition),
                    replicas.get(0),
                    0,
                    0,
                    replicas,
                    isr,
                    List.of(),
                    1,
                    1,
                    Movement.NONE);
            states.put(partition, new VersionedState(state, 0));
        }
        return new Topic(name, id, 0, 0, configs, states);
    }
}
