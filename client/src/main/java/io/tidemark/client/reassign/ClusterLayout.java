package io.tidemark.client.reassign;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A snapshot of replica locations and sizes, from which plans are made.
 *
 * @param brokers the live brokers
 */
public record ClusterLayout(
        String clusterId, SortedMap<Integer, Broker> brokers, SortedMap<TopicPartition, Partition> partitions) {
    public ClusterLayout {
        brokers = Collections.unmodifiableSortedMap(brokers);
        partitions = Collections.unmodifiableSortedMap(partitions);
    }

    /** Whether a live broker may get new replicas. */
    public enum Availability {
        READY,
        DRAINED,
        /** Registered, but did not report its replicas. */
        SILENT
    }

    /**
     * A live broker.
     *
     * @param rack empty if it has none
     * @param diskBytes the total size of its log directories' file systems. Directories below their free-space floor
     *     count only if all are below it. Not positive if unknown
     * @param usedBytes how much of that is used by any files, or reserved for running reassignments
     * @param diskLow whether all of its log directories are below their free-space floor
     * @param freeReplicas how many more replicas it can hold, after those reserved for running reassignments
     */
    public record Broker(
            int id,
            String rack,
            Availability availability,
            long diskBytes,
            long usedBytes,
            boolean diskLow,
            int freeReplicas) {
        /** A broker without a replica limit. */
        public Broker(int id, String rack, Availability availability, long diskBytes, long usedBytes, boolean diskLow) {
            this(id, rack, availability, diskBytes, usedBytes, diskLow, Integer.MAX_VALUE);
        }

        /** The disk usage in percent after adding {@code moreBytes}; 0 if the disk size is unknown. */
        public double percentWith(long moreBytes) {
            return diskBytes <= 0 ? 0 : 100.0 * (usedBytes + moreBytes) / diskBytes;
        }
    }

    /**
     * A partition.
     *
     * @param copies the replicas that brokers reported, by broker id, including stray ones
     * @param movedBy the id of the reassignment with an unfinished move of this partition, or empty
     */
    public record Partition(
            TopicId topicId,
            TopicPartition name,
            Metadata.Partition state,
            Map<Integer, BrokerReplicas.Replica> copies,
            String movedBy) {
        /** The leader's copy, if there is a leader and it reported itself as the leader. */
        public Optional<BrokerReplicas.Replica> leaderCopy() {
            return Optional.ofNullable(copies.get(state.leader()))
                    .filter(copy -> copy.role() == BrokerReplicas.Role.LEADER);
        }

        /** What a new replica has to copy: the leader's log, else the largest; of a tiered one only the tail. */
        public long sizeBytes() {
            return leaderCopy()
                    .map(BrokerReplicas.Replica::bytesToCopy)
                    .orElseGet(() -> copies.values().stream()
                            .mapToLong(BrokerReplicas.Replica::bytesToCopy)
                            .max()
                            .orElse(0));
        }

        /** The move from where it is now. */
        public PartitionMove moveTo(List<Integer> target) {
            return new PartitionMove(topicId, name, state.partitionEpoch(), state.replicas(), target);
        }

        /** Bytes appended since an earlier reading; 0 after a change of leader, since positions of two logs do not compare. */
        long appendedSince(ClusterLayout earlier) {
            Partition before = earlier.partitions.get(name);
            if (before == null || before.state.leaderEpoch() != state.leaderEpoch()) {
                return 0;
            }
            return leaderCopy()
                    .flatMap(now ->
                            before.leaderCopy().map(then -> Math.max(0, now.endPosition() - then.endPosition())))
                    .orElse(0L);
        }
    }

    /** Combines the metadata, the brokers' replica reports and the controller's reassignments. */
    public static ClusterLayout of(
            Metadata metadata, List<BrokerReplicas> reports, List<ReassignmentStatus> reassignments) {
        Map<TopicPartition, Map<Integer, BrokerReplicas.Replica>> copies = copies(reports);
        Map<TopicPartition, String> movedBy = new HashMap<>();
        reassignments.forEach(each -> unfinished(each).forEach(move -> movedBy.put(move.partition(), each.id())));
        SortedMap<TopicPartition, Partition> partitions = new TreeMap<>();
        for (Metadata.Topic topic : metadata.topics().values()) {
            topic.partitions().forEach((number, state) -> {
                TopicPartition name = new TopicPartition(topic.name(), number);
                partitions.put(
                        name,
                        new Partition(
                                TopicId.parse(topic.topicId()),
                                name,
                                state,
                                copies.getOrDefault(name, Map.of()),
                                movedBy.getOrDefault(name, "")));
            });
        }
        Map<Integer, Long> promised = new HashMap<>();
        Map<Integer, Integer> assigned = metadata.replicasByBroker();
        reassignments.stream().flatMap(ClusterLayout::unfinished).forEach(move -> {
            Partition partition = partitions.get(move.partition());
            if (partition != null) {
                move.adding().forEach(id -> promised.merge(id, CopyProgress.bytesLeft(partition, id), Long::sum));
                move.adding().stream()
                        .filter(id -> !partition.state().replicas().contains(id))
                        .forEach(id -> assigned.merge(id, 1, Integer::sum));
            }
        });
        SortedMap<Integer, Broker> brokers = new TreeMap<>();
        metadata.brokers()
                .forEach((id, broker) -> brokers.put(
                        id,
                        reports.stream()
                                .filter(report -> report.brokerId() == id)
                                .findAny()
                                .map(report -> broker(
                                        broker, report, promised.getOrDefault(id, 0L), assigned.getOrDefault(id, 0)))
                                .orElseGet(() -> new Broker(id, broker.rack(), Availability.SILENT, 0, 0, false))));
        return new ClusterLayout(metadata.clusterId(), brokers, partitions);
    }

    private static Map<TopicPartition, Map<Integer, BrokerReplicas.Replica>> copies(List<BrokerReplicas> reports) {
        Map<TopicPartition, Map<Integer, BrokerReplicas.Replica>> copies = new HashMap<>();
        reports.forEach(report -> report.replicas()
                .forEach(copy -> copies.computeIfAbsent(copy.partition(), name -> new TreeMap<>())
                        .put(report.brokerId(), copy)));
        return copies;
    }

    /** The moves of a reassignment that are neither done nor cancelled. */
    public static Stream<PartitionMove> unfinished(ReassignmentStatus status) {
        return status.moves().stream()
                .filter(move ->
                        move.step() != ReassignmentStatus.Step.DONE && move.step() != ReassignmentStatus.Step.CANCELLED)
                .map(ReassignmentStatus.Move::move);
    }

    private static Broker broker(Metadata.Broker broker, BrokerReplicas report, long promisedBytes, int assigned) {
        // New replicas go to the directories that have room.
        List<BrokerReplicas.Directory> withRoom =
                report.directories().stream().filter(each -> !each.low()).toList();
        List<BrokerReplicas.Directory> counted = withRoom.isEmpty() ? report.directories() : withRoom;
        long total =
                counted.stream().mapToLong(BrokerReplicas.Directory::totalBytes).sum();
        long usable = counted.stream()
                .mapToLong(BrokerReplicas.Directory::usableBytes)
                .sum();
        return new Broker(
                broker.id(),
                broker.rack(),
                broker.drained() ? Availability.DRAINED : Availability.READY,
                total,
                total - usable + promisedBytes,
                counted.stream().anyMatch(BrokerReplicas.Directory::low),
                broker.capacity().isKnown() ? broker.capacity().room(assigned) : Integer.MAX_VALUE);
    }

    /** The partition of a move, unless its topic was deleted since. */
    public Optional<Partition> partitionOf(PartitionMove move) {
        return Optional.ofNullable(partitions.get(move.partition()))
                .filter(found -> found.topicId().equals(move.topicId()));
    }

    /** The partitions that are assigned to a broker, live or not. */
    List<Partition> partitionsOn(int broker) {
        return partitions.values().stream()
                .filter(each -> each.state().replicas().contains(broker))
                .toList();
    }

    /** Whether the broker may get new replicas. */
    boolean isReady(int id) {
        Broker broker = brokers.get(id);
        return broker != null && broker.availability() == Availability.READY;
    }

    boolean isLive(int id) {
        return brokers.containsKey(id);
    }

    /** Empty for a broker that has none, or is down. */
    String rackOf(int id) {
        Broker broker = brokers.get(id);
        return broker == null ? "" : broker.rack();
    }

    /** In how many known racks these brokers are. */
    public int racksOf(Collection<Integer> ids) {
        Set<String> racks = new HashSet<>();
        ids.forEach(id -> racks.add(rackOf(id)));
        racks.remove("");
        return racks.size();
    }
}
