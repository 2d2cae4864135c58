package io.tidemark.sim.run;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.client.Racks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What followers give to consumers: only records that are committed (F1), and nothing that would move a valid position (F2). The readers' own
 * checks judge the rest: aborted records, and what they skip or repeat.
 */
final class FollowerReadCheck implements Racks.Observer {
    static final String COMMITTED = "FollowerServesCommitted";
    static final String POSITION = "PositionKept";
    static final String SOUND_REPLICA = "ReaderFindsSoundReplica";

    private final SimCluster cluster;
    private final SortedMap<TopicPartition, Committed> committed = new TreeMap<>();
    private final List<Given> unchecked = new ArrayList<>();
    private final List<TopicPartition> fetched = new ArrayList<>();
    private final Consumer<TopicPartition> onFetched;
    private long records;

    private record Given(SimHost broker, TopicPartition partition, Harm harm, List<RecordMark> records) {}

    private enum Harm {
        NONE,
        LOSES_POSITION,
        FAILS
    }

    private static final class Committed {
        /** Only looked up, never walked. */
        private final Set<RecordMark> records = new HashSet<>();

        private int batches;
        private long endOffset;
    }

    /** @param onFetched given each partition that a consumer has fetched, after that event */
    FollowerReadCheck(SimCluster cluster, Consumer<TopicPartition> onFetched) {
        this.onFetched = onFetched;
        this.cluster = cluster;
    }

    /** How many records followers have given. */
    long records() {
        return records;
    }

    @Override
    public void giving(SimHost broker, ConsumerFetch.Entry entry, ConsumerFetch.Result result) {
        fetched.add(result.partition());
        boolean isFollower = cluster.partitionOf(broker.id(), result.partition())
                .filter(replica -> replica.view().role() == PartitionView.Role.FOLLOWER)
                .isPresent();
        if (result.error() == ErrorCode.CORRUPT_MESSAGE && hasSuccessor(broker, entry)) {
            unchecked.add(new Given(broker, result.partition(), Harm.FAILS, List.of()));
        } else if (isFollower) {
            List<RecordMark> given = new ArrayList<>();
            RecordBatches.of(result.batches().duplicate())
                    .forEach(batch -> given.addAll(LogContents.mark(batch).records()));
            boolean movesPosition = result.error() == ErrorCode.OFFSET_OUT_OF_RANGE || result.diverging() != null;
            unchecked.add(new Given(
                    broker,
                    result.partition(),
                    movesPosition && isValid(entry) ? Harm.LOSES_POSITION : Harm.NONE,
                    given));
        }
    }

    /** Whether the broker has the offset in its own log, and another replica is in sync. */
    private boolean hasSuccessor(SimHost broker, ConsumerFetch.Entry entry) {
        return cluster.partitionOf(broker.id(), entry.partition())
                .filter(replica -> replica.log().startOffset() <= entry.fetchOffset())
                .flatMap(replica -> replica.state())
                .filter(state -> state.isr().size() > 1)
                .isPresent();
    }

    /** Whether the leader would serve that offset. */
    private boolean isValid(ConsumerFetch.Entry entry) {
        return cluster.leader(entry.partition())
                .flatMap(leader -> cluster.partitionOf(leader, entry.partition()))
                .filter(leader -> leader.tier().logStartOffset() <= entry.fetchOffset()
                        && entry.fetchOffset() <= leader.view().highWatermark())
                .isPresent();
    }

    /** Runs after the cluster's checks, which have then seen what this event committed, unless its process ended in it. */
    void afterEvent() {
        for (Given given : unchecked) {
            if (given.broker.process() != null) {
                check(given);
            }
        }
        unchecked.clear();
        fetched.forEach(onFetched);
        fetched.clear();
    }

    private void check(Given given) {
        String who = "follower " + given.broker.id() + " of " + given.partition;
        if (given.harm == Harm.FAILS) {
            throw new Violation(
                    SOUND_REPLICA,
                    "F2: broker " + given.broker.id() + " fails a consumer of " + given.partition
                            + " although another replica is in sync");
        }
        if (given.harm == Harm.LOSES_POSITION) {
            throw new Violation(POSITION, "F2: " + who + " rejects a position that the leader would serve");
        }
        records += given.records.size();
        Committed known = committed.computeIfAbsent(given.partition, unseen -> new Committed());
        for (BatchMark batch : cluster.checks().durability().committed(given.partition, known.batches)) {
            known.batches++;
            known.endOffset = Math.max(known.endOffset, batch.lastOffset() + 1);
            known.records.addAll(batch.records());
        }
        for (RecordMark record : given.records) {
            // A mirror's leader may have copied the batch again, after the source compacted it.
            boolean isEarlierCopy = record.offset() < known.endOffset
                    && cluster.checks().durability().isCompactedElsewhere(given.partition, record);
            if (!known.records.contains(record)
                    && !isEarlierCopy
                    && !cluster.checks().durability().wasCommittedInVain(given.partition, record)) {
                throw new Violation(COMMITTED, "F1: " + who + " gives " + record + ", which is not committed");
            }
        }
    }
}
