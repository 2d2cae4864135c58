package io.tidemark.client.consumer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMember;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.TopicLookup;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records of assigned partitions, in offset order per partition. One thread polls at a time; the next
 * fetch is under way while the last one is read. Per leader it holds at most partitionMaxBytes and one response.
 *
 * <p>A position belongs to one topic, not to its name. If that topic is deleted, {@link #poll} throws {@link
 * TopicDeletedException}, and nothing of a new topic of the same name is read until the application seeks.
 *
 * <p>Partitions are either assigned by hand, or by a group that the consumer {@linkplain #subscribe subscribes} in (docs/groups.md).
 */
public final class Consumer implements AutoCloseable {
    /** The most records that {@link #poll(Duration)} returns at once. */
    public static final int MAX_POLL_RECORDS = 1_000;

    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(30);

    private final ConsumerConfig config;
    private final ClusterClient cluster;
    private final Fetcher fetcher;
    private final OffsetFinder offsets;
    private final TopicLookup lookup;
    private final Runnable releaseRuntime;
    private final ReadState state;
    /** Used on the loop alone. */
    private boolean watching;

    private volatile @Nullable GroupReader group;

    /**
     * A consumer on the given runtime.
     *
     * @param runtime its loop must be the consumer's alone
     * @param releaseRuntime called once at the end of {@link #close}
     */
    public Consumer(ConsumerConfig config, ClientRuntime runtime, ClientTransport transport, Runnable releaseRuntime) {
        this.config = config;
        this.releaseRuntime = releaseRuntime;
        this.cluster = new ClusterClient(
                new ClusterClient.Settings(config.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                runtime,
                transport);
        this.state = new ReadState(config, cluster, this::pump);
        this.fetcher = new Fetcher(
                new Fetcher.Settings(
                        config.onOutOfRange(),
                        config.fetchMaxWait(),
                        config.request(),
                        Fetcher.ENDLESS,
                        config.isolation()),
                cluster,
                state);
        this.offsets = new OffsetFinder(cluster, config.isolation());
        this.lookup = new TopicLookup(cluster);
        runtime.loop().execute(fetcher::start);
    }

    private void pump() {
        fetcher.pump();
    }

    /** Reads these partitions, and no others, from these offsets on. */
    public void assign(SortedMap<TopicPartition, Long> offsets) {
        assignByHand(() -> state.assign(offsets));
    }

    /**
     * Reads these partitions of one topic, and no others of it, from these offsets on. Other topics stay assigned.
     *
     * @param topicId that the offsets belong to, as {@link #topicId} or metadata gave it; empty for the topic that has the name now
     */
    public void assign(String topic, String topicId, SortedMap<Integer, Long> offsets) {
        assignByHand(() -> state.assign(topic, topicId, offsets, false));
    }

    /**
     * As {@link #assign(String, String, SortedMap)}, and reads every other partition of the topic from its beginning. That includes
     * partitions that are added later, which are noticed within a few seconds.
     */
    public void assignAll(String topic, String topicId, SortedMap<Integer, Long> offsets) {
        assignByHand(() -> state.assign(topic, topicId, offsets, true));
        cluster.loop().execute(() -> {
            if (!watching) {
                watching = true;
                cluster.watch(this::addPartitions);
            }
            cluster.track(topic);
            addPartitions();
        });
    }

    private void assignByHand(Runnable assignment) {
        if (group != null) {
            throw new IllegalStateException("the consumer's group assigns its partitions; unsubscribe first");
        }
        state.update(assignment);
        state.fetchSoon();
    }

    private void addPartitions() {
        state.update(() -> state.addPartitions(cluster.metadata()));
        fetcher.pump();
    }

    /** As {@link #subscribe(GroupConfig, Collection, RebalanceListener)}, without a listener. */
    public void subscribe(GroupConfig groupConfig, Collection<String> topics) {
        subscribe(groupConfig, topics, new RebalanceListener() {});
    }

    /**
     * Joins a group, and reads the partitions that it assigns in place of all others. Called again with an equal configuration, it
     * replaces topics and listener; with another one it unsubscribes first. A refusal by the group is thrown by {@link #poll}.
     */
    public void subscribe(GroupConfig groupConfig, Collection<String> topics, RebalanceListener listener) {
        List<String> names = List.copyOf(topics);
        if (names.isEmpty() || names.contains("")) {
            throw new IllegalArgumentException("a subscription needs at least one topic, and no empty name");
        }
        readerOf(groupConfig).subscribe(member -> member.subscribe(names), listener);
    }

    /** As {@link #subscribePattern(GroupConfig, String, RebalanceListener)}, without a listener. */
    public void subscribePattern(GroupConfig groupConfig, String pattern) {
        subscribePattern(groupConfig, pattern, new RebalanceListener() {});
    }

    /** Subscribes to all topics, also later ones, whose whole name matches an RE2 expression. */
    public void subscribePattern(GroupConfig groupConfig, String pattern, RebalanceListener listener) {
        if (pattern.isEmpty()) {
            throw new IllegalArgumentException("the pattern is empty");
        }
        readerOf(groupConfig).subscribe(member -> member.subscribePattern(pattern), listener);
    }

    private GroupReader readerOf(GroupConfig groupConfig) {
        if (state.read(state::isClosed)) {
            throw new IllegalStateException("the consumer is closed");
        }
        GroupReader reader = group;
        if (reader == null || !reader.config().equals(groupConfig)) {
            reader = new GroupReader(groupConfig, config.isolation(), cluster, state);
            unsubscribe();
            state.update(() -> state.clear(true));
            group = reader;
        }
        return reader;
    }

    /**
     * Revokes all partitions, commits if that is automatic, and leaves the group. Waits at most {@link ConsumerConfig#request} for the
     * coordinator. It does not commit while another thread may still be processing the records of the last poll.
     */
    public void unsubscribe() {
        GroupReader reader = group;
        if (reader == null) {
            return;
        }
        CompletableFuture<Void> left = new CompletableFuture<>();
        try {
            reader.end(() -> left.complete(null));
        } finally {
            group = null;
            state.update(() -> state.clear(false));
            left.completeOnTimeout(null, config.request().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            cluster.loop().execute(reader::close);
        }
    }

    /** The partitions that are read now. In a group they change only inside {@link #poll}. */
    public SortedSet<TopicPartition> assignment() {
        return state.read(state.buffer()::partitions);
    }

    /** Why the group's coordinator has not been reached for ten seconds or more; otherwise empty. The consumer keeps trying. */
    public String groupProblem() {
        GroupReader reader = group;
        return reader == null ? "" : reader.lastProblem();
    }

    /**
     * Commits the {@link #position} of every partition, and waits until the offsets are stored.
     *
     * @throws TidemarkException with FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH or UNKNOWN_MEMBER_ID if the partitions are no longer this
     *     consumer's: keep polling, their new owner reads the records again
     */
    public void commit() {
        awaitCommit(commitAsync());
    }

    /** As {@link #commit()}, for assigned partitions; each offset is that of the next record to read. */
    public void commit(SortedMap<TopicPartition, Long> offsets) {
        awaitCommit(commitAsync(offsets));
    }

    /** As {@link #commit()}, without waiting. Commits are stored in order. Actions on the future run on the loop and must not block. */
    public CompletableFuture<Void> commitAsync() {
        return subscribed().commit(null);
    }

    /** As {@link #commitAsync()}, for the given offsets. */
    public CompletableFuture<Void> commitAsync(SortedMap<TopicPartition, Long> offsets) {
        return subscribed().commit(offsets);
    }

    /** A commit may wait for one earlier request. */
    private void awaitCommit(CompletableFuture<Void> commit) {
        await(commit, GroupMember.COMMIT_TIMEOUT.multipliedBy(2), "committing offsets");
    }

    /** The {@link #position} of every partition that has one, as offsets for a transaction. */
    public SortedMap<TopicPartition, CommittedOffset> positions() {
        return state.read(state.buffer()::positions);
    }

    /**
     * The consumer's membership as of the last poll, for offsets in a transaction. End that transaction before the next poll, or at
     * the latest in the listener's onRevoked and onLost.
     *
     * @throws IllegalStateException if commits are automatic: they would store the offsets of aborted transactions
     */
    public GroupMembership groupMembership() {
        return subscribed().membership();
    }

    /** The group's offsets of those partitions that have one, whoever reads them. Waits for transactions that have such an offset. */
    public SortedMap<TopicPartition, Long> committed(Collection<TopicPartition> partitions) {
        GroupReader reader = subscribed();
        List<TopicPartition> named = List.copyOf(partitions);
        SortedMap<TopicPartition, Long> found = new TreeMap<>();
        if (!named.isEmpty()) {
            CompletableFuture<SortedMap<TopicPartition, CommittedOffset>> future = new CompletableFuture<>();
            cluster.loop().execute(() -> reader.fetchOffsets(named, reply -> complete(future, reply)));
            await(future, GroupMember.COMMIT_TIMEOUT, "fetching committed offsets")
                    .forEach((partition, offset) -> found.put(partition, offset.offset()));
        }
        return found;
    }

    private GroupReader subscribed() {
        GroupReader reader = group;
        if (reader == null) {
            throw new IllegalStateException("the consumer is in no group; subscribe first");
        }
        return reader;
    }

    /** Reads an assigned partition from {@code offset} on; clears a failure of the last poll. */
    public void seek(TopicPartition partition, long offset) {
        state.update(() -> {
            if (group != null && !state.buffer().partitions().contains(partition)) {
                throw new IllegalStateException("the group has not assigned " + partition + " to this consumer");
            }
            state.seek(partition, offset);
        });
        state.fetchSoon();
    }

    /**
     * Records that have arrived, in the order of each partition; empty when none came within {@code timeout}, and
     * earlier if a position has passed offsets without records, such as the markers of transactions.
     * A partition's failure is thrown by the next poll, and until a seek by each one that has no records of others to give.
     * In a group it also runs the listener and automatic commits; a refusal by the group is thrown until the next subscribe.
     *
     * @throws LogTruncatedException if records that were read are gone
     * @throws TopicDeletedException if the topic of a position was deleted, except in a group
     * @throws TidemarkException if a position cannot be read and the configuration says to fail
     */
    public List<ConsumerRecord> poll(Duration timeout) {
        return poll(timeout, MAX_POLL_RECORDS);
    }

    /** As {@link #poll(Duration)}, with another limit than {@link #MAX_POLL_RECORDS}. */
    public List<ConsumerRecord> poll(Duration timeout, int maxRecords) {
        if (maxRecords < 1) {
            throw new IllegalArgumentException("maxRecords must be at least 1");
        }
        GroupReader reader = group;
        List<ConsumerRecord> records = reader != null
                ? reader.poll(timeout, maxRecords)
                : state.read(() -> state.await(state::isReady, timeout.toNanos()) ? state.take(maxRecords) : List.of());
        state.fetchSoon();
        return records;
    }

    /**
     * Where the next {@link #poll} goes on in a partition, behind what the last one gave and behind offsets that have no
     * record; -1 if the partition is not assigned, or its start in a group is still being looked up.
     */
    public long position(TopicPartition partition) {
        return state.read(() -> state.buffer().position(partition));
    }

    /** The id of the topic that {@link #position} belongs to, to be stored with it; empty until a broker has named one. */
    public String topicId(TopicPartition partition) {
        return state.read(() -> state.buffer().topicId(partition));
    }

    /** The offsets between the positions and the ends (see {@link #endOf}) as of the last fetches, summed over the assigned partitions. */
    public long lag() {
        return state.read(state::lag);
    }

    /** The partitions that a topic has now; throws {@link TidemarkException} if there is no such topic or no broker responds. */
    public List<TopicPartition> partitionsOf(String topic, Duration timeout) {
        CompletableFuture<TopicLookup.Found> future = new CompletableFuture<>();
        cluster.loop().execute(() -> lookup.findCurrent(topic, future::complete));
        TopicLookup.Found found = await(future, timeout, "looking up topic " + topic);
        if (found instanceof TopicLookup.Found.Missing missing) {
            throw new TidemarkException(missing.error(), missing.message());
        }
        return IntStream.range(0, ((TopicLookup.Found.Known) found).partitions())
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    /**
     * Lists an offset: asks the partition's leader for the offset at {@code position}. LATEST is the high watermark, or
     * with READ_COMMITTED the last stable offset.
     */
    public long endOf(TopicPartition partition, LogPosition position, Duration timeout) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        cluster.loop().execute(() -> offsets.find(partition, "", position, timeout, reply -> complete(future, reply)));
        return await(future, timeout, "looking up the offset of " + partition);
    }

    /** The partition's high watermark, whatever the isolation level: the highest offset that is a valid position. */
    public long highWatermark(TopicPartition partition, Duration timeout) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        cluster.loop()
                .execute(() -> offsets.findHighWatermark(partition, "", timeout, reply -> complete(future, reply)));
        return await(future, timeout, "looking up the offset of " + partition);
    }

    private static <T> void complete(CompletableFuture<T> future, Reply<T> reply) {
        if (reply instanceof Reply.Value<T> response) {
            future.complete(response.value());
        } else if (reply instanceof Reply.Failure<T> failure) {
            future.completeExceptionally(failure.exception());
        }
    }

    /** @param timeout after which the loop fails the future; the wait here is a little longer */
    private <T> T await(CompletableFuture<T> future, Duration timeout, String doing) {
        try {
            return future.get(timeout.toMillis() + config.request().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TidemarkException known ? known : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "timed out " + doing);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "interrupted");
        }
    }

    /** Leaves the group as {@link #unsubscribe} does, stops fetching and releases connections. Idempotent. */
    @Override
    public void close() {
        if (!state.read(state::close)) {
            return;
        }
        try {
            unsubscribe();
        } finally {
            CompletableFuture<Void> done = new CompletableFuture<>();
            cluster.loop().execute(() -> {
                fetcher.close();
                offsets.close();
                lookup.close();
                cluster.close();
                done.complete(null);
            });
            done.join();
            releaseRuntime.run();
        }
    }
}
