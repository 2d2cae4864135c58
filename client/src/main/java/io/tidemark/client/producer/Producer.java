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
 * Writes records to topics. Thread-safe: all threads of an application can share one producer.
 *
 * <p>With idempotence (the default), a partition's records are written in send order and at most once, even across
 * retries and leader failures. Without it, order is kept only with one batch in flight, because a retried batch may
 * land after later ones. No record is lost silently: every send gets a result, at the latest from {@link #close}.
 *
 * <p>If a leader rejects a record, only that record fails. The rest of its batch is resent without it, unless an
 * earlier attempt may have been written.
 *
 * <p>The producer notices added partitions and changed topic settings within a few seconds, and checks for them before
 * it rejects a record. If a topic is deleted and re-created, the producer continues in the new topic. A record that may
 * have been written to the deleted topic fails with an unknown outcome.
 *
 * <p>With a transactional id, every send belongs to the one open transaction (docs/client.md). A call that the
 * transaction's state does not allow throws {@link IllegalStateException}, or the failure that led to that state.
 */
public final class Producer implements AutoCloseable {
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(5);

    private final ProducerConfig config;
    private final ClusterClient cluster;
    private final Sender sender;
    private final Runnable releaseRuntime;
    private final BatchAccumulator accumulator;
    private final Partitioner partitioner;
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
     * Creates a producer on the given runtime.
     *
     * @param runtime its event loop may be shared with other clients, provided that none of their callbacks blocks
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
        this.partitioner = new Partitioner(runtime.randomness());
        this.placer = new RecordPlacer(
                accumulator, partitioner, cluster.clock(), config.limits().bufferBytes());
        this.parked = new ParkedRecords(cluster, accumulator, placer, lock, this::onResumed);
        this.transactions = config.transactional().isPresent()
                ? new Transactions(config, cluster, sender, lock, new TransactionHost())
                : null;
        runtime.loop().execute(() -> {
            sender.start();
            cluster.onRefresh(this::onRefresh);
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
     * Sends a record, and returns once it is copied into a batch. Blocks for at most {@code maxBlock} while the topic
     * is unknown or the buffer is full.
     *
     * @throws TidemarkException if the record is not accepted: it is too large, the topic does not exist, the buffer
     *     stayed full, or the producer is closed. The callback is then not called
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
     * Sends a record without blocking, for callers such as network threads. Within a partition, records keep their
     * order, also relative to those of {@link #send}.
     *
     * <p>If the topic is not known yet, the record's buffers are read later, and must not change until the callback
     * runs. If the topic does not exist, the callback gets UNKNOWN_TOPIC_OR_PARTITION well within a second, with
     * partition 0 if the record names none.
     *
     * <p>The callback can get THROTTLED like any other error: if the records that waited for a topic's metadata need
     * more buffer space as batches than is free, or if the leader throttled the record until the delivery timeout.
     *
     * @return a handle that cancels the send, after which the callback is not called. The record is dropped only if its
     *     batch is unsent and all other records in it are cancelled too; otherwise it is written with them
     * @throws TidemarkException if the record is not accepted: the buffer is full (THROTTLED), the record is too large,
     *     the partition does not exist, or the producer is closed. The callback is then not called. If metadata had to
     *     be fetched first, these errors go to the callback instead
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

    /**
     * Whether the rejection depends on a partition count or size limit that may have been raised since it was fetched.
     */
    private boolean mayBeOutdated(TidemarkException refusal, String topic) {
        boolean byTopicLimit = refusal.error() == ErrorCode.MESSAGE_TOO_LARGE
                && topicMaxBytes(topic) < config.limits().maxBatchBytes();
        return (byTopicLimit || refusal.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) && !cluster.isFresh();
    }

    /**
     * Makes the topic's next records wait for fresh metadata, for a caller that knows that the topic has changed. Does
     * not block.
     */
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

    private void onRefresh() {
        lock.lock();
        try {
            partitioner.retainTopics(cluster.metadata().topics().keySet());
            changed.signalAll();
        } finally {
            lock.unlock();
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

    /** Returns the id of the partition's leader according to cached metadata; -1 if none is known. */
    public int leaderOf(TopicPartition partition) {
        Metadata.Partition known = cluster.metadata().partition(partition);
        return known == null ? -1 : known.leader();
    }

    /** Returns the buffer bytes in use, which {@link ProducerConfig.Limits#bufferBytes} limits. */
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
     * Sends all buffered records, and blocks until every earlier send has a result. It does not wait for records that
     * other threads send meanwhile. Must not be called from a callback, whose thread handles the responses.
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

    /**
     * Returns the non-blocking form of the transaction methods.
     *
     * @throws IllegalStateException if the producer has no transactional id
     */
    public Transactions transactions() {
        if (transactions == null) {
            throw new IllegalStateException("transactions need the setting transactional.id");
        }
        return transactions;
    }

    /**
     * Fences earlier producers with this transactional id, and waits until their transaction has ended. May be retried
     * if it fails.
     */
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
     * @throws TransactionFailedException if the transaction has failed, for example because the member no longer owns
     *     the partitions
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
     * @throws CommitUnknownException if an earlier commit threw it; nothing is aborted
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
     * Stops accepting records, waits at most {@code timeout} for outstanding sends, and fails the rest. Aborts an open
     * transaction. Idempotent.
     *
     * <p>It does not wait on an interrupted thread or inside a callback. In a callback, the outstanding sends fail
     * after that callback has returned.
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
                var _ = transactions.abort();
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

    /** Waits for a running metadata look-up of the topic, so that the records queued for it go first. */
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
        lock.lock();
        try {
            while (true) {
                requireOpen();
                Metadata.Topic found = cluster.metadata().topics().get(topic);
                if (found != null && !found.partitions().isEmpty()) {
                    return found.partitions().size();
                }
                cluster.loop().execute(() -> cluster.trackUntilMissing(topic));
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

    /** Wakes the threads that wait for buffer space or for metadata. */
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
