package io.tidemark.sim.mirror;

import io.tidemark.mirror.cutover.EndsQuery;
import io.tidemark.mirror.cutover.LocalQuery;
import io.tidemark.mirror.cutover.Reversal;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.SourceEnds;
import io.tidemark.runtime.EventLoop;
import io.tidemark.sim.ProcessThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds where a cluster's topic is truncated to become a mirror of the one that has taken over, with the shipped deciders. */
final class WayBack {
    private static final int ID = 551;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ClusterSource old;
    private final ClusterSource taker;

    /** Both must be at rest. */
    WayBack(ClusterSource old, ClusterSource taker) {
        this.old = old;
        this.taker = taker;
    }

    /**
     * Empty if trims have removed what shows where the logs differ. Lets time pass.
     *
     * @param isCompacted then it is copied again from its start, as {@code mirror reverse} has it: records may have been
     *     compacted away for those that are truncated
     */
    Optional<MirrorChange.Reverse> plan(boolean isCompacted) {
        SourceEnds.Topic other = takeover();
        Reversal.refusal(other, old.topicId(), MirrorState.NONE, old.histories().size())
                .ifPresent(reason -> {
                    throw MirrorRule.M8.violation("the reverse is refused: " + reason);
                });
        int firstOwnEpoch = other.takeover().orElseThrow().firstOwnEpoch();
        SortedMap<TopicPartition, LogEnds.EpochEnd> copied = new TreeMap<>();
        for (Map.Entry<Integer, LogEnds> each : other.partitions().entrySet()) {
            TopicPartition partition = new TopicPartition(Source.TOPIC, each.getKey());
            if (!Reversal.isSwitchKnown(firstOwnEpoch, each.getValue(), ends(old, partition, LocalQuery.LAST_EPOCH))) {
                return Optional.empty();
            }
            copied.put(partition, each.getValue().epochEnd());
        }
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        Reversal.commonEnds(copied, epochsOf(old), epochsOf(taker))
                .forEach((partition, end) -> offsets.put(partition.partition(), isCompacted ? 0 : end));
        return Optional.of(new MirrorChange.Reverse(LinkOperator.LINK, Source.TOPIC, other.id(), offsets));
    }

    private SourceEnds.Topic takeover() {
        ProcessThreads threads = new ProcessThreads(old.cluster().world(), ID, "client/" + ID);
        EventLoop loop = threads.open("operator");
        SourceCluster brokers =
                new SourceCluster(taker.network().sourcesOf(threads), LinkOperator.LINK, "", loop, TIMEOUT);
        List<SourceEnds> found = new ArrayList<>();
        loop.execute(() -> SourceException.settle(
                EndsQuery.takeovers(brokers, List.of(Source.TOPIC)), loop, found::add, failure -> {
                    throw failure;
                }));
        old.cluster().await("the other cluster describes its takeover", () -> !found.isEmpty(), MirrorWorkload.STARTED);
        return found.getFirst().topic(Source.TOPIC);
    }

    private static Reversal.Epochs epochsOf(ClusterSource side) {
        return epochs -> {
            SortedMap<TopicPartition, LogEnds.EpochEnd> found = new TreeMap<>();
            epochs.forEach((partition, epoch) ->
                    found.put(partition, ends(side, partition, epoch).epochEnd()));
            return found;
        };
    }

    private static LogEnds ends(ClusterSource side, TopicPartition partition, int epoch) {
        return side.cluster()
                .currentLeader(partition)
                .flatMap(leader -> LocalQuery.ends(leader, epoch))
                .orElseThrow()
                .ends();
    }
}
