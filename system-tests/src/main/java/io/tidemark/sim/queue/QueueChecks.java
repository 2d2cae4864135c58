package io.tidemark.sim.queue;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.ShareRecords;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Lineage;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.groups.OffsetsLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Passes what the cluster commits to the checks of each partition. It reads no leader's state of the queue. */
final class QueueChecks {
    private final SimQueue queue;
    private final DeadLetters letters;
    private final Lineage shard;
    private final SortedMap<TopicId, String> names = new TreeMap<>();
    private final SortedMap<TopicPartition, ProgressChecks> partitions = new TreeMap<>();

    /** The topics of which the queue has stored a state. */
    private final SortedSet<String> known = new TreeSet<>();

    private final List<Exchange> open = new ArrayList<>();
    private final List<Runnable> due = new ArrayList<>();
    private List<TopicPartition> partitionsInCluster = List.of();

    QueueChecks(SimQueue queue, DeadLetters letters) {
        this.queue = queue;
        this.letters = letters;
        this.shard = new Lineage(queue.cluster.checks(), SimQueue.SHARD);
    }

    void afterEvent() {
        // Their number would not do: one event can delete a topic and add a partition.
        List<TopicPartition> all = List.copyOf(queue.cluster.checks().partitions());
        if (!all.equals(partitionsInCluster)) {
            partitionsInCluster = all;
            queue.partitions().forEach(this::discover);
        }
        partitions.values().forEach(each -> each.log.follow());
        shard.follow(this::onLoss, this::onCommitted);
        due.forEach(Runnable::run);
        due.clear();
        queue.eventBegan = queue.tick();
    }

    private void discover(TopicPartition partition) {
        if (partitions.containsKey(partition)) {
            return;
        }
        boolean isAdded = known.contains(partition.topic());
        if (isAdded) {
            queue.count(QueueCoverage.ADDED_PARTITIONS);
        }
        names.put(queue.idOf(partition).topic(), partition.topic());
        partitions.put(partition, new ProgressChecks(queue, partition, letters, isAdded));
    }

    private void onLoss(Lineage.Loss loss) {
        SortedMap<PartitionId, ShareRecords.Progress> kept = new TreeMap<>();
        loss.kept().stream()
                .flatMap(QueueChecks::states)
                .forEach(record ->
                        kept.compute(record.key().partitionId(), (id, old) -> (ShareRecords.Progress) record.value()));
        loss.lost().stream()
                .flatMap(QueueChecks::states)
                .map(record -> record.key().partitionId())
                .distinct()
                .forEach(id -> {
                    queue.cluster.checks().excuses().use(Excuse.LOST_QUEUE_STATE);
                    TopicPartition partition = nameOf(id);
                    queue.note(() -> partition + " has lost a state");
                    of(partition).onLoss(kept.get(id));
                    // Only the states of its other partitions tell the coordinator that one was added.
                    known.remove(partition.topic());
                    partitions.values().stream()
                            .filter(other -> other.log.partition.topic().equals(partition.topic()) && other.isUnset())
                            .forEach(other -> other.onLoss(null));
                });
    }

    private void onCommitted(BatchMark batch) {
        states(batch).forEach(record -> {
            PartitionId id = record.key().partitionId();
            TopicPartition partition = nameOf(id);
            if (record.value() instanceof ShareRecords.Progress progress) {
                known.add(partition.topic());
                of(partition).onCommitted(progress);
            } else if (!queue.isHealed
                    || queue.partitions().stream().map(queue::idOf).anyMatch(id::equals)) {
                // Only the last steps of a run delete a topic.
                throw QueueRule.W4.violation("the state of " + partition + " is deleted");
            }
        });
    }

    private static Stream<GroupRecord> states(BatchMark batch) {
        return OffsetsLog.decode(batch).stream().filter(record -> record.key().kind() == RecordKey.Kind.SHARE_STATE);
    }

    TopicPartition nameOf(PartitionId id) {
        return new TopicPartition(Objects.requireNonNull(names.get(id.topic())), id.partition());
    }

    ProgressChecks of(TopicPartition partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    /** Runs the check after this event, when all that it has committed is known, and where no broker can catch a violation. */
    void later(Runnable check) {
        due.add(check);
    }

    void onArrived(Exchange exchange) {
        open.removeIf(each -> !each.isOpen());
        open.add(exchange);
    }

    /** The requests that a living broker has not responded to. */
    List<Exchange> unanswered() {
        return open.stream()
                .filter(each -> each.isOpen() && each.server.isAlive())
                .toList();
    }

    /** An application gets a record. Its client must neither invent nor repeat a delivery. */
    OffsetHistory.Delivery onSeen(String member, TopicPartition partition, RecordMark record, int count) {
        OffsetHistory history = of(partition).deliveries.at(record.offset());
        OffsetHistory.Delivery sent = history.deliveries.stream()
                .filter(each -> !each.isSeen
                        && each.count == count
                        && each.record.equals(record)
                        && each.exchange.member().equals(member))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> QueueRule.W2.violation(member + " gets delivery " + count + " of " + record + " in "
                        + partition + " after " + history));
        sent.isSeen = true;
        return sent;
    }

    /** A client tells its application that an acknowledgement is stored. */
    void onConfirmed(String member, TopicPartition partition, Acknowledgement said) {
        OffsetHistory history = of(partition).deliveries.at(said.first());
        if (history.acksSince(0, said.type())
                .noneMatch(ack -> ack.isConfirmed && ack.exchange.member().equals(member))) {
            throw QueueRule.W1.violation(
                    "only its client confirms " + said + " of " + member + " in " + partition + ": " + history);
        }
    }
}
