package io.tidemark.replication.follower;

import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.runtime.Invariant.InvariantBrokenException;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.follower.FetcherStep.Append;
import io.tidemark.replication.follower.FetcherStep.Pause;
import io.tidemark.replication.follower.FetcherStep.Restart;
import io.tidemark.replication.follower.FetcherStep.RestartFromTier;
import io.tidemark.replication.follower.FetcherStep.Truncate;
import io.tidemark.replication.partition.DamageStep;
import io.tidemark.replication.partition.FollowerPosition;
import io.tidemark.replication.partition.FollowerStep;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies partitions from one leader: the shell around {@link FetcherState}, on a loop of its own. One request is out at
 * a time, and the next is sent as soon as what the last one brought is appended and, in sync mode, forced. A response that
 * arrives on the loop is appended, and the next request sent, within that call; nothing keeps its batches.
 *
 * <p>Public methods return at once and may be called from any thread; what they ask for happens on the loop, in order.
 */
final class ReplicaFetcherThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcherThread.class);

    /** How long a new partition waits for the request that is out. A busy session answers sooner, and is kept. */
    private static final Duration NEW_PARTITION_PATIENCE = Duration.ofMillis(50);

    private final FetcherEnvironment environment;
    private final EventLoops.Loop loop;
    private final int leaderId;
    private final FetcherState state;
    private final ServedPartitions served;
    private final Map<TopicPartition, Partition> partitions = new HashMap<>();

    /** To be copied as soon as what they hold is flushed. */
    private final TreeMap<TopicPartition, Partition> joining = new TreeMap<>();

    /** Those that the present answer has paused. */
    private final Map<ErrorCode, List<TopicPartition>> pauses = new TreeMap<>();

    private Endpoint leader;
    private @Nullable LeaderChannel channel;

    /** Of the channel: an answer that belongs to an earlier one is ignored. */
    private int connection;

    private @Nullable Cancellable timer;
    private @Nullable Cancellable abandonment;
    private boolean reachable = true;
    private boolean sending;
    private boolean flushing;
    private boolean stopped;

    ReplicaFetcherThread(
            String name, int leaderId, Endpoint leader, FetcherConfig config, FetcherEnvironment environment) {
        this.environment = environment;
        this.leaderId = leaderId;
        this.leader = leader;
        TargetThrottle throttle = new TargetThrottle(environment.throttle(), this::isMember);
        this.state = new FetcherState(config, environment.randomness(), throttle, this::flushedOffset);
        this.served = new ServedPartitions(environment.readers(), partitions);
        this.loop = environment.channels().openLoop(name, environment.loops());
    }

    /**
     * Copies the partition from where its replica stands, if that still follows this leader. What its log has behind a damage is
     * dropped first, if nobody counts on it, and so is a log that has missed deletions. That happens here, so that no answer to an earlier fetch comes behind the cut.
     */
    void follow(Partition partition) {
        loop.execute(() -> {
            if (!stopped) {
                cutAtDamage(partition);
            }
            joining.put(partition.partition(), partition);
            join(partition, null);
        });
    }

    void unfollow(TopicPartition partition) {
        loop.execute(() -> {
            joining.remove(partition);
            drop(partition);
            pump();
        });
    }

    /** The leader may be reached there from now on: reconnects at once and forgets every backoff (grpc-java#6473). */
    void leaderAt(Endpoint endpoint) {
        loop.execute(() -> {
            leader = endpoint;
            disconnect();
            state.forgetConnection();
            state.endPauses();
            pump();
        });
    }

    /** There may be something to ask for that there was not before. */
    void lookAgain() {
        loop.execute(this::pump);
    }

    /** Stops copying; an append that runs finishes. Idempotent. */
    @Override
    public void close() {
        loop.execute(() -> {
            stopped = true;
            disconnect();
            partitions.keySet().forEach(environment.metrics()::forget);
            partitions.clear();
            joining.clear();
            cancelTimer();
            loop.close();
        });
    }

    private void cutAtDamage(Partition partition) {
        try {
            if (partition.compaction().restartIfOutdated(leaderId)) {
                drop(partition.partition());
            }
            DamageStep step = partition.cutAtDamage(leaderId);
            if (step instanceof DamageStep.Cut cut) {
                drop(partition.partition());
                LOG.warn(
                        "{} is fetched again from offset {}, because it is damaged: {}",
                        partition.partition(),
                        cut.end().offset(),
                        cut.damage().message());
            } else if (step instanceof DamageStep.Kept kept) {
                LOG.error(
                        "damaged replica {} is not truncated, because {}: {}",
                        partition.partition(),
                        kept.reason(),
                        kept.damage().message());
            }
        } catch (KafkaStorageException e) {
            stopped = true;
            environment.storageFailures().onStorageFailure(e);
        } catch (LogClosedException e) {
            LOG.debug("the log of {} is closed", partition.partition());
        }
    }

    /**
     * Its first fetch proves its whole log, the end of which another fetcher may just have appended, or have been stopped at before
     * it was flushed: that is done until it stands where it was flushed. The same covers what it wrote as a leader.
     */
    private void join(Partition partition, @Nullable FollowerPosition flushed) {
        TopicPartition name = partition.partition();
        if (joining.get(name) != partition) {
            return;
        }
        Optional<FollowerPosition> position = partition.followerPosition().filter(found -> found.leader() == leaderId);
        if (position.isPresent() && !position.get().equals(flushed)) {
            Runnable again = () -> onLoop(() -> join(partition, position.get()));
            if (awaitsFlush(partition)) {
                environment.flush().flushTransactions(partition, again);
            } else {
                environment.flush().flush(List.of(partition), again);
            }
            return;
        }
        joining.remove(name);
        if (position.isPresent()) {
            partitions.put(name, partition);
            state.add(position.get());
            if (state.isOutstanding() && abandonment == null && !stopped) {
                // The new session names all partitions again, which is worth less the more there are.
                long costMs = partitions.size() / FetcherState.PARTITIONS_PER_MS;
                abandonment = loop.schedule(NEW_PARTITION_PATIENCE.plusMillis(costMs), this::abandonRequest);
            }
        } else {
            drop(name);
        }
        pump();
    }

    /**
     * The leader holds a request for the whole fetch wait if the partitions in it are idle, and commits nothing of a partition that it
     * has just begun to lead until that is fetched. So the request is given up, and a new session names all partitions.
     */
    private void abandonRequest() {
        disconnect();
        state.forgetConnection();
        pump();
    }

    private void cancelAbandonment() {
        if (abandonment != null) {
            abandonment.cancel();
            abandonment = null;
        }
    }

    private void onLoop(Runnable task) {
        if (loop.inLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    private boolean isMember(TopicPartition name) {
        Partition partition = partitions.get(name);
        int self = environment.self().get().brokerId();
        return partition != null
                && partition.state().filter(state -> state.inIsr(self)).isPresent();
    }

    private long flushedOffset(TopicPartition name) {
        Partition partition = partitions.get(name);
        return partition == null ? 0 : partition.log().forcedEnd().offset();
    }

    private boolean hasRoom(TopicPartition name) {
        if (environment.disks().isWritable()) {
            return true;
        }
        Partition partition = partitions.get(name);
        return partition == null
                || FollowerSpace.takesAll(
                        environment.disks(), partition, environment.self().get().brokerId());
    }

    private void drop(TopicPartition partition) {
        served.onInterrupted(partition);
        state.remove(partition);
        if (partitions.remove(partition) != null) {
            environment.metrics().forget(partition);
        }
    }

    private void disconnect() {
        connection++;
        cancelAbandonment();
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Sends what is to be asked next, or comes back when there may be something. */
    private void pump() {
        if (stopped || flushing || environment.storageFailures().isTripped()) {
            return;
        }
        cancelTimer();
        long nowNs = environment.clock().monotonicNs();
        if (!state.isOutstanding()) {
            state.resumeIf(this::hasRoom);
        }
        Optional<ReplicaFetch.Request> request =
                state.nextRequest(environment.self().get(), nowNs);
        if (request.isPresent()) {
            send(served.announce(request.get()));
            return;
        }
        OptionalLong wakeAtNs = state.wakeAtNs(nowNs);
        if (wakeAtNs.isPresent()) {
            timer = loop.schedule(Duration.ofNanos(wakeAtNs.getAsLong() - nowNs), this::pump);
        }
    }

    private void send(ReplicaFetch.Request request) {
        if (channel == null) {
            channel = environment.channels().open(leaderId, leader);
        }
        int sentOn = connection;
        sending = true;
        channel.fetch(request, answer -> {
            // A channel that responds before it returns must not cause a recursion.
            if (loop.inLoop() && !sending) {
                onAnswer(sentOn, answer);
            } else {
                loop.execute(() -> onAnswer(sentOn, answer));
            }
        });
        sending = false;
    }

    private void onAnswer(int sentOn, ReplicaFetch.Answer answer) {
        if (stopped || sentOn != connection) {
            return;
        }
        cancelAbandonment();
        List<FetcherStep> steps = state.onAnswer(answer, environment.clock().monotonicNs());
        onReachability(answer.error());
        List<Partition> changed = new ArrayList<>(steps.size());
        for (FetcherStep step : steps) {
            if (!stopped) {
                carryOut(step, changed);
            }
        }
        logPauses();
        if (answer.error() == ErrorCode.NONE) {
            served.onResponse();
        }
        if (changed.isEmpty() || stopped) {
            pump();
        } else {
            flushing = true;
            changed.forEach(this::withholdIfUnflushed);
            environment.flush().flush(changed, () -> onLoop(this::onFlushed));
        }
        served.wakeConsumers();
    }

    /** Said once when it changes, however often it is tried meanwhile. */
    private void onReachability(ErrorCode error) {
        boolean failed = isChannelFailure(error);
        if (failed && reachable) {
            LOG.warn("cannot fetch from broker {} at {}: {}", leaderId, leader, error);
        } else if (!failed && !reachable) {
            LOG.info("resumed fetching from broker {} at {}", leaderId, leader);
        }
        reachable = !failed;
        if (failed) {
            disconnect();
        }
    }

    private static boolean isChannelFailure(ErrorCode error) {
        return switch (error) {
            case NONE, FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH -> false;
            default -> true;
        };
    }

    /** A fetch would acknowledge the batches of a transaction (T8). The other partitions do not wait for that fsync. */
    private void withholdIfUnflushed(Partition partition) {
        if (awaitsFlush(partition)) {
            state.onFlushing(partition.partition(), environment.clock().monotonicNs());
            environment.flush().flushTransactions(partition, () -> onLoop(() -> resumeIfFlushed(partition)));
        }
    }

    /** If the log has changed meanwhile, that change has asked for a flush of its own. */
    private void resumeIfFlushed(Partition partition) {
        if (partitions.get(partition.partition()) == partition && !awaitsFlush(partition)) {
            state.onFlushed(partition.partition(), environment.clock().monotonicNs());
            pump();
        }
    }

    private static boolean awaitsFlush(Partition partition) {
        return partition.log().transactions().awaitsFlush();
    }

    private void onFlushed() {
        flushing = false;
        pump();
    }

    private void carryOut(FetcherStep step, List<Partition> changed) {
        Partition partition = partitions.get(step.partition());
        if (step instanceof Pause pause) {
            onPause(pause);
        } else if (partition != null && step instanceof Append append && !hasRoom(step.partition())) {
            int markerBytes = FollowerSpace.markerBytes(
                    environment.disks(), partition, append.result().batches());
            // The leader tells a log start only once, so the rest of the answer counts.
            apply(append.limitedTo(markerBytes), partition, changed);
            // After a marker it asks for records once more: only such a fetch tells the leader that it has the marker.
            if (markerBytes == 0 && !isEmptyAppend(step)) {
                state.onNoRoom(step.partition());
            }
        } else if (partition != null && step instanceof RestartFromTier restart) {
            restartFromTier(restart, partition, changed);
        } else if (partition != null) {
            apply(step, partition, changed);
        }
    }

    /** The other partitions go on while the store is read. */
    private void restartFromTier(RestartFromTier step, Partition partition, List<Partition> changed) {
        // A point that was loaded for an earlier response must not move an emptied log back.
        long lowest = Math.min(step.tierEndOffset(), partition.log().startOffset());
        Optional<RestartPoint> point = partition
                .tier()
                .takeRestartPoint(step.tierEndOffset(), step.sent())
                .filter(found -> found.offset() >= lowest);
        if (point.isPresent()) {
            apply(
                    step,
                    partition,
                    changed,
                    () -> partition.restartFromTier(step.asked().currentLeaderEpoch(), point.get()));
        } else {
            onPause(state.pauseAfterFailure(
                    step.partition(), environment.clock().monotonicNs(), ErrorCode.OFFSET_NOT_AVAILABLE));
        }
    }

    private void apply(FetcherStep step, Partition partition, List<Partition> changed) {
        apply(step, partition, changed, () -> touchLog(step, partition));
    }

    private void apply(FetcherStep step, Partition partition, List<Partition> changed, Supplier<FollowerStep> change) {
        FollowerStep outcome = served.apply(step, partition, () -> guarded(step, change));
        if (outcome instanceof FollowerStep.Done && !isEmptyAppend(step)) {
            changed.add(partition);
        }
        if (!stopped) {
            settle(step, outcome);
        }
        if (outcome instanceof FollowerStep.Refused) {
            // It may stand where another has brought it.
            changed.add(partition);
            partition.followerPosition().ifPresent(state::standsAt);
        }
    }

    private static boolean isEmptyAppend(FetcherStep step) {
        return step instanceof Append append && !append.result().batches().hasRemaining();
    }

    private FollowerStep touchLog(FetcherStep step, Partition partition) {
        if (step instanceof Append append) {
            return partition.appendAsFollower(append.asked().currentLeaderEpoch(), append.result());
        }
        if (step instanceof Truncate truncate) {
            LOG.info("{} diverges from its leader {}: {}", step.partition(), leaderId, truncate.diverging());
            return partition.truncateAsFollower(truncate.asked().currentLeaderEpoch(), truncate.diverging());
        }
        Restart restart = (Restart) step;
        LOG.info("truncating {} fully to the leader's log start offset {}", step.partition(), restart.logStartOffset());
        return partition.restartAsFollower(restart.asked().currentLeaderEpoch(), restart.logStartOffset());
    }

    /** A failure of one partition is that partition's alone; a disk's or the design's is everybody's. */
    private FollowerStep guarded(FetcherStep step, Supplier<FollowerStep> change) {
        try {
            return change.get();
        } catch (KafkaStorageException e) {
            stopped = true;
            environment.storageFailures().onStorageFailure(e);
            return new FollowerStep.Refused(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
        } catch (InvariantBrokenException e) {
            stopped = true;
            throw e;
        } catch (RuntimeException e) {
            LOG.error("{} cannot apply the fetch response of broker {}", step.partition(), leaderId, e);
            return new FollowerStep.Refused(ErrorCode.UNKNOWN_SERVER_ERROR, e.toString());
        }
    }

    private void settle(FetcherStep step, FollowerStep outcome) {
        if (outcome instanceof FollowerStep.Refused refused) {
            // An outdated replica refuses every response, perhaps for days, and has said so once.
            if (refused.error() != ErrorCode.OFFSET_NOT_AVAILABLE) {
                LOG.warn("{} from broker {}: {} {}", step.partition(), leaderId, refused.error(), refused.message());
            }
            environment.metrics().refused(refused.error());
        }
        Optional<Pause> pause = state.onStep(step, outcome, environment.clock().monotonicNs());
        if (pause.isPresent()) {
            onPause(pause.get());
        } else if (outcome instanceof FollowerStep.Done done && step instanceof Append append) {
            long lagRecords = append.result().highWatermark() - done.end().offset();
            environment.metrics().fetched(step.partition(), lagRecords);
        }
    }

    private void onPause(Pause pause) {
        served.onInterrupted(pause.partition());
        pauses.computeIfAbsent(pause.reason(), reason -> new ArrayList<>()).add(pause.partition());
        environment.metrics().failed(pause.partition());
    }

    /** A line for each reason: a leader that has not heard of its election yet refuses thousands of partitions. */
    private void logPauses() {
        pauses.forEach((reason, names) -> LOG.info(
                "pausing fetches of {} (and {} more) from broker {}: {}",
                names.getFirst(),
                names.size() - 1,
                leaderId,
                reason));
        pauses.clear();
    }
}
