package io.tidemark.client.queue;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.queue.internal.HeldRecord;
import io.tidemark.client.queue.internal.QueueMember;
import io.tidemark.client.typed.Deserializer;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker of a queue (docs/queues.md). It holds each record that it polls until the application accepts, releases or rejects it, and renews
 * the lock meanwhile. Delivery is at least once, in no fixed order.
 *
 * <p>One thread may poll at a time; any thread may acknowledge and close. Acknowledgements are sent at once, in the background.
 */
public final class QueueConsumer<K, V> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(30);
    private static final long MIN_POLL_NS = Duration.ofMillis(100).toNanos();

    final Deserializer<K> keys;
    final Deserializer<V> values;
    private final int maxPollRecords;
    private final ClusterClient cluster;
    private final QueueMember member;
    private final Runnable releaseRuntime;
    private final QueueCommits commits = new QueueCommits();
    private final Polls polls = new Polls();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Guarded by this. */
    private boolean isClosing;

    /**
     * Creates a consumer on the given runtime, and begins to join. Applications use {@link io.tidemark.client.ClientBuilder#queue}.
     *
     * @param releaseRuntime called once at the end of {@link #close}
     */
    public QueueConsumer(
            QueueConfig config,
            Deserializer<K> keys,
            Deserializer<V> values,
            ClientRuntime runtime,
            ClientTransport transport,
            Runnable releaseRuntime) {
        this.keys = keys;
        this.values = values;
        this.maxPollRecords = config.maxRecords();
        this.releaseRuntime = releaseRuntime;
        this.cluster = new ClusterClient(
                new ClusterClient.Settings(config.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                runtime,
                transport);
        this.member = new QueueMember(
                new QueueMember.Settings(
                        config.queue(), config.topics(), config.clientId(), config.maxBytes(), config.maxHold(), true),
                cluster,
                new GroupCalls(cluster),
                polls);
        runtime.loop().execute(member::start);
    }

    /**
     * Acquires up to {@code max.poll.records} records. The list is empty if none came in time, or the consumer is closed meanwhile. Nothing
     * is fetched ahead, so a timeout below 100 ms counts as 100 ms.
     *
     * @throws TidemarkException if the cluster refuses the consumer, a batch is damaged, or the thread is interrupted; a later poll may succeed
     */
    public List<QueueRecord<K, V>> poll(Duration timeout) {
        return poll(timeout, maxPollRecords);
    }

    /** As {@link #poll(Duration)}, with another limit. */
    public List<QueueRecord<K, V>> poll(Duration timeout, int maxRecords) {
        if (maxRecords < 1) {
            throw new IllegalArgumentException("maxRecords must be at least 1");
        }
        Duration wait = Duration.ofNanos(Math.max(MIN_POLL_NS, TimeUnit.NANOSECONDS.convert(timeout)));
        CompletableFuture<List<HeldRecord>> records = new CompletableFuture<>();
        submit(() -> polls.begin(records, wait, maxRecords));
        return await(records).stream()
                .map(held -> new QueueRecord<>(this, held))
                .toList();
    }

    /** Finishes the record. */
    public void accept(QueueRecord<K, V> record) {
        acknowledge(record, AckType.ACCEPT, QueueWire.QUEUE_DELAY);
    }

    /** Counts the delivery as failed. The record is delivered again after the queue's backoff, or given up at the delivery limit. */
    public void release(QueueRecord<K, V> record) {
        acknowledge(record, AckType.RELEASE, QueueWire.QUEUE_DELAY);
    }

    /** As {@link #release(QueueRecord)}, with this delay in place of the queue's backoff. */
    public void release(QueueRecord<K, V> record, Duration delay) {
        if (delay.isNegative() || delay.compareTo(Duration.ofMillis(Integer.MAX_VALUE)) > 0) {
            throw new IllegalArgumentException("the delay must be between 0 and 24 days");
        }
        acknowledge(record, AckType.RELEASE, (int) delay.toMillis());
    }

    /** Gives the record up. It goes to the queue's dead-letter topic, if there is one. */
    public void reject(QueueRecord<K, V> record) {
        acknowledge(record, AckType.REJECT, QueueWire.QUEUE_DELAY);
    }

    /**
     * Waits until the acknowledgements so far are stored, for about 30 s at most. Records that were accepted or rejected since the last commit
     * are then never delivered again.
     *
     * @throws TidemarkException if one of them may be: with INVALID_RECORD_STATE if its lock was lost, with REQUEST_TIMED_OUT if the outcome
     *     is unknown. The consumer stays usable
     */
    public void commit() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        submit(() -> commits.commit(done));
        await(done);
    }

    /** Returns why the queue's coordinator refuses this consumer or has been unreachable for ten seconds; otherwise an empty string. */
    public String groupProblem() {
        return member.lastProblem();
    }

    /** Sends the open acknowledgements, releases all other records and leaves the queue, within 13 s. Idempotent. */
    @Override
    public void close() {
        boolean isFirst;
        synchronized (this) {
            isFirst = !isClosing;
            isClosing = true;
        }
        if (isFirst) {
            cluster.loop().execute(() -> {
                polls.onRecords(List.of());
                member.leave(() -> {
                    cluster.close();
                    closed.complete(null);
                });
            });
        }
        closed.join();
        if (isFirst) {
            releaseRuntime.run();
        }
    }

    private void acknowledge(QueueRecord<K, V> record, AckType type, int delayMs) {
        if (!equals(record.consumer)) {
            throw new IllegalArgumentException("another consumer has polled " + record);
        }
        if (record.isAcknowledged.getAndSet(true)) {
            throw new IllegalStateException(record + " is already acknowledged");
        }
        submit(() -> {
            long number = commits.begin();
            // A release that fails loses only its delay: the record comes back anyway.
            member.acknowledge(
                    record.held.hold(),
                    type,
                    delayMs,
                    error -> commits.end(
                            number,
                            error == ErrorCode.NONE || type == AckType.RELEASE ? null : failure(record, error)));
        });
    }

    private static TidemarkException failure(QueueRecord<?, ?> record, ErrorCode error) {
        String why =
                error == ErrorCode.INVALID_RECORD_STATE ? "its lock was lost" : "its acknowledgement was not confirmed";
        TidemarkException failure = new TidemarkException(error, record + " may be delivered again: " + why);
        LOG.warn("{}", failure.getMessage());
        return failure;
    }

    /** Under the lock, so that every task runs before the one that closes. */
    private synchronized void submit(Runnable task) {
        if (isClosing) {
            throw new IllegalStateException("the consumer is closed");
        }
        cluster.loop().execute(task);
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
        } catch (InterruptedException e) {
            // Records that have come meanwhile are returned: they would stay held otherwise.
            future.completeExceptionally(new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "interrupted"));
            try {
                return await(future);
            } finally {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The poll that waits. Confined to the loop. */
    private final class Polls implements QueueMember.Owner {
        private CompletableFuture<List<HeldRecord>> current = CompletableFuture.completedFuture(List.of());
        private Cancellable timer = () -> {};
        private Reply.@Nullable Failure<?> unreported;
        private boolean hasJustFailed;

        void begin(CompletableFuture<List<HeldRecord>> poll, Duration timeout, int maxRecords) {
            if (!current.isDone()) {
                poll.completeExceptionally(new IllegalStateException("another thread is polling"));
                return;
            }
            current = poll;
            timer.cancel();
            timer = cluster.loop().schedule(timeout, () -> onRecords(List.of()));
            member.demand(maxRecords);
            // Not twice in a row, so that one failing partition does not keep the others' records from a slow caller.
            if (unreported != null && !hasJustFailed) {
                onFailure(unreported);
            }
        }

        @Override
        public void onRecords(List<HeldRecord> records) {
            end(false);
            if (!current.complete(records)) {
                records.forEach(record ->
                        member.acknowledge(record.hold(), AckType.RETURN, QueueWire.QUEUE_DELAY, error -> {}));
            }
        }

        @Override
        public void onFailure(Reply.Failure<?> failure) {
            unreported = failure;
            if (current.completeExceptionally(failure.exception())) {
                unreported = null;
                end(true);
            }
        }

        private void end(boolean hasFailed) {
            hasJustFailed = hasFailed;
            timer.cancel();
            member.demand(0);
        }
    }
}
