package io.tidemark.coordination.cluster;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The {@link RecoveryElection} of a partition that a restore has {@linkplain RestoreFence fenced} (I23). Neither its in-sync set nor
 * its assignment can be trusted, so every broker of the cluster is asked. The {@linkplain LogRank best log} leads, in an epoch above
 * every log and every broker's ceiling, and the next longest become the other replicas. Copies on other brokers stay where they are, as strays.
 *
 * <p>The round of a topic's last partition also asks for the partition after it. If a broker has that log, the partition was added
 * after the backup: it is created again, fenced, and gets a round of its own.
 */
final class RestoreElection {
    private RestoreElection() {}

    /** The partition that would follow, if this one is fenced and the last of its topic. */
    static Optional<TopicPartition> probe(ClusterDraft draft, PartitionState partition) {
        TopicPartition next = new TopicPartition(
                partition.partition().topic(), partition.partition().partition() + 1);
        return RestoreFence.isFenced(partition) && draft.partition(next) == null ? Optional.of(next) : Optional.empty();
    }

    /**
     * Ends a complete round.
     *
     * @return whether a partition was added
     */
    static boolean elect(ClusterDraft draft, PartitionState partition, RecoveryRound round) {
        Comparator<LogEnd> rank = LogRank.among(round.answers().values(), draft.rules());
        Comparator<Integer> longestFirst =
                Comparator.comparing(id -> round.answers().getOrDefault(id, LogEnd.EMPTY), rank.reversed());
        // The sort is stable, so assigned replicas win ties, in their order.
        List<Integer> ranked = Stream.concat(partition.replicas().stream(), round.answers().keySet().stream())
                .distinct()
                .sorted(longestFirst)
                .toList();
        int winner = ranked.stream()
                .filter(id -> round.answers().containsKey(id))
                .findFirst()
                .orElseThrow();
        List<Integer> replicas = assign(partition, Stream.concat(Stream.of(winner), ranked.stream()));
        if (!replicas.equals(partition.replicas())) {
            cancelMove(draft, partition.partition());
        }
        int used = round.answers().values().stream()
                .mapToInt(log -> Math.max(LogRank.highestEpoch(log), log.epochCeiling()))
                .reduce(-1, Math::max);
        PartitionState above = used > partition.leaderEpoch() ? RestoreFence.raised(partition, used) : partition;
        PartitionState placed = RestoreFence.fenced(above, partition.partition(), replicas);
        Optional<TopicPartition> added =
                probe(draft, partition).filter(next -> !round.holdNext().isEmpty());
        added.ifPresent(next -> add(
                draft,
                RestoreFence.fenced(
                        above, next, assign(placed, Stream.concat(round.holdNext().stream(), replicas.stream())))));
        draft.put(draft.changes().leaderAfterLoss(placed, draft.view().entry(winner)));
        draft.notice(
                round.kind(),
                partition.partition() + ": after the restore, broker " + winner + " leads replicas " + replicas
                        + " with the longest log of " + round.answers());
        return added.isPresent();
    }

    /**
     * A move that was ordered while the partition was fenced has not begun, and its origin is outdated now. The rest of its
     * reassignment goes on: it may have begun on partitions that were elected earlier, and nothing else would end those moves.
     */
    private static void cancelMove(ClusterDraft draft, TopicPartition partition) {
        for (Reassignment each : List.copyOf(draft.reassignments.now().values())) {
            Reassignment rest = each.cancelled(move -> move.partition().equals(partition));
            if (!rest.equals(each)) {
                draft.putReassignment(rest);
                draft.notice(
                        Notice.Kind.REASSIGNMENT_ENDED,
                        "reassignment " + each.id() + " does not move " + partition
                                + ", because the election after the restore has changed its replicas");
            }
        }
    }

    /** As many of the first candidates as the partition has replicas; those that are assigned already keep their order. */
    private static List<Integer> assign(PartitionState partition, Stream<Integer> candidates) {
        List<Integer> chosen =
                candidates.distinct().limit(partition.replicas().size()).toList();
        return Stream.concat(partition.replicas().stream().filter(chosen::contains), chosen.stream())
                .distinct()
                .toList();
    }

    /** The state is modelled on the partition in front of it, whose log start would delete this one's records. */
    private static void add(ClusterDraft draft, PartitionState modelled) {
        Topic topic =
                Objects.requireNonNull(draft.topics().get(modelled.partition().topic()));
        PartitionState partition = modelled.withTier(TierChange.ofNewPartition(draft, topic, modelled.leaderEpoch()))
                .withMirror(MirrorSteps.ofRecoveredPartition(modelled.mirror()));
        SortedMap<Integer, VersionedState> added = new TreeMap<>();
        added.put(partition.partition().partition(), new VersionedState(partition, 0));
        draft.addPartitions(topic, added);
    }
}
