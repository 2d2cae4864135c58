package io.tidemark.sim.txn;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.check.Lineage;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.TxnClientPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All transactions of a run. Markers in the logs, the producers' reports and fetched offsets each show a transaction's outcome, and all
 * must agree (T2, T3, T7). Only a producer that is not fenced commits, and only by asking (T5).
 */
final class Ledger {
    private final SimWorld world;
    private final RunChecks cluster;
    private final SortedMap<String, Lineage> offsetsByGroup = new TreeMap<>();
    private final CoordinatorLog coordinators;
    private final SortedMap<TxnCoverage, Long> counts = new TreeMap<>();
    private final List<Session> sessions = new ArrayList<>();
    private final SortedMap<String, Transaction> transactions = new TreeMap<>();

    /** By group, the committed transactions that processed its input, by their first input offset. */
    private final SortedMap<String, NavigableMap<Long, Transaction>> processed = new TreeMap<>();

    Ledger(SimWorld world, RunChecks cluster, List<TopicPartition> coordinatorPartitions) {
        this.world = world;
        this.cluster = cluster;
        this.coordinators = new CoordinatorLog(cluster, coordinatorPartitions);
    }

    /** Notes which sessions and transactions a loss in the coordinators' topics reaches. Those that begin later are judged in full. */
    void afterEvent() {
        coordinators.follow(id -> {
            cluster.excuses().use(Excuse.LOST_TXN_STATE);
            sessionsOf(id).forEach(session -> session.lostState = true);
            processed.remove(id);
        });
        offsetsByGroup.forEach((group, log) -> log.follow(loss -> onLostOffsets(group, loss), batch -> {}));
    }

    private void onLostOffsets(String group, Lineage.Loss loss) {
        boolean isReached = loss.lost().stream()
                .flatMap(batch -> batch.records().stream())
                .flatMap(mark -> Stream.ofNullable(
                        RecordCodec.decode(LogContents.bytes(Objects.requireNonNull(mark.key())), null)))
                .map(GroupRecord::key)
                .filter(key ->
                        key.kind() == RecordKey.Kind.PENDING_OFFSET || key.kind() == RecordKey.Kind.ENDED_TRANSACTION)
                .anyMatch(key -> coordinators.idOf(key.producerId()).equals(group));
        if (cluster.excuses().useIf(Excuse.LOST_TXN_OFFSETS, isReached)) {
            transactions.values().stream()
                    .filter(each -> each.session.id().equals(group))
                    .forEach(each -> each.lostOffsets = true);
            processed.remove(group);
        }
    }

    /** The topic has lost a batch or a marker of the producer. */
    void onLostBatch(TxnTopic topic, ProducerIdAndEpoch producer) {
        cluster.excuses().use(Excuse.LOST_TXN_RECORDS);
        sessionsOf(coordinators.idOf(producer.id())).forEach(session -> session.lostBatches.add(topic));
    }

    private Stream<Session> sessionsOf(String id) {
        return sessions.stream().filter(session -> session.id().equals(id));
    }

    boolean hasLostState() {
        return sessions.stream().anyMatch(session -> session.lostState);
    }

    Session open(TxnClientPlan.Writer plan) {
        if (plan.commitsOffsets()) {
            offsetsByGroup.computeIfAbsent(
                    plan.transactionalId(), group -> new Lineage(cluster, SimCluster.offsetsOf(group)));
        }
        Session session = new Session(
                plan,
                sessions.stream()
                        .filter(other -> other.plan.equals(plan) && other.isInitialized)
                        .toList());
        sessions.add(session);
        return session;
    }

    void initialized(Session session) {
        session.isInitialized = true;
        session.predecessors.forEach(predecessor -> predecessor.isFenced = true);
    }

    Transaction begin(Session session) {
        Transaction transaction = new Transaction(
                session.id() + "." + transactions.size(), session, world.clock().monotonicNs());
        transactions.put(transaction.name, transaction);
        return transaction;
    }

    Transaction named(String name) {
        return Objects.requireNonNull(transactions.get(name), name);
    }

    /** A record of the transaction is committed in the partition, and no marker follows it yet. One must be due (T6). */
    void checkOpen(Transaction transaction, ProducerIdAndEpoch producer, TopicPartition partition) {
        if (!coordinators.hasOpen(transaction.session.id(), producer, partition)) {
            throw TxnRule.T6.violation(transaction + " is open in " + partition + ", but not at its coordinator");
        }
    }

    List<Transaction> committed() {
        return transactions.values().stream().filter(Transaction::isCommitted).toList();
    }

    void ending(Transaction transaction, boolean commit) {
        transaction.isEndRequested = true;
        if (commit) {
            transaction.isCommitRequested = true;
            transaction.isTooLate = transaction.session.isFenced;
            count(TxnCoverage.FENCES, transaction.isTooLate ? 1 : 0);
        }
    }

    void ended(Transaction transaction, boolean commit, TxnProducer.Outcome outcome) {
        if (outcome == TxnProducer.Outcome.DONE) {
            observe(transaction, new Transaction.Evidence(commit, TxnRule.T3, "its producer"));
        } else if (commit && outcome == TxnProducer.Outcome.FAILED) {
            transaction.isRefused = true;
            checkRefusal(transaction);
        } else if (commit) {
            count(TxnCoverage.UNKNOWN_OUTCOMES, 1);
        }
    }

    void observe(Transaction transaction, Transaction.Evidence now) {
        Transaction.Evidence first = transaction.evidence;
        if (transaction.session.lostState) {
            return;
        }
        if (first == null) {
            transaction.evidence = now;
            if (now.isCommit()) {
                onCommit(transaction, now);
            } else {
                onAbort(transaction);
            }
        } else if (first.isCommit() != now.isCommit()) {
            Transaction.Evidence commit = now.isCommit() ? now : first;
            Transaction.Evidence abort = now.isCommit() ? first : now;
            // Two logs that disagree break T2. Otherwise the report or the offset is what is wrong.
            throw (now.rule() == TxnRule.T2 ? first : now)
                    .rule()
                    .violation(transaction + " is committed according to " + commit.text()
                            + ", and aborted according to " + abort.text());
        }
    }

    private void onCommit(Transaction transaction, Transaction.Evidence evidence) {
        String what = transaction + " is committed according to " + evidence.text();
        if (!transaction.isCommitRequested) {
            throw (evidence.rule() == TxnRule.T7 ? TxnRule.T7 : TxnRule.T5)
                    .violation(what + ", but its producer has not asked for that");
        }
        if (transaction.isTooLate) {
            throw TxnRule.T5.violation(what + ", but its producer was fenced before it asked");
        }
        checkRefusal(transaction);
        count(
                switch (transaction.session.plan.protocol()) {
                    case V1 -> TxnCoverage.V1_COMMITS;
                    case V2 -> TxnCoverage.V2_COMMITS;
                    case NATIVE -> TxnCoverage.NATIVE_COMMITS;
                },
                1);
        if (transaction.inputTo > transaction.inputFrom && transaction.isOffsetJudged()) {
            count(TxnCoverage.OFFSET_COMMITS, 1);
            Transaction twin = processed(transaction.session.id()).put(transaction.inputFrom, transaction);
            if (twin != null) {
                throw TxnRule.T7.violation(
                        twin + " and " + transaction + " have both processed the input at " + twin.inputFrom);
            }
        }
    }

    private void onAbort(Transaction transaction) {
        count(TxnCoverage.ABORTS, 1);
        Session session = transaction.session;
        boolean isOld = world.clock().monotonicNs() - transaction.beganNs
                >= Duration.ofMillis(session.plan.timeoutMs()).toNanos();
        if (isOld
                && !transaction.isEndRequested
                && sessions.stream().noneMatch(other -> other.predecessors.contains(session))) {
            count(TxnCoverage.TIMEOUTS, 1);
        }
    }

    private void checkRefusal(Transaction transaction) {
        if (transaction.isRefused
                && transaction.isCommitted()
                && !transaction.isRepeated
                && !transaction.session.lostState) {
            throw TxnRule.T3.violation(transaction + " is committed, but its producer reported that the commit failed");
        }
    }

    /** Of the group's transactions that are known to have committed, the one with the last input. */
    @Nullable
    Transaction lastProcessed(String group) {
        Map.Entry<Long, Transaction> last = processed(group).lastEntry();
        return last == null ? null : last.getValue();
    }

    /** A fetch gives the group's offset, if it has one. It may not be below that of the {@code earlier} transaction. */
    void fetched(String group, GroupRecord.@Nullable Offset offset, @Nullable Transaction earlier) {
        long least = earlier != null && earlier.isOffsetJudged() ? earlier.inputTo : 0;
        if ((offset == null ? 0 : offset.offset()) < least) {
            throw TxnRule.T7.violation(
                    "the stable offset of " + group + " is " + offset + " after " + least + " was committed");
        }
        if (offset != null) {
            Transaction transaction = named(offset.metadata());
            if (offset.offset() != transaction.inputTo) {
                throw TxnRule.T7.violation(transaction + " sent the offset " + transaction.inputTo + ", not " + offset);
            }
            observe(transaction, new Transaction.Evidence(true, TxnRule.T7, "the offset of its group"));
        }
    }

    private NavigableMap<Long, Transaction> processed(String group) {
        return processed.computeIfAbsent(group, unseen -> new TreeMap<>());
    }

    void count(TxnCoverage what, long times) {
        if (times > 0) {
            counts.merge(what, times, Long::sum);
        }
    }

    SortedMap<TxnCoverage, Long> counts() {
        return new TreeMap<>(counts);
    }
}
