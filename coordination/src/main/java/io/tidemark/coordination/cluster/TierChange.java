package io.tidemark.coordination.cluster;

import io.tidemark.core.config.TieringKeys;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import io.tidemark.model.tier.TierReport;
import java.util.List;
import java.util.Objects;

/**
 * Keeps the tier states of a topic's partitions in line with its overrides. The overrides are written first, then a purge, then the
 * partitions in order; a new controller finishes what it finds undone.
 *
 * <pre>
 *   enabled, no partition tiered     a new generation
 *   enabled, some lag behind         they get the highest generation among the partitions
 *   disabled, some partition tiered  a purge, and generation 0
 * </pre>
 *
 * <p>An untiered partition stores no generation. So disabling raises its epochs to the generation that ends, and a new generation is
 * above all of the topic's epochs: it rises whatever the clock says.
 */
final class TierChange {
    private TierChange() {}

    /** Writes nothing for a topic that is in line. */
    static void follow(ClusterDraft draft, String name) {
        Topic topic = Objects.requireNonNull(draft.topics().get(name));
        if (TieringKeys.isEnabled(topic.configs())) {
            enable(draft, topic);
        } else if (TieringKeys.asksForPurge(topic.configs())) {
            disable(draft, topic);
        }
    }

    private static void enable(ClusterDraft draft, Topic topic) {
        TierState latest = latest(topic);
        int generation = latest.isTiered() ? latest.generation() : nextGeneration(draft, highestEpoch(topic));
        draft.forEachPartition(new Scope(topic.name()), partition -> {
            if (partition.tier().generation() < generation) {
                // With a loss epoch, the unfinished change may be a restore from the bucket.
                draft.put(
                        latest.lossEpoch() >= 0
                                ? attached(draft, partition, generation, generation)
                                : RestoreFence.raised(partition, 0).withTier(withoutLoss(generation)));
            }
        });
    }

    private static void disable(ClusterDraft draft, Topic topic) {
        TierPurges.record(draft, topic);
        draft.forEachPartition(new Scope(topic.name()), partition -> {
            if (partition.tier().isTiered()) {
                draft.put(RestoreFence.raised(partition, partition.tier().generation())
                        .withTier(TierState.NONE));
            }
        });
    }

    /**
     * The partition in that generation, with a tier that may be ahead of its logs (R4). One member stays in sync, since it may have to
     * continue from the tier's end. A partition that is fenced gets its member from its {@link RestoreElection}.
     */
    static PartitionState attached(ClusterDraft draft, PartitionState partition, int generation, int epochFloor) {
        PartitionState alone = partition;
        if (!RestoreFence.isFenced(partition)) {
            Member member = partition.isr().stream()
                    .filter(each -> each.brokerId() == partition.leader())
                    .findFirst()
                    .orElse(partition.isr().getFirst());
            alone = draft.changes().members(partition, List.of(member));
        }
        return afterLoss(RestoreFence.raised(alone, epochFloor).withTier(continuing(partition.tier(), generation, -1)));
    }

    /** Marks a state whose leader epoch is new as one that may have lost records, if it is tiered. */
    static PartitionState afterLoss(PartitionState elected) {
        return elected.tier().isTiered()
                ? elected.withTier(continuing(elected.tier(), elected.tier().generation(), elected.leaderEpoch()))
                : elected;
    }

    /** Of a partition that the topic gets, in that leader epoch; a topic without partitions is new. */
    static TierState ofNewPartition(ClusterDraft draft, Topic topic, int leaderEpoch) {
        VersionedState first = topic.partitions().get(0);
        if (first != null) {
            return withoutLoss(first.state().tier().generation());
        }
        return TieringKeys.isEnabled(topic.configs())
                ? withoutLoss(nextGeneration(draft, leaderEpoch))
                : TierState.NONE;
    }

    /** Above {@code highest}; the clock's floor covers generations that ZooKeeper has forgotten. */
    static int nextGeneration(ClusterDraft draft, int highest) {
        return Math.max(highest + 1, ClockFloors.epoch(draft.wallMs()));
    }

    /** The tier state of the first partition that has the topic's highest generation. */
    static TierState latest(Topic topic) {
        TierState latest = TierState.NONE;
        for (VersionedState each : topic.partitions().values()) {
            if (each.state().tier().generation() > latest.generation()) {
                latest = each.state().tier();
            }
        }
        return latest;
    }

    /** The highest leader epoch of the topic's partitions; -1 if it has none. */
    static int highestEpoch(Topic topic) {
        return topic.partitions().values().stream()
                .mapToInt(each -> each.state().leaderEpoch())
                .max()
                .orElse(-1);
    }

    /** Records what a leader has reported, unless it was deposed meanwhile. */
    static void onReport(ClusterDraft draft, TierReport report) {
        PartitionState partition = draft.partition(report.partition());
        if (partition == null
                || !partition.tier().isTiered()
                || !partition.topicId().equals(report.topicId())
                || partition.leaderEpoch() != report.leaderEpoch()) {
            return;
        }
        TierState next = partition.tier().withReported(report.startOffset(), report.hasHadParts());
        if (!next.equals(partition.tier())) {
            draft.put(partition.withTier(next));
        }
    }

    /** Whether one leader epoch may have both, in this order. */
    static boolean fitOneEpoch(TierState old, TierState next) {
        return old.withReported(next.startOffset(), next.hasHadParts()).equals(next);
    }

    /** Of the same objects, so what was reported about them stays true. */
    private static TierState continuing(TierState old, int generation, int lossEpoch) {
        return new TierState(generation, lossEpoch, old.startOffset(), old.hasHadParts());
    }

    private static TierState withoutLoss(int generation) {
        return new TierState(generation, TierState.NONE.lossEpoch());
    }
}
