package io.tidemark.client.group;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.Heartbeat.Assignment;
import io.tidemark.client.group.Heartbeat.PartitionId;
import io.tidemark.client.group.Heartbeat.Subscription;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a consumer group (KIP-848). It reads no records: its {@link Owner} does. Confined to the cluster's loop, where it also calls
 * its owner and all callbacks. It joins again by itself after it was fenced.
 */
public final class GroupMember {
    /** How long a commit is retried. */
    public static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(20);
    private static final Cancellable NOTHING = () -> {};

    private final Settings settings;
    private final GroupCalls calls;
    private final ClusterClient cluster;
    private final Owner owner;
    private final String memberId;
    private final CommitQueue commits = new CommitQueue(this::sendCommit);
    /** The partitions that the owner was given and has not released. */
    private final SortedMap<TopicPartition, PartitionId> held = new TreeMap<>();
    /** Not empty while the member is leaving. */
    private final List<Runnable> afterLeave = new ArrayList<>();

    private @Nullable Subscription subscription;
    private Assignment assignment = new Assignment(new TreeSet<>(), new TreeMap<>());
    private int epoch = Heartbeat.JOIN;
    /** Counts the memberships that have ended, so that callbacks of an earlier one are ignored. */
    private long resets;

    private long sequence;
    private boolean revoking;
    private @Nullable Cancellable heartbeat;
    private @Nullable Cancellable offsetFetch;
    private Cancellable nextHeartbeat = NOTHING;
    private Cancellable session = NOTHING;
    private Cancellable metadataWatch = NOTHING;
    private volatile long sessionEndNs;
    private volatile String lastProblem = "";

    /**
     * The member's identity and settings.
     *
     * @param instanceId present for a static member
     * @param rebalanceTimeout how long the owner may take to give up partitions
     * @param assignor "uniform" or "range"; empty for the broker's default
     */
    public record Settings(
            String group, String clientId, Optional<String> instanceId, Duration rebalanceTimeout, String assignor) {
        public Settings {
            if (group.isEmpty() || instanceId.filter(String::isEmpty).isPresent()) {
                throw new IllegalArgumentException("a group's name and an instance id must not be empty");
            }
            if (rebalanceTimeout.toMillis() <= 0 || rebalanceTimeout.toMillis() > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("the rebalance timeout must be between 1 ms and 24 days");
            }
        }
    }

    /** A partition's topic id, and the group's offset in that topic if it has one. */
    public record Assigned(String topicId, Optional<CommittedOffset> committed) {}

    /** Reads the member's partitions. It may call the member from these methods. No set of partitions is empty. */
    public interface Owner {
        /** These partitions are added. */
        void assigned(SortedMap<TopicPartition, Assigned> partitions);

        /** Stop reading these, commit, and run {@code done} on the loop. They are released once the commits so far have ended. */
        void revoke(SortedSet<TopicPartition> partitions, Runnable done);

        /** All partitions, also those being revoked, may have other owners already. They cannot be committed. */
        void lost(SortedSet<TopicPartition> partitions);

        /** False while the owner may still commit offsets of lost partitions in a transaction; it then calls {@link #resume}. */
        default boolean acceptsPartitions() {
            return true;
        }

        /**
         * Reports an error that is not retriable, after {@link #lost} if the member had partitions. The member is idle
         * until it subscribes again.
         */
        void failed(TidemarkException failure);
    }

    public GroupMember(Settings settings, GroupCalls calls, Owner owner) {
        this.settings = settings;
        this.calls = calls;
        this.cluster = calls.cluster();
        this.owner = owner;
        this.memberId =
                new UUID(cluster.randomness().nextLong(), cluster.randomness().nextLong()).toString();
    }

    public String memberId() {
        return memberId;
    }

    /** The member epoch; 0 unless it has joined. */
    public int epoch() {
        return epoch;
    }

    /**
     * Whether the session has expired, so that the partitions may have other owners. After a process pause this is true
     * before the loop notices. Callable from any thread.
     */
    public boolean isSessionOver() {
        return cluster.clock().monotonicNs() - sessionEndNs >= 0;
    }

    /** Why heartbeats have been failing for ten seconds, or empty. Any thread. */
    public String lastProblem() {
        return lastProblem;
    }

    /** Joins the group, or replaces the subscription. */
    public void subscribe(Collection<String> topics) {
        subscribe(new Subscription(List.copyOf(new TreeSet<>(topics)), ""));
    }

    /** As {@link #subscribe}, to all topics whose whole name matches an RE2 expression. */
    public void subscribePattern(String pattern) {
        subscribe(new Subscription(List.of(), pattern));
    }

    private void subscribe(Subscription next) {
        if (subscription == null) {
            // Keeps brokers and topic ids current for the owner, whose topics may be created again.
            metadataWatch = cluster.watch(() -> {});
        }
        subscription = next;
        sendHeartbeat();
    }

    /**
     * Commits offsets of partitions that the owner holds. Commits are applied in order. An offset without a topic id gets that of the
     * assignment. The callback gets what was stored, and runs at once if the commit is refused here.
     */
    public void commit(
            SortedMap<TopicPartition, CommittedOffset> offsets,
            Consumer<Reply<SortedMap<TopicPartition, CommittedOffset>>> callback) {
        SortedMap<TopicPartition, CommittedOffset> bound = new TreeMap<>();
        for (var entry : offsets.entrySet()) {
            PartitionId id = held.get(entry.getKey());
            CommittedOffset offset = entry.getValue();
            if (id == null) {
                callback.accept(
                        Reply.failed(ErrorCode.STALE_MEMBER_EPOCH, entry.getKey() + " is not assigned to this member"));
                return;
            }
            String topicId = offset.topicId().isEmpty() ? id.topicId() : offset.topicId();
            bound.put(
                    entry.getKey(),
                    new CommittedOffset(topicId, offset.offset(), offset.leaderEpoch(), offset.metadata(), 0));
        }
        commits.add(bound, callback);
    }

    private Cancellable sendCommit(
            SortedMap<TopicPartition, CommittedOffset> offsets,
            Consumer<Reply<SortedMap<TopicPartition, ErrorCode>>> callback) {
        String instanceId = settings.instanceId().orElse("");
        return calls.call(
                settings.group(),
                GroupMapper.commit(settings.group(), memberId, epoch, instanceId, offsets),
                COMMIT_TIMEOUT,
                reply -> {
                    if (reply instanceof Reply.Failure<?> failure && isFenced(failure.error())) {
                        sendHeartbeat();
                    }
                    callback.accept(reply);
                });
    }

    /**
     * Waits for the commits so far, then leaves; the owner must have stopped reading, and is not called. A static member's partitions stay
     * reserved for its session timeout. The callback also runs if the coordinator cannot be reached.
     */
    public void leave(Runnable callback) {
        if (subscription == null && afterLeave.isEmpty()) {
            callback.run();
            return;
        }
        stop();
        afterLeave.add(callback);
        if (afterLeave.size() == 1) {
            commits.afterAll(this::sendLeave);
        }
    }

    private void sendLeave() {
        reset("the member has left the group");
        int leave = settings.instanceId().isPresent() ? Heartbeat.LEAVE_TEMPORARILY : Heartbeat.LEAVE;
        Heartbeat request = new Heartbeat(settings, memberId, leave, null, new TreeSet<>(), ++sequence);
        calls.call(settings.group(), GroupMapper.heartbeat(request), LEAVE_TIMEOUT, reply -> {
            List<Runnable> callbacks = List.copyOf(afterLeave);
            afterLeave.clear();
            sendHeartbeat();
            callbacks.forEach(Runnable::run);
        });
    }

    /** Removes a member that this one replaces, so that its session need not expire. The callback runs whatever the outcome. */
    public Cancellable remove(String previousMemberId, Runnable callback) {
        Heartbeat request = new Heartbeat(settings, previousMemberId, Heartbeat.LEAVE, null, new TreeSet<>(), 0);
        return calls.call(settings.group(), GroupMapper.heartbeat(request), CALL_TIMEOUT, reply -> callback.run());
    }

    /** Stops without leaving, as a crash would, and fails open commits. The owner is not called. */
    public void close() {
        stop();
        reset("the member is closed");
    }

    private void stop() {
        subscription = null;
        metadataWatch.cancel();
        cancelCalls();
        held.clear();
    }

    private void cancelCalls() {
        resets++;
        session.cancel();
        nextHeartbeat.cancel();
        cancelOffsetFetch();
        if (heartbeat != null) {
            heartbeat.cancel();
            heartbeat = null;
        }
    }

    private void cancelOffsetFetch() {
        if (offsetFetch != null) {
            offsetFetch.cancel();
            offsetFetch = null;
        }
    }

    private void reset(String why) {
        cancelCalls();
        held.clear();
        assignment = new Assignment(new TreeSet<>(), new TreeMap<>());
        epoch = Heartbeat.JOIN;
        revoking = false;
        commits.fail(ErrorCode.FENCED_MEMBER_EPOCH, why);
    }

    /** Includes partitions that the owner has not been given yet, so that the coordinator gives them to nobody else. */
    private SortedSet<PartitionId> owned() {
        SortedSet<PartitionId> owned = new TreeSet<>(assignment.partitions());
        owned.addAll(held.values());
        return owned;
    }

    private void sendHeartbeat() {
        if (subscription == null || heartbeat != null || !afterLeave.isEmpty()) {
            return;
        }
        nextHeartbeat.cancel();
        Heartbeat request = new Heartbeat(settings, memberId, epoch, subscription, owned(), ++sequence);
        long sentNs = cluster.clock().monotonicNs();
        heartbeat = calls.call(settings.group(), GroupMapper.heartbeat(request), CALL_TIMEOUT, reply -> {
            heartbeat = null;
            if (reply instanceof Reply.Value<Heartbeat.Response> response) {
                onHeartbeat(request, sentNs, response.value());
            } else if (reply instanceof Reply.Failure<?> failure) {
                onFailure(failure, this::sendHeartbeat);
            }
        });
    }

    private void onHeartbeat(Heartbeat request, long sentNs, Heartbeat.Response response) {
        lastProblem = "";
        epoch = response.epoch();
        // The coordinator's timer started after the request was sent, so this one ends first.
        sessionEndNs = sentNs + response.sessionTimeout().toNanos();
        if (isSessionOver()) {
            rejoin("the response to a heartbeat came after the session timeout");
            return;
        }
        Duration elapsed = Duration.ofNanos(cluster.clock().monotonicNs() - sentNs);
        session.cancel();
        session = cluster.loop()
                .schedule(
                        response.sessionTimeout().minus(elapsed),
                        () -> rejoin("no heartbeat succeeded within the session timeout"));
        Assignment next = response.assignment();
        if (next != null && !next.equals(assignment)) {
            assignment = next;
            cancelOffsetFetch();
        }
        boolean isCurrent = request.owned().equals(owned())
                && request.subscription() != null
                && request.subscription().equals(subscription);
        Duration wait = isCurrent ? response.interval().minus(elapsed) : Duration.ZERO;
        nextHeartbeat =
                cluster.loop().schedule(wait.compareTo(MIN_INTERVAL) < 0 ? MIN_INTERVAL : wait, this::sendHeartbeat);
        reconcile();
    }

    /** The owner accepts partitions again. */
    public void resume() {
        if (subscription != null) {
            reconcile();
        }
    }

    /**
     * Revokes before it adds, because a re-created topic's partitions have the same names as those that they replace.
     */
    private void reconcile() {
        if (revoking || offsetFetch != null) {
            return;
        }
        SortedSet<TopicPartition> revoked = new TreeSet<>(held.keySet());
        revoked.removeIf(partition -> assignment.partitions().contains(held.get(partition)));
        SortedMap<TopicPartition, PartitionId> added = new TreeMap<>();
        assignment.names().forEach((id, partition) -> added.put(partition, id));
        added.keySet().removeAll(held.keySet());
        if (!revoked.isEmpty()) {
            revoking = true;
            long membership = resets;
            owner.revoke(new TreeSet<>(revoked), () -> release(revoked, membership));
        } else if (!added.isEmpty() && owner.acceptsPartitions()) {
            offsetFetch = calls.call(
                    settings.group(),
                    GroupMapper.fetchStableOffsets(settings.group(), added.keySet()),
                    CALL_TIMEOUT,
                    reply -> onOffsets(added, reply));
        }
    }

    /** Waits again if commits were added meanwhile: the new owner must not start before the last of them is stored. */
    private void release(SortedSet<TopicPartition> revoked, long membership) {
        if (membership != resets) {
            return;
        }
        if (commits.concerns(revoked)) {
            commits.afterAll(() -> release(revoked, membership));
            return;
        }
        held.keySet().removeAll(revoked);
        revoking = false;
        sendHeartbeat();
        reconcile();
    }

    private void onOffsets(
            SortedMap<TopicPartition, PartitionId> added, Reply<SortedMap<TopicPartition, CommittedOffset>> reply) {
        offsetFetch = null;
        if (reply instanceof Reply.Value<SortedMap<TopicPartition, CommittedOffset>> offsets) {
            SortedMap<TopicPartition, Assigned> partitions = new TreeMap<>();
            added.forEach((partition, id) -> partitions.put(
                    partition,
                    new Assigned(
                            id.topicId(),
                            Optional.ofNullable(offsets.value().get(partition))
                                    .filter(offset -> offset.topicId().equals(id.topicId())))));
            held.putAll(added);
            owner.assigned(partitions);
        } else if (reply instanceof Reply.Failure<?> failure) {
            onFailure(failure, this::reconcile);
        }
    }

    private void onFailure(Reply.Failure<?> failure, Runnable retry) {
        if (GroupCalls.isRetriable(failure)) {
            lastProblem = failure.error() + ": " + failure.message();
            LOG.warn("member {} retries a request to its group: {}", memberId, lastProblem);
            retry.run();
        } else if (epoch != Heartbeat.JOIN && isFenced(failure.error())) {
            rejoin(failure.message());
        } else {
            SortedSet<TopicPartition> lost = new TreeSet<>(held.keySet());
            // Leaving spares the others the session timeout, if the coordinator still accepts it.
            leave(() -> {});
            lose(lost, failure.message());
            owner.failed(failure.exception());
        }
    }

    private static boolean isFenced(ErrorCode error) {
        return error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.FENCED_MEMBER_EPOCH
                || error == ErrorCode.STALE_MEMBER_EPOCH
                || error == ErrorCode.GROUP_ID_NOT_FOUND;
    }

    private void rejoin(String why) {
        LOG.warn("member {} lost its partitions and joins again: {}", memberId, why);
        lose(new TreeSet<>(held.keySet()), why);
        sendHeartbeat();
    }

    private void lose(SortedSet<TopicPartition> partitions, String why) {
        reset("the member lost its partitions: " + why);
        if (!partitions.isEmpty()) {
            owner.lost(partitions);
        }
    }
}
