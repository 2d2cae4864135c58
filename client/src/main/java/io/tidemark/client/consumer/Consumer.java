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
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records (those below the high watermark) from its assigned partitions, in offset order within each
 * partition. Only one thread may poll at a time. The next fetch runs while the application processes the previous one.
 * Per leader, the consumer buffers at most {@code partitionMaxBytes} plus one response.
 *
 * <p>A position belongs to a topic id, not to a topic name. If the topic is deleted, {@link #poll} throws
 * {@link TopicDeletedException}, and a new topic of the same name is not read until the application seeks.
 *
 * <p>Partitions are assigned either manually, or by the group that the consumer joins with {@link #subscribe}
 * (docs/groups.md).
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
     * Creates a consumer on the given runtime.
     *
     * @param runtime its event loop must not be shared with another client
     * @param releaseRuntime called once at the end of {@link #close}
     */
    public Consumer(ConsumerConfig config, ClientRuntime runtime, ClientTransport transport, Runnable releaseRuntime) {
        this.config = config;
        this.releaseRuntime = releaseRuntime;
        this.cluster = new ClusterClient(
                new ClusterClient.Settings(config.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                runtime,
                transport);
        this.state = new ReadState(config, cluster, this::pumpSoon);
        this.fetcher = new Fetcher(
                new Fetcher.Settings(
                        config.onOutOfRange(),
                        config.fetchMaxWait(),
                        config.request(),
                        Fetcher.ENDLESS,
                        config.isolation(),
                        config.rack()),
                cluster,
                state);
        this.offsets = new OffsetFinder(cluster, config.isolation());
        this.lookup = new TopicLookup(cluster);
        runtime.loop().execute(fetcher::start);
    }

    private void pumpSoon() {
        fetcher.pumpSoon();
    }

    /** Replaces the assignment with these partitions, each starting at the given offset. */
    public void assign(SortedMap<TopicPartition, Long> offsets) {
        assignByHand(() -> state.assign(offsets));
    }

    /**
     * Replaces the assigned partitions of one topic, each starting at the given offset. Other topics stay assigned.
     *
     * @param topicId the id of the topic that the offsets belong to, from {@link #topicId} or metadata; empty for the
     *     current topic of that name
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
            cluster.trackUntilMissing(topic);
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
        List<String> followed = new ArrayList<>();
        state.update(() -> {
            state.addPartitions(cluster.metadata());
            followed.addAll(state.followedTopics());
        });
        // The fetcher does not track a missing topic that has no position yet.
        followed.forEach(cluster::trackUntilMissing);
        fetcher.pump();
    }

    /** As {@link #subscribe(GroupConfig, Collection, RebalanceListener)}, without a listener. */
    public void subscribe(GroupConfig groupConfig, Collection<String> topics) {
        subscribe(groupConfig, topics, new RebalanceListener() {});
    }

    /**
     * Joins a group, whose assignment replaces the current one. If called again with an equal configuration, it
     * replaces the topics and the listener; with a different one, it unsubscribes first. If the group rejects the
     * consumer, {@link #poll} throws the error.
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

    /** Subscribes to all current and future topics whose whole name matches an RE2 expression. */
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
     * Revokes all partitions, commits if auto-commit is on, and leaves the group. Waits at most
     * {@link ConsumerConfig#request} for the coordinator. It does not commit while another thread may still be
     * processing the records of the last poll.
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

    /** Returns the assigned partitions. In a group they change only inside {@link #poll}. */
    public SortedSet<TopicPartition> assignment() {
        return state.read(state.buffer()::partitions);
    }

    /**
     * Returns why the group's coordinator has been unreachable for ten seconds or more; otherwise an empty string. The
     * consumer keeps retrying.
     */
    public String groupProblem() {
        GroupReader reader = group;
        return reader == null ? "" : reader.lastProblem();
    }

    /**
     * Commits the {@link #position} of every partition, and waits until the offsets are stored.
     *
     * @throws TidemarkException with FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH or UNKNOWN_MEMBER_ID if this consumer no
     *     longer owns the partitions. Keep polling; their new owner reads the records again
     */
    public void commit() {
        awaitCommit(commitAsync());
    }

    /** As {@link #commit()}, for assigned partitions; each offset is that of the next record to read. */
    public void commit(SortedMap<TopicPartition, Long> offsets) {
        awaitCommit(commitAsync(offsets));
    }

    /**
     * As {@link #commit()}, without waiting. Commits are stored in order. The future's dependent actions run on the
     * consumer's event loop, and must not block.
     */
    public CompletableFuture<Void> commitAsync() {
        return subscribed().commit(null);
    }

    /** As {@link #commitAsync()}, for the given offsets. */
    public CompletableFuture<Void> commitAsync(SortedMap<TopicPartition, Long> offsets) {
        return subscribed().commit(offsets);
    }

    /** Allows twice the commit timeout, because a commit may queue behind one earlier request. */
    private void awaitCommit(CompletableFuture<Void> commit) {
        await(commit, GroupMember.COMMIT_TIMEOUT.multipliedBy(2), "committing offsets");
    }

    /** Returns the {@link #position} of every partition that has one, for committing in a transaction. */
    public SortedMap<TopicPartition, CommittedOffset> positions() {
        return state.read(state.buffer()::positions);
    }

    /**
     * Returns the consumer's group membership as of the last poll, for committing offsets in a transaction. End that
     * transaction before the next poll, or at the latest in the listener's onRevoked and onLost.
     *
     * @throws IllegalStateException if auto-commit is on, which would commit the offsets of aborted transactions
     */
    public GroupMembership groupMembership() {
        return subscribed().membership();
    }

    /**
     * Returns the group's committed offsets for those of the partitions that have one, whichever member owns them.
     * Waits for open transactions that include one of these offsets.
     */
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

    /**
     * Sets the position of an assigned partition, and clears the failure of the last poll. To retry, seek to the present {@link #position}:
     * a truncation below it is then still detected, unless a poll has thrown it already.
     */
    public void seek(TopicPartition partition, long offset) {
        state.update(() -> {
            if (group != null && !state.buffer().isAssigned(partition)) {
                throw new IllegalStateException("the group has not assigned " + partition + " to this consumer");
            }
            state.seek(partition, offset);
        });
        state.fetchSoon();
    }

    /**
     * Returns the fetched records, in offset order within each partition. The list is empty if none arrived within
     * {@code timeout}. An empty list may be returned sooner if a position has advanced over offsets without records,
     * such as transaction markers.
     *
     * <p>If a partition fails, the next poll throws the error. Until a seek, so does every later poll that has no
     * records from other partitions.
     *
     * <p>In a group, a poll also runs the rebalance listener and auto-commits. If the group has rejected the consumer,
     * every poll throws the error until the next subscribe.
     *
     * @throws LogTruncatedException if the log has lost records that were already read
     * @throws TopicDeletedException if an assigned topic was deleted, except in a group
     * @throws TidemarkException if a position cannot be read, for example one that is out of range with
     *     {@link ConsumerConfig.OnOutOfRange#FAIL}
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
        if (records.isEmpty()) {
            state.fetchSoon();
        }
        return records;
    }

    /**
     * Returns the offset at which the next {@link #poll} continues: after the records already returned, and after
     * skipped offsets that have no record. Returns -1 if the partition is not assigned, or its start in a group is
     * still being looked up.
     */
    public long position(TopicPartition partition) {
        return state.read(() -> state.buffer().position(partition));
    }

    /**
     * Returns the id of the topic that {@link #position} belongs to; store it with the position. Empty until a broker
     * has reported it.
     */
    public String topicId(TopicPartition partition) {
        return state.read(() -> state.buffer().topicId(partition));
    }

    /**
     * Returns the total lag of the assigned partitions: the sum of end offset (see {@link #endOf}) minus position, as
     * of the last fetches.
     */
    public long lag() {
        return state.read(state::lag);
    }

    /**
     * Returns a topic's current partitions.
     *
     * @throws TidemarkException if the topic does not exist or no broker responds
     */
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
     * Asks the partition's leader for the offset at {@code position}. LATEST is the high watermark, or with
     * READ_COMMITTED the last stable offset.
     */
    public long endOf(TopicPartition partition, LogPosition position, Duration timeout) {
        return Objects.requireNonNull(
                offsetsAt(List.of(partition), position, timeout).get(partition));
    }

    /**
     * As {@link #endOf}, for many partitions in few requests.
     *
     * @throws TidemarkException if the look-up of any partition fails
     */
    public SortedMap<TopicPartition, Long> offsetsAt(
            Collection<TopicPartition> partitions, LogPosition position, Duration timeout) {
        return lookUp(partitions, timeout, (partition, then) -> offsets.find(partition, "", position, timeout, then));
    }

    /** The partition's high watermark, whatever the isolation level: the highest offset that is a valid position. */
    public long highWatermark(TopicPartition partition, Duration timeout) {
        return Objects.requireNonNull(
                highWatermarks(List.of(partition), timeout).get(partition));
    }

    /** As {@link #highWatermark}, for many partitions in few requests. */
    public SortedMap<TopicPartition, Long> highWatermarks(Collection<TopicPartition> partitions, Duration timeout) {
        return lookUp(
                partitions, timeout, (partition, then) -> offsets.findHighWatermark(partition, "", timeout, then));
    }

    /** Starts all look-ups in one task of the loop, so that they share requests. */
    private SortedMap<TopicPartition, Long> lookUp(
            Collection<TopicPartition> partitions,
            Duration timeout,
            BiConsumer<TopicPartition, java.util.function.Consumer<Reply<Long>>> find) {
        SortedSet<TopicPartition> asked = new TreeSet<>(partitions);
        SortedMap<TopicPartition, Long> found = new TreeMap<>();
        if (asked.isEmpty()) {
            return found;
        }
        CompletableFuture<SortedMap<TopicPartition, Long>> future = new CompletableFuture<>();
        cluster.loop()
                .execute(() -> asked.forEach(partition -> find.accept(partition, reply -> {
                    if (reply instanceof Reply.Failure<Long> failure) {
                        future.completeExceptionally(failure.exception());
                    } else if (reply instanceof Reply.Value<Long> offset) {
                        found.put(partition, offset.value());
                        if (found.size() == asked.size()) {
                            future.complete(found);
                        }
                    }
                })));
        String what = asked.size() == 1 ? "offset of " + asked.first() : "offsets of " + asked.size() + " partitions";
        return await(future, timeout, "looking up the " + what);
    }

    private static <T> void complete(CompletableFuture<T> future, Reply<T> reply) {
        if (reply instanceof Reply.Value<T> response) {
            future.complete(response.value());
        } else if (reply instanceof Reply.Failure<T> failure) {
            future.completeExceptionally(failure.exception());
        }
    }

    /** @param timeout the time after which the loop fails the future; this method waits one request timeout longer */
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
