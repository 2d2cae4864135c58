package io.tidemark.mirror.copy;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.replication.partition.Partition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The mirrors that one broker leads. Thread-safe. It has no thread until the first of them needs one. */
public final class MirroredReplicas implements AutoCloseable {
    /** Begins the names of the lanes' loops. */
    public static final String LOOP = "tidemark-mirror";

    /** The name of {@link #fetchedBytes}. */
    public static final String FETCHED_BYTES = "tidemark.mirror.fetched.bytes";

    private final CopyEnvironment environment;
    private final int brokerId;
    private final Map<String, Throttle> throttles = new ConcurrentHashMap<>();

    // Guarded by this.
    private final SortedMap<Integer, Lane> lanes = new TreeMap<>();
    private boolean isClosed;

    public MirroredReplicas(CopyEnvironment environment, int brokerId) {
        this.environment = environment;
        this.brokerId = brokerId;
    }

    /** The link's counter, which is registered if it is new. */
    public static Counter fetchedBytes(MeterRegistry registry, String link) {
        return Counter.builder(FETCHED_BYTES)
                .description("bytes of batches that this broker has fetched from the link's source")
                .tag("link", link)
                .register(registry);
    }

    /** The replica's role may have changed. A leadership that has ended does nothing more, and the next tick drops it. */
    public void onRole(Partition partition) {
        partition
                .state()
                .filter(state -> state.mirror().isMirror() && state.leader() == brokerId)
                .ifPresent(state -> lane(state.partition()).ifPresent(lane -> lane.onRole(partition, state)));
    }

    /** In the order of the partitions; at most one tick old. */
    public List<MirrorStatus> statuses() {
        List<Lane> open;
        synchronized (this) {
            open = List.copyOf(lanes.values());
        }
        return open.stream()
                .flatMap(Lane::statuses)
                .sorted(Comparator.comparing(MirrorStatus::partition))
                .toList();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        lanes.values().forEach(Lane::close);
        lanes.clear();
    }

    private synchronized Optional<Lane> lane(TopicPartition partition) {
        // A broker's partitions of a topic are every n-th, so their numbers alone could all fall into one lane.
        int spread = ((partition.topic().hashCode() + partition.partition()) * 0x9E3779B9) >>> Short.SIZE;
        return isClosed
                ? Optional.empty()
                : Optional.of(lanes.computeIfAbsent(
                        spread % environment.settings().lanes(),
                        number -> new Lane(
                                environment,
                                number,
                                link -> throttles.computeIfAbsent(link, first -> new Throttle()))));
    }
}
