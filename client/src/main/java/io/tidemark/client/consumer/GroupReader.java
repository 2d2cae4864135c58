package io.tidemark.client.consumer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.group.GroupMapper;
import io.tidemark.client.group.GroupMember;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer's membership in one group. The member runs on the loop and queues assignment changes; {@link #poll}
 * applies them on the application's thread before it takes records. So the assignment changes only inside a poll, when
 * the records of earlier polls have been processed.
 */
final class GroupReader implements GroupMember.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReader.class);
    /** How often a waiting poll wakes up, to auto-commit and to record that the application is alive. */
    private static final long WAKE_UP_NS = Duration.ofMillis(100).toNanos();

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    private final GroupConfig config;
    private final ClusterClient cluster;
    private final ReadState state;
    private final GroupCalls calls;
    private final GroupMember member;
    private final OffsetFinder offsets;

    // Under the lock of the state.
    private final Deque<Runnable> changes = new ArrayDeque<>();
    private @Nullable TidemarkException failure;
    private boolean isLossPending;
    private boolean stalled;
    private boolean ended;
    private long lastPollNs;
    /**
     * The member epoch of the last assignment that a poll applied. A later epoch could cover partitions that other
     * members owned in between.
     */
    private int appliedEpoch;
    /** The thread that got records from the last poll, until the next poll. */
    private @Nullable Thread processor;

    private volatile RebalanceListener listener = new RebalanceListener() {};
    private volatile Consumer<GroupMember> subscription = member -> {};
    private volatile boolean inListener;
    private volatile CompletableFuture<?> autoCommit = CompletableFuture.completedFuture(null);
    private volatile long lastAutoCommitNs;
    /** Used on the loop alone. */
    private Cancellable stallTimer = () -> {};

    GroupReader(GroupConfig config, Isolation isolation, ClusterClient cluster, ReadState state) {
        this.config = config;
        this.cluster = cluster;
        this.state = state;
        this.calls = new GroupCalls(cluster);
        this.member = new GroupMember(config.member(), calls, this);
        this.offsets = new OffsetFinder(cluster, isolation);
        this.lastAutoCommitNs = nowNs();
    }

    GroupConfig config() {
        return config;
    }

    String lastProblem() {
        return member.lastProblem();
    }

    GroupMembership membership() {
        if (config.autoCommitInterval().isPresent()) {
            throw new IllegalStateException("offsets in a transaction need enable.auto.commit=false");
        }
        return new GroupMembership(
                config.group(),
                member.memberId(),
                state.read(() -> appliedEpoch),
                config.instanceId().orElse(""));
    }

    void subscribe(Consumer<GroupMember> next, RebalanceListener nextListener) {
        subscription = next;
        listener = nextListener;
        state.update(() -> {
            failure = null;
            join();
        });
    }

    private void join() {
        stalled = false;
        lastPollNs = nowNs();
        cluster.loop().execute(() -> {
            subscription.accept(member);
            checkStall();
        });
    }

    /** On the loop. Heartbeats would keep a member in the group whose application is stuck, so it leaves until the next poll. */
    private void checkStall() {
        stallTimer.cancel();
        state.update(() -> {
            Duration left = config.rebalanceTimeout().minusNanos(nowNs() - lastPollNs);
            if (ended || failure != null) {
                return;
            }
            if (left.compareTo(Duration.ZERO) > 0) {
                stallTimer = cluster.loop().schedule(left, this::checkStall);
                return;
            }
            LOG.warn(
                    "no poll for {} ms: the consumer leaves its group",
                    config.rebalanceTimeout().toMillis());
            stalled = true;
            lost(new TreeSet<>());
            member.leave(() -> {});
        });
    }

    List<ConsumerRecord> poll(Duration timeout, int maxRecords) {
        if (inListener) {
            throw new IllegalStateException("a rebalance listener must not poll");
        }
        long startNs = nowNs();
        while (true) {
            Runnable change = state.read(this::nextChange);
            if (change != null) {
                change.run();
                continue;
            }
            autoCommitIfDue();
            long leftNs = timeout.toNanos() - (nowNs() - startNs);
            List<ConsumerRecord> records = state.read(() -> take(leftNs, maxRecords));
            if (records != null) {
                return records;
            }
        }
    }

    private @Nullable Runnable nextChange() {
        processor = null;
        lastPollNs = nowNs();
        if (ended) {
            return null;
        }
        if (stalled) {
            join();
        }
        return changes.poll();
    }

    /** Null if the poll is not over. */
    private @Nullable List<ConsumerRecord> take(long leftNs, int maxRecords) {
        boolean waited = state.await(
                () -> !changes.isEmpty() || failure != null || ended || isReadable(), Math.min(leftNs, WAKE_UP_NS));
        if (!waited || ended || state.isClosed()) {
            return List.of();
        }
        if (!changes.isEmpty()) {
            return null;
        }
        if (failure != null) {
            throw failure;
        }
        if (!isReadable()) {
            return leftNs > WAKE_UP_NS ? null : List.of();
        }
        List<ConsumerRecord> records = state.take(maxRecords);
        processor = Thread.currentThread();
        return records;
    }

    private boolean isReadable() {
        return state.isReady() && !member.isSessionOver();
    }

    @Override
    public void assigned(SortedMap<TopicPartition, GroupMember.Assigned> partitions) {
        int epoch = member.epoch();
        state.update(() -> changes.add(() -> {
            state.update(() -> {
                appliedEpoch = epoch;
                partitions.forEach(this::start);
            });
            state.fetchSoon();
            notify(listener::onAssigned, new TreeSet<>(partitions.keySet()));
        }));
    }

    private void start(TopicPartition partition, GroupMember.Assigned assigned) {
        CommittedOffset committed = assigned.committed().orElse(null);
        if (committed != null) {
            state.buffer().resume(partition, committed);
        } else if (config.whenNoOffset() instanceof StartAt.Offset given) {
            state.buffer().seek(partition, given.offset(), assigned.topicId());
        } else {
            long version = state.buffer().addWithoutPosition(partition, assigned.topicId());
            if (config.whenNoOffset() == StartAt.Edge.EARLIEST) {
                state.buffer().followLogStart(partition);
            }
            cluster.loop().execute(() -> lookUpStart(partition, assigned.topicId(), version));
        }
    }

    /** On the loop. Each partition retries independently, for as long as it has no leader. */
    private void lookUpStart(TopicPartition partition, String topicId, long version) {
        if (!state.read(() -> state.buffer().isCurrent(partition, version))) {
            return;
        }
        LogPosition position = config.whenNoOffset() instanceof StartAt.Timestamp time
                ? LogPosition.atTime(time.timestampMs())
                : config.whenNoOffset() == StartAt.Edge.LATEST ? LogPosition.LATEST : LogPosition.EARLIEST;
        offsets.find(partition, topicId, position, LOOKUP_TIMEOUT, reply -> {
            if (reply instanceof Reply.Value<Long> found) {
                state.reset(partition, version, found.value());
            } else if (reply instanceof Reply.Failure<Long> refusal) {
                if (!refusal.error().isRetriable()) {
                    state.failed(partition, version, refusal.exception());
                }
                cluster.loop().schedule(cluster.retries().longest(), () -> lookUpStart(partition, topicId, version));
            }
        });
    }

    @Override
    public void revoke(SortedSet<TopicPartition> partitions, Runnable done) {
        state.update(() -> changes.add(() -> giveUp(partitions, true, done)));
    }

    /** If the listener throws, nothing is committed: it may have failed to finish the records. */
    private void giveUp(SortedSet<TopicPartition> partitions, boolean mayCommit, Runnable done) {
        try {
            notify(listener::onRevoked, partitions);
            if (mayCommit && config.autoCommitInterval().isPresent()) {
                autoCommit();
            }
        } finally {
            state.update(() -> state.retain(partition -> !partitions.contains(partition)));
            cluster.loop().execute(done);
        }
    }

    /** Changes that the application has not seen are dropped, and the listener gets the partitions that it knows. */
    @Override
    public void lost(SortedSet<TopicPartition> partitions) {
        state.update(() -> {
            isLossPending = true;
            changes.clear();
            changes.add(this::applyLoss);
        });
    }

    private void applyLoss() {
        notify(listener::onLost, state.read(() -> {
            SortedSet<TopicPartition> known = state.buffer().partitions();
            state.retain(partition -> false);
            isLossPending = false;
            appliedEpoch = 0;
            cluster.loop().execute(member::resume);
            return known;
        }));
    }

    /** The group may return lost partitions in the same epoch. Their offsets must be fetched after the application's last transaction. */
    @Override
    public boolean acceptsPartitions() {
        return config.autoCommitInterval().isPresent() || !state.read(() -> isLossPending);
    }

    @Override
    public void failed(TidemarkException why) {
        state.update(() -> failure = why);
    }

    private void notify(Consumer<SortedSet<TopicPartition>> method, SortedSet<TopicPartition> partitions) {
        if (partitions.isEmpty() || inListener) {
            return;
        }
        inListener = true;
        try {
            method.accept(new TreeSet<>(partitions));
        } finally {
            inListener = false;
        }
    }

    private void autoCommitIfDue() {
        Duration interval = config.autoCommitInterval().orElse(null);
        if (interval != null && autoCommit.isDone() && nowNs() - lastAutoCommitNs >= interval.toNanos()) {
            autoCommit();
        }
    }

    private void autoCommit() {
        lastAutoCommitNs = nowNs();
        autoCommit = commit(null).exceptionally(why -> {
            LOG.warn("an automatic commit failed, so records may be read again: {}", why.getMessage());
            return null;
        });
    }

    /** @param given null for the positions of all partitions */
    CompletableFuture<Void> commit(@Nullable SortedMap<TopicPartition, Long> given) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        state.update(() -> {
            SortedMap<TopicPartition, CommittedOffset> chosen =
                    given == null ? state.buffer().positions() : withEpochs(given);
            TidemarkException refusal = refusal(chosen.keySet());
            if (refusal != null) {
                result.completeExceptionally(refusal);
                return;
            }
            cluster.loop()
                    .execute(() -> member.commit(chosen, reply -> {
                        if (reply instanceof Reply.Failure<?> failed) {
                            result.completeExceptionally(failed.exception());
                        } else {
                            result.complete(null);
                        }
                    }));
        });
        return result;
    }

    /**
     * Rejects a commit of partitions that are unassigned or lost. The member cannot check that: it may own them again
     * while the positions are still the old ones.
     */
    private @Nullable TidemarkException refusal(Collection<TopicPartition> partitions) {
        SortedSet<TopicPartition> foreign = new TreeSet<>(partitions);
        foreign.removeAll(state.buffer().partitions());
        if (!foreign.isEmpty()) {
            return new TidemarkException(
                    ErrorCode.STALE_MEMBER_EPOCH, foreign.first() + " is not assigned to this consumer");
        }
        return isLossPending && !partitions.isEmpty()
                ? new TidemarkException(
                        ErrorCode.FENCED_MEMBER_EPOCH, "the consumer lost its partitions; poll to join again")
                : null;
    }

    /** The leader epoch is known only at a partition's position. */
    private SortedMap<TopicPartition, CommittedOffset> withEpochs(SortedMap<TopicPartition, Long> given) {
        SortedMap<TopicPartition, CommittedOffset> positions = state.buffer().positions();
        SortedMap<TopicPartition, CommittedOffset> chosen = new TreeMap<>();
        given.forEach((partition, offset) -> {
            if (offset < 0) {
                throw new IllegalArgumentException("the offset of " + partition + " is negative");
            }
            CommittedOffset position = positions.get(partition);
            chosen.put(
                    partition,
                    position != null && position.offset() == offset
                            ? position
                            : CommittedOffset.of(state.buffer().topicId(partition), offset, -1));
        });
        return chosen;
    }

    /** On the loop. */
    void fetchOffsets(
            List<TopicPartition> partitions, Consumer<Reply<SortedMap<TopicPartition, CommittedOffset>>> callback) {
        calls.call(
                config.group(),
                GroupMapper.fetchStableOffsets(config.group(), partitions),
                GroupMember.COMMIT_TIMEOUT,
                callback);
    }

    /** Gives up all partitions and leaves; {@code left} runs on the loop, also if the listener throws. */
    void end(Runnable left) {
        boolean isProcessed = state.read(() -> {
            ended = true;
            Thread last = processor;
            return last == null || last.equals(Thread.currentThread()) || !last.isAlive();
        });
        try {
            if (state.read(() -> isLossPending)) {
                applyLoss();
            }
            giveUp(state.read(state.buffer()::partitions), isProcessed, () -> {});
        } finally {
            cluster.loop().execute(() -> member.leave(left));
        }
    }

    /** On the loop. Fails the commits that are still open. */
    void close() {
        stallTimer.cancel();
        member.close();
        calls.close();
        offsets.close();
    }

    private long nowNs() {
        return cluster.clock().monotonicNs();
    }
}
