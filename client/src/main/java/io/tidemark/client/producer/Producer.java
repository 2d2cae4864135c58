package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.producer.BatchAccumulator.Appended;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to topics. Thread-safe: one producer for all threads of an application.
 *
 * <p>With idempotence (the default) the records of one partition are written in the order of their sends, also through retries
 * and a leader's death, and each at most once. Without it the order needs a limit of one batch in flight: else a batch that is
 * tried again may come behind later ones. Nothing is lost silently: every send is answered, also by {@link #close}.
 *
 * <p>A record that a leader refuses fails alone: the others of its batch are sent again without it, unless an earlier attempt
 * may have been written.
 *
 * <p>Added partitions and changed topic settings are noticed within a few seconds, and before a record is refused because of them.
 * If a topic is deleted and created again, the producer carries on in the new one; a record that may have been written to the
 * deleted topic fails with an unknown outcome.
 *
 * <p>With a transactional id, every send belongs to the one open transaction (docs/client.md). A call that the transaction's state does
 * not allow throws {@link IllegalStateException}, or the failure that led to that state.
 */
public final class Producer implements AutoCloseable {
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(5);

    private final ProducerConfig config;
    private final ClusterClient cluster;
    private final Sender sender;
    private final Runnable releaseRuntime;
    private final BatchAccumulator accumulator;
    private final RecordPlacer placer;
    private final ParkedRecords parked;
    private final @Nullable Transactions transactions;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Unanswered unanswered = new Unanswered();
    private final Runnable signal = this::onNoneLeft;
    private int flushesUnderWay;
    private boolean closed;

    /**
     * A producer on the given runtime.
     *
     * @param runtime its loop may be shared; then no callback, of any of those that share it, may block
     * @param releaseRuntime called once at the end of {@link #close}
     */
    public Producer(ProducerConfig config, ClientRuntime runtime, ClientTransport transport, Runnable releaseRuntime) {
        this.config = config;
        this.releaseRuntime = releaseRuntime;
        this.cluster = new ClusterClient(
                new ClusterClient.Settings(config.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                runtime,
                transport);
        this.accumulator = new BatchAccumulator(
                config.codec(), config.limits(), config.times().linger().toNanos(), this::topicMaxBytes);
        this.sender = new Sender(config, cluster, new LockedBuffer(accumulator, lock, changed));
        this.placer = new RecordPlacer(
                accumulator,
                new Partitioner(runtime.randomness()),
                cluster.clock(),
                config.limits().bufferBytes());
        this.parked = new ParkedRecords(cluster, accumulator, placer, lock, this::onResumed);
        this.transactions = config.transactional().isPresent()
                ? new Transactions(config, cluster, sender, lock, new TransactionHost())
                : null;
        runtime.loop().execute(() -> {
            sender.start();
            cluster.onRefresh(this::signalChange);
        });
    }

    /** Sends a record; the future fails with a {@link TidemarkException}. Blocks as {@link #send(ProducerRecord, SendCallback)}. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
        send(record, (partition, offset, failure) -> {
            if (failure == null) {
                future.complete(new RecordMetadata(partition, offset));
            } else {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    /**
     * Sends a record. Returns when it is copied into a batch; blocks for at most {@code maxBlock} while the topic is
     * unknown or the buffer full.
     *
     * @throws TidemarkException if the record was not taken: too large, no such topic, no room in time, closed. The
     *     callback is then not called
     */
    public void send(ProducerRecord record, SendCallback callback) {
        long deadlineNs =
                cluster.clock().monotonicNs() + config.times().maxBlock().toNanos();
        long transaction = transactions == null ? 0 : transactions.read(transactions.machine()::requireOpen);
        int partitions = partitionCount(record.topic(), deadlineNs);
        Delivery delivery = new Delivery(callback, signal, transactions);
        Appended appended;
        try {
            appended = append(record, partitions, delivery, transaction, deadlineNs);
        } catch (TidemarkException refusal) {
            if (cluster.loop().inLoop() || !mayBeOutdated(refusal, record.topic())) {
                throw refusal;
            }
            refreshTopic(record.topic());
            appended = append(record, partitionCount(record.topic(), deadlineNs), delivery, transaction, deadlineNs);
        }
        if (appended == Appended.WAKE_SENDER) {
            sender.wake();
        }
    }

    /**
     * Sends a record without ever blocking: for callers that must not, as a transport's threads. The buffers of a record whose
     * topic is not known yet are read later, and must not change until the callback. A topic that does not exist is told to
     * the callback as UNKNOWN_TOPIC_OR_PARTITION, well within a second, with partition 0 if the record names none. Records
     * keep their order in a partition also with those of {@link #send}.
     *
     * @return calls the record off: its callback is not called any more. The record is dropped if it is in no batch that was
     *     sent, and everybody else's in that batch were called off too; otherwise it is written with the others
     * @throws TidemarkException if the record was not taken: THROTTLED, that is no room in the buffer now; too large; no such
     *     partition; closed. The callback is then not called. It gets these refusals instead if metadata had to be fetched
     *     first. It may be told THROTTLED too, as any refusal: if the batches of
     *     what waited for a topic need more room than there is, or a leader had none until the delivery's time was over
     */
    public Cancellable trySend(ProducerRecord record, SendCallback callback) {
        Delivery delivery = new Delivery(callback, signal, transactions);
        BatchAccumulator.Entry entry = entry(record, delivery);
        TopicQueue.Waiting waiting = null;
        Appended appended;
        boolean lookUp = false;
        lock.lock();
        try {
            requireOpen();
            if (transactions != null) {
                transactions.machine().requireOpen();
            }
            appended = placeIfKnown(record, entry, delivery);
            if (appended == null) {
                lookUp = !parked.has(record.topic());
                waiting = parked.park(record, entry, delivery);
            }
            accept(delivery);
        } finally {
            lock.unlock();
        }
        if (appended == Appended.WAKE_SENDER) {
            sender.wake();
        }
        if (lookUp) {
            parked.lookUp(record.topic());
        }
        TopicQueue.Waiting left = waiting;
        return () -> abandon(delivery, left);
    }

    private void accept(Delivery delivery) {
        delivery.countedIn(unanswered.add());
        if (transactions != null) {
            transactions.machine().onRecordAccepted();
        }
    }

    /** Null if the record has to wait for its topic's metadata. */
    private @Nullable Appended placeIfKnown(ProducerRecord record, BatchAccumulator.Entry entry, Delivery delivery) {
        int partitions = parked.has(record.topic()) ? 0 : knownPartitions(record.topic());
        try {
            return partitions == 0 ? null : placer.place(record, partitions, entry, delivery);
        } catch (TidemarkException refusal) {
            if (mayBeOutdated(refusal, record.topic())) {
                return null;
            }
            throw refusal;
        }
    }

    /** Whether the refusal rests on a partition count or a size limit that may have been raised since it was fetched. */
    private boolean mayBeOutdated(TidemarkException refusal, String topic) {
        boolean byTopicLimit = refusal.error() == ErrorCode.MESSAGE_TOO_LARGE
                && topicMaxBytes(topic) < config.limits().maxBatchBytes();
        return (byTopicLimit || refusal.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) && !cluster.isFresh();
    }

    /** For a caller that knows that the topic has changed: its next records wait for fresh metadata. Does not block. */
    public void refreshTopic(String topic) {
        boolean first;
        lock.lock();
        try {
            first = !closed && parked.hold(topic);
        } finally {
            lock.unlock();
        }
        if (first) {
            parked.lookUp(topic);
        }
    }

    private void onResumed() {
        signalChange();
        sender.pump();
    }

    private BatchAccumulator.Entry entry(ProducerRecord record, Delivery delivery) {
        Long timestamp = record.timestampMs();
        return new BatchAccumulator.Entry(
                timestamp == null ? cluster.clock().wallMs() : timestamp,
                record.key(),
                record.value(),
                record.headers(),
                delivery);
    }

    private void abandon(Delivery delivery, TopicQueue.@Nullable Waiting waiting) {
        if (!delivery.abandon()) {
            return;
        }
        TidemarkException why =
                new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.FAILED, "cancelled by the caller");
        boolean unparked;
        PendingBatch dropped = null;
        lock.lock();
        try {
            unparked = waiting != null && parked.remove(waiting);
            PendingBatch batch = delivery.batch();
            if (batch != null && batch.abandonOne() && accumulator.drop(batch)) {
                dropped = batch;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (unparked && waiting != null) {
            waiting.fail(why);
        }
        if (dropped != null) {
            dropped.fail(why);
        }
    }

    /** The broker that leads the partition, as far as is known here; -1 if none is. */
    public int leaderOf(TopicPartition partition) {
        Metadata.Partition known = cluster.metadata().partition(partition);
        return known == null ? -1 : known.leader();
    }

    /** Bytes of the buffer that are taken; the bound is the configuration's. */
    public long bufferedBytes() {
        lock.lock();
        try {
            return accumulator.usedBytes();
        } finally {
            lock.unlock();
        }
    }

    private Appended append(
            ProducerRecord record, int partitions, Delivery delivery, long transaction, long deadlineNs) {
        BatchAccumulator.Entry entry = entry(record, delivery);
        lock.lock();
        try {
            while (true) {
                requireOpen();
                if (transactions != null) {
                    transactions.machine().requireOpen(transaction);
                }
                Appended appended = placer.offer(record, partitions, entry);
                if (appended != Appended.NO_ROOM) {
                    accept(delivery);
                    return appended;
                }
                await(deadlineNs, placer.bufferFull());
            }
        } finally {
            lock.unlock();
        }
    }

    private int topicMaxBytes(String name) {
        Metadata.Topic topic = cluster.metadata().topics().get(name);
        return topic == null ? Integer.MAX_VALUE : topic.maxBatchBytes();
    }

    /**
     * Sends what waits, and returns when everything sent before is answered, whatever others send meanwhile. Not to be
     * called by a callback, whose thread is the one that takes the answers.
     *
     * @throws TidemarkException if the thread is interrupted, or is the producer's own
     */
    public void flush() {
        requireOtherThread("flush would deadlock");
        lock.lock();
        try {
            long before = unanswered.beginFlush();
            flushesUnderWay++;
            accumulator.flushing(true);
            sender.wake();
            while (unanswered.anyFromBefore(before)) {
                awaitChange(Long.MAX_VALUE);
            }
        } finally {
            flushesUnderWay--;
            updateFlushing();
            lock.unlock();
        }
    }

    private void updateFlushing() {
        boolean committing = transactions != null && transactions.machine().isCommitting();
        accumulator.flushing(flushesUnderWay > 0 || closed || committing);
    }

    /** The calls below in a form that never blocks; throws {@link IllegalStateException} without a transactional id. */
    public Transactions transactions() {
        if (transactions == null) {
            throw new IllegalStateException("transactions need the setting transactional.id");
        }
        return transactions;
    }

    /** Fences earlier producers with this transactional id, and waits until their transaction has ended. Repeat it if it fails. */
    public void initTransactions() {
        transactions().await(transactions()::init, false);
    }

    /** Opens a transaction. Does not block. */
    public void beginTransaction() {
        transactions().begin();
    }

    /**
     * Adds a group's offsets to the transaction: they take effect if it commits.
     *
     * @throws TransactionFailedException also if the member no longer has the partitions
     */
    public void sendOffsetsToTransaction(Map<TopicPartition, CommittedOffset> offsets, GroupMembership member) {
        transactions().await(() -> transactions().sendOffsets(offsets, member), false);
    }

    /**
     * Waits for all sends of the transaction, and commits it. A record whose send threw is not part of it.
     *
     * @throws TransactionFailedException if a record or offset failed, or the transaction timed out: abort it
     * @throws CommitUnknownException if it may be committed: repeat this call
     * @throws ProducerFencedException if it is not committed, and the producer must be closed
     */
    public void commitTransaction() {
        transactions().await(transactions()::commit, true);
    }

    /**
     * Fails the sends that have no result yet, and aborts the transaction.
     *
     * @throws TransactionFailedException if the coordinator did not confirm the abort: repeat this call
     * @throws CommitUnknownException after a commit that threw it; nothing is aborted
     * @throws ProducerFencedException if the producer must be closed
     */
    public void abortTransaction() {
        transactions().await(transactions()::abort, false);
    }

    /** As {@link #close(Duration)}, with the delivery timeout. */
    @Override
    public void close() {
        close(config.times().delivery());
    }

    /**
     * Takes no more records, waits for answers at most {@code timeout}, and fails what is left. Idempotent. An interrupted
     * thread does not wait, nor does a callback: there what is left fails after the callback has returned. An open transaction is aborted.
     */
    public void close(Duration timeout) {
        boolean mayWait = !cluster.loop().inLoop();
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            changed.signalAll();
            accumulator.flushing(true);
            sender.wake();
            if (transactions != null && transactions.machine().canAbort()) {
                var unused = transactions.abort();
            }
            long deadlineNs = cluster.clock().monotonicNs() + timeout.toNanos();
            boolean inTime = mayWait;
            while (inTime
                    && (unanswered.any()
                            || (transactions != null && transactions.machine().isEnding()))) {
                inTime = changed.awaitNanos(deadlineNs - cluster.clock().monotonicNs()) > 0;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        cluster.loop().execute(() -> {
            parked.close();
            if (transactions != null) {
                transactions.close();
            }
            parked.failAll(new TidemarkException(
                    ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.FAILED, "the producer was closed"));
            sender.close("the producer was closed");
            cluster.close();
            done.complete(null);
            if (!mayWait) {
                releaseRuntime.run();
            }
        });
        if (mayWait) {
            done.join();
            releaseRuntime.run();
        }
    }

    /** 0 while the topic is not known. */
    private int knownPartitions(String topic) {
        Metadata.Topic known = cluster.metadata().topics().get(topic);
        return known == null ? 0 : known.partitions().size();
    }

    /** Records that wait for the topic's metadata go first. */
    private void awaitLookUp(String topic, long deadlineNs) {
        lock.lock();
        try {
            while (parked.has(topic) && !cluster.loop().inLoop()) {
                requireOpen();
                await(deadlineNs, whyUnknown(topic));
            }
        } finally {
            lock.unlock();
        }
    }

    private int partitionCount(String topic, long deadlineNs) {
        if (parked.holdsAny()) {
            awaitLookUp(topic, deadlineNs);
        }
        int known = knownPartitions(topic);
        if (known > 0) {
            return known;
        }
        cluster.loop().execute(() -> cluster.track(topic));
        lock.lock();
        try {
            while (true) {
                requireOpen();
                Metadata.Topic found = cluster.metadata().topics().get(topic);
                if (found != null && !found.partitions().isEmpty()) {
                    return found.partitions().size();
                }
                if (found != null) {
                    cluster.loop().execute(cluster::refresh);
                }
                await(deadlineNs, whyUnknown(topic));
                var denial = cluster.denial(topic);
                if (denial != null) {
                    throw denial.exception();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void onNoneLeft() {
        signalChange();
        if (transactions != null) {
            transactions.wake();
        }
    }

    /** Threads that wait for room, or for a topic, look again. */
    private void signalChange() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new TidemarkException(ErrorCode.INVALID_REQUEST, ErrorCode.Outcome.FAILED, "the producer is closed");
        }
    }

    private String whyUnknown(String topic) {
        String problem = cluster.lastProblem();
        return "topic " + topic + " is not known; " + (problem.isEmpty() ? "check that it was created" : problem);
    }

    private void requireOtherThread(String why) {
        if (cluster.loop().inLoop()) {
            throw new TidemarkException(
                    ErrorCode.INVALID_REQUEST, ErrorCode.Outcome.FAILED, "on the producer's own thread " + why);
        }
    }

    private void await(long deadlineNs, String why) {
        requireOtherThread("send cannot block: " + why);
        long leftNs = deadlineNs - cluster.clock().monotonicNs();
        if (leftNs <= 0 || !awaitChange(leftNs)) {
            throw new TidemarkException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    ErrorCode.Outcome.FAILED,
                    "record not accepted within " + config.times().maxBlock().toMillis() + " ms: " + why);
        }
    }

    @SuppressWarnings("WaitNotInLoop") // Each caller loops over its own condition.
    private boolean awaitChange(long timeoutNs) {
        try {
            return changed.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.FAILED, "interrupted");
        }
    }

    private final class TransactionHost implements Transactions.Host {
        @Override
        public boolean hasOpenSends() {
            return unanswered.any();
        }

        @Override
        public void onChange() {
            updateFlushing();
            changed.signalAll();
        }

        @Override
        public void failWaiting(TidemarkException why) {
            parked.failAll(why);
        }
    }
}
