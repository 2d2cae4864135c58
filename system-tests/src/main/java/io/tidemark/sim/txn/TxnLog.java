package io.tidemark.sim.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.check.AbortedList;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Lineage;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.txn.TxnRecords.Entry;
import io.tidemark.sim.txn.TxnRecords.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The oracle for one topic: all batches that its replicas ever committed. After a loss it goes on from what is left. The loss excuses only
 * the outcomes of the sessions that it reached, and reads of the log as it was before.
 */
final class TxnLog {
    private final TxnTopic topic;
    private final TopicPartition partition;
    private final RunChecks cluster;
    private final Ledger ledger;
    private final Supplier<OptionalLong> tierStart;
    private final Lineage lineage;

    /** The histories that losses have ended. */
    private final List<TxnRecords> former = new ArrayList<>();

    private TxnRecords records;

    /** @param tierStart the log start offset that its tier has; empty if it is not tiered */
    TxnLog(TxnTopic topic, RunChecks cluster, Ledger ledger, Supplier<OptionalLong> tierStart) {
        this.tierStart = tierStart;
        this.topic = topic;
        this.partition = topic.partition();
        this.cluster = cluster;
        this.ledger = ledger;
        this.lineage = new Lineage(cluster, partition);
        this.records = new TxnRecords(topic, this::excusesForgetting);
    }

    long startOffset() {
        return records.startOffset;
    }

    long endOffset() {
        return records.endOffset;
    }

    void afterEvent() {
        if (lineage.follow(this::onLoss, this::apply)) {
            records.open.values().stream()
                    .filter(entry -> isJudged(transactionOf(entry)))
                    .forEach(entry -> ledger.checkOpen(transactionOf(entry), entry.producer, partition));
        }
        OptionalLong ofTier = tierStart.get();
        for (ReplicaMirror mirror : cluster.mirrors().of(partition)) {
            records.startOffset = Math.max(records.startOffset, ofTier.orElse(mirror.startOffset()));
        }
        if (!records.open.isEmpty()) {
            cluster.mirrors().of(partition).forEach(this::checkStableOffset);
        }
    }

    /** All replicas are at rest at that offset. This shows a loss after which nothing was written. */
    void restsAt(long logEnd) {
        lineage.continueAt(logEnd, this::onLoss);
    }

    /** A replica that has started after the deletion of a producer's batches cannot tell that its marker is an old one. */
    private boolean excusesForgetting(long lastOffset) {
        boolean isDeleted = Stream.concat(former.stream(), Stream.of(records))
                .anyMatch(history -> lastOffset < history.startOffset);
        return cluster.excuses().useIf(Excuse.TRIMMED_PRODUCERS, isDeleted);
    }

    private void onLoss(Lineage.Loss loss) {
        loss.lost()
                .forEach(batch -> ledger.onLostBatch(
                        topic, Objects.requireNonNull(batch.transaction()).producer()));
        former.add(records);
        records = new TxnRecords(topic, this::excusesForgetting);
        loss.kept().forEach(records::apply);
    }

    private void apply(BatchMark batch) {
        String marker = "the marker at " + batch.baseOffset() + " of " + partition;
        for (Entry entry : records.apply(batch)) {
            if (isJudged(transactionOf(entry))) {
                ledger.observe(
                        transactionOf(entry),
                        new Transaction.Evidence(entry.status == Status.COMMITTED, TxnRule.T2, marker));
            }
        }
    }

    private boolean isJudged(Transaction transaction) {
        return !transaction.session.lostState && !transaction.session.lostBatches.contains(topic);
    }

    /** Whether a loss explains that the producer has a transaction open which no coordinator will end. */
    boolean mayHang(ProducerIdAndEpoch producer) {
        return records.open.values().stream()
                .anyMatch(entry -> entry.producer.id() == producer.id() && !isJudged(transactionOf(entry)));
    }

    private Transaction transactionOf(Entry entry) {
        return ledger.named(Transaction.nameOf(entry.value()));
    }

    private void checkStableOffset(ReplicaMirror mirror) {
        PartitionView view = mirror.view();
        for (Entry entry : records.open.tailMap(mirror.startOffset()).values()) {
            if (view != null && view.lastStableOffset() > entry.record.offset() && mustKnow(mirror, entry)) {
                throw TxnRule.T1.violation("broker " + mirror.brokerId() + " has the last stable offset "
                        + view.lastStableOffset() + " in " + partition + ", above " + entry);
            }
        }
    }

    /** After a loss, a replica may still have the former log, or have cleaned a record by a marker that is now lost. */
    private boolean mustKnow(ReplicaMirror mirror, Entry open) {
        long offset = open.record.offset();
        BatchMark stored = mirror.at(offset);
        return former.isEmpty()
                || (stored != null
                        && stored.isSame(open.batch)
                        && former.stream().noneMatch(old -> old.has(open.record) && !old.open.containsKey(offset)));
    }

    /**
     * A READ_COMMITTED reader got these records, and moved from one position to the other.
     *
     * @return how many aborted records it skipped
     */
    int checkRead(String reader, long from, long to, List<RecordMark> read) {
        return checkRead(reader, from, to, read, true);
    }

    /** @param mayBeOld whether the read may be of the log as it was before a loss */
    private int checkRead(String reader, long from, long to, List<RecordMark> read, boolean mayBeOld) {
        long next = from;
        for (RecordMark record : read) {
            Entry entry = records.all.get(record.offset());
            if (!records.hasCommitted(record) && former.stream().noneMatch(old -> old.hasCommitted(record))) {
                throw TxnRule.T1.violation(reader + " reads " + record + " of " + partition + ", where the log has "
                        + (entry == null ? "no record" : entry));
            }
            if (record.offset() < next || record.offset() >= to) {
                throw TxnRule.T4.violation(reader + " reads " + entry + " of " + partition + " between the positions "
                        + next + " and " + to);
            }
            next = record.offset() + 1;
        }
        int aborted = 0;
        for (Entry entry : records.all.subMap(from, Math.max(from, to)).values()) {
            long offset = entry.record.offset();
            if (entry.status == Status.ABORTED) {
                aborted++;
            } else if (!records.mayPass(offset, read)
                    && former.stream()
                            .noneMatch(old -> (mayBeOld || old.has(entry.record)) && old.mayPass(offset, read))) {
                throw TxnRule.T2.violation(reader + " skips " + entry + " of " + partition);
            }
        }
        return aborted;
    }

    /** For the end of a run: reads the replica's disk with its own index of aborts, as if it were elected now. */
    void checkReplica(int brokerId, Partition replica) {
        long from = replica.log().startOffset();
        long to = replica.view().lastStableOffset();
        List<BatchMark> stored = LogContents.read(replica.log(), from).stream()
                .filter(batch -> batch.lastOffset() < to)
                .toList();
        checkRead(
                "a consumer at broker " + brokerId,
                from,
                to,
                AbortedList.visible(stored, replica.log().transactions().aborted(from, to), from),
                false);
        if (replica.view().role() == PartitionView.Role.LEADER) {
            long left = stored.stream()
                    .map(BatchMark::transaction)
                    .filter(mark -> mark != null && mark.marker() != null)
                    .count();
            ledger.count(TxnCoverage.CLEANED_MARKERS, topic == TxnTopic.COMPACTED ? records.markers - left : 0);
            ledger.count(
                    TxnCoverage.EXPIRED_RECORDS,
                    records.all.headMap(Math.min(from, records.startOffset)).size());
        }
    }

    /** For the end of a run: the log has this record of a committed transaction. */
    void checkHolds(Transaction transaction, Transaction.Write write) {
        Entry entry = records.byValue.get(write.value());
        if (isJudged(transaction) && (entry == null || entry.status != Status.COMMITTED)) {
            throw TxnRule.T2.violation(write.value() + " belongs to a committed transaction, but " + partition + " has "
                    + (entry == null ? "no such record" : entry));
        }
    }
}
