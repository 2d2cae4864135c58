package io.tidemark.chaos.model;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What one broker said at one time: one line of {@code samples.jsonl}.
 *
 * @param timeNanos when it was asked, on the clock of the history
 * @param pid tells the processes of one broker apart
 * @param controller the broker that it takes for the controller, or -1
 * @param partitions those of the workload that it knows of
 * @param metrics some of its metrics, each summed over its labels; empty in most samples
 */
public record Sample(
        long timeNanos, int broker, long pid, int controller, List<Partition> partitions, Map<String, Double> metrics) {
    /** Begins the names of the metrics of bytes to consumers; the values of the labels follow, as in {@code same_follower}. */
    public static final String RACK_BYTES = "tidemark_rack_bytes_out_";

    /** The metric of the bytes that a broker has sent from files. */
    public static final String SENDFILE_BYTES = "tidemark_kafka_sendfile_bytes_total";

    /** Begins the name of the metric that tells a broker's version, which follows. */
    public static final String VERSION = "tidemark_build_info_";

    /** Copies the collections. */
    public Sample {
        partitions = List.copyOf(partitions);
        metrics = Collections.unmodifiableMap(new TreeMap<>(metrics));
    }

    /**
     * One partition in the broker's view.
     *
     * @param key see {@link WorkloadPlan#partitions}
     * @param leader -1 while there is none
     * @param highWatermark of the broker's own replica, -1 without one
     * @param logEndOffset likewise
     * @param copying the replicas that the autopilot is adding, until they are in sync; they are not among {@code replicas}
     */
    public record Partition(
            int key,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            long highWatermark,
            long logEndOffset,
            List<Integer> copying) {
        /** Copies the lists. */
        public Partition {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            // The folders of earlier runs lack it.
            copying = List.copyOf(Objects.requireNonNullElse(copying, List.of()));
        }
    }

    /** The metrics summed over all processes, as each last gave them. The samples are in the order of time. */
    public static Map<String, Double> counters(List<Sample> samples) {
        Map<List<Long>, Sample> last = new HashMap<>();
        samples.stream()
                .filter(sample -> !sample.metrics().isEmpty())
                .forEach(sample -> last.put(List.of((long) sample.broker(), sample.pid()), sample));
        Map<String, Double> sums = new HashMap<>();
        last.values()
                .forEach(sample -> sample.metrics().forEach((name, value) -> sums.merge(name, value, Double::sum)));
        return sums;
    }

    /** The partition with that key, if the broker knows of it. */
    public Optional<Partition> partition(int key) {
        return partitions.stream().filter(partition -> partition.key() == key).findFirst();
    }
}
