package io.tidemark.cli.console.sample;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the brokers hold at one time, and how fast that has grown since the time before. Immutable. */
public final class Storage {
    static final Storage NONE = new Storage(new TreeMap<>(), 0);

    /** Over less time, as between a read and the one that a change prompts, a single batch would make a spike. */
    private static final double MIN_SECONDS = 0.5;

    private final SortedMap<Integer, BrokerReplicas> brokers;
    private final long atNs;
    private final Map<TopicPartition, Leader> leaders = new HashMap<>();
    private final Map<String, Totals> topics = new HashMap<>();

    /** What is appended in a second. Transaction markers count as records. */
    public record Rate(double bytes, double records) {
        private static @Nullable Rate sum(@Nullable Rate one, @Nullable Rate other) {
            if (one == null || other == null) {
                return one == null ? other : one;
            }
            return new Rate(one.bytes + other.bytes, one.records + other.records);
        }
    }

    /**
     * A partition at its leader.
     *
     * @param rate null if the same log was not there the time before
     */
    public record Leader(
            int brokerId,
            BrokerReplicas.Replica replica,
            @Nullable Rate rate) {}

    /**
     * The sums of a topic.
     *
     * @param sizeBytes at its leaders
     * @param allReplicasBytes on all brokers that responded
     */
    public record Totals(
            long sizeBytes, long allReplicasBytes, @Nullable Rate rate) {
        private Totals plus(Totals other) {
            return new Totals(
                    sizeBytes + other.sizeBytes, allReplicasBytes + other.allReplicasBytes, Rate.sum(rate, other.rate));
        }
    }

    private Storage(SortedMap<Integer, BrokerReplicas> brokers, long atNs) {
        this.brokers = brokers;
        this.atNs = atNs;
    }

    /** The first reading, without rates. */
    public static Storage of(SortedMap<Integer, BrokerReplicas> brokers, long atNs) {
        return NONE.next(brokers, atNs);
    }

    /** The reading after this one. */
    public Storage next(SortedMap<Integer, BrokerReplicas> now, long nowNs) {
        Storage next = new Storage(now, nowNs);
        double seconds = (nowNs - atNs) / 1e9;
        now.forEach((id, broker) -> broker.replicas().forEach(replica -> {
            if (replica.role() == BrokerReplicas.Role.LEADER) {
                next.leaders.merge(
                        replica.partition(), new Leader(id, replica, rate(id, replica, seconds)), Storage::current);
            }
            if (replica.role() != BrokerReplicas.Role.STRAY) {
                next.count(replica, new Totals(0, replica.sizeBytes(), null));
            }
        }));
        next.leaders
                .values()
                .forEach(leader -> next.count(leader.replica, new Totals(leader.replica.sizeBytes(), 0, leader.rate)));
        return next;
    }

    /** A broker that was cut off may still take itself for the leader, but it commits nothing. */
    private static Leader current(Leader one, Leader other) {
        return other.replica.highWatermark() > one.replica.highWatermark() ? other : one;
    }

    private void count(BrokerReplicas.Replica replica, Totals part) {
        topics.merge(replica.partition().topic(), part, Totals::plus);
    }

    /** Positions can be compared only within one log of one process; after a restart or a truncation they start lower. */
    private @Nullable Rate rate(int brokerId, BrokerReplicas.Replica now, double seconds) {
        Leader before = leaders.get(now.partition());
        if (before == null || before.brokerId != brokerId) {
            return null;
        }
        if (seconds < MIN_SECONDS) {
            return before.rate;
        }
        long bytes = now.endPosition() - before.replica.endPosition();
        long records = now.logEndOffset() - before.replica.logEndOffset();
        return bytes < 0 || records < 0 ? null : new Rate(bytes / seconds, records / seconds);
    }

    /** Those that responded, with their replicas of the topics that the user may see. */
    public SortedMap<Integer, BrokerReplicas> brokers() {
        return brokers;
    }

    public Optional<Leader> leader(TopicPartition partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    public Optional<Totals> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    Map<String, Totals> topics() {
        return topics;
    }
}
