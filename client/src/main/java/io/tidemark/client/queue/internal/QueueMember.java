package io.tidemark.client.queue.internal;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member of a queue. It acquires records only on demand, renews them until they are acknowledged, and follows them to a new leader.
 * It never blocks. Confined to the cluster's loop, where it also calls its owner and all callbacks, which may call it in turn.
 */
public final class QueueMember {
    /** Well within the 5 s for which a new leader keeps a member's records, and the 3 s after a broken stream. */
    private static final long RENEWAL_MS = 1_000;

    /** An owner that wants nothing for so long is busy, and other members should get the records. */
    private static final Duration LINGER = Duration.ofMillis(50);

    /** How long a slow leader may keep the repeated records of others from the owner. */
    private static final Duration ISOLATION_WAIT = Duration.ofSeconds(1);

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);

    private final Settings settings;
    private final ClusterClient cluster;
    private final Owner owner;
    private final QueueWire.Member member;
    private final Holds holds = new Holds();
    private final QueueHeartbeats heartbeats;
    private final QueueLeaders leaders;
    private final SortedMap<String, String> topicNames = new TreeMap<>();

    /** By response. They are never merged, since a leader sends a record's last attempt alone. */
    private final Deque<List<HeldRecord>> arrived = new ArrayDeque<>();

    private SortedSet<Partition> assignment = new TreeSet<>();
    private Cancellable metadataWatch = () -> {};
    private Cancellable linger = () -> {};
    private Cancellable isolationTimer = () -> {};
    private Cancellable leaveTimer = () -> {};
    private @Nullable Runnable afterLeave;
    private long renewalMs = RENEWAL_MS;
    private long responses;
    private int wanted;
    private boolean isActive;
    private boolean isStepQueued;
    private boolean isRenewing;
    private boolean isClosed;

    /**
     * What a member reads, and how.
     *
     * @param maxBytes of one response, and of the records that are decoded from it; the first batch and the last record may exceed it
     * @param maxHold a record that is not acknowledged within this time is released
     * @param keepsSurplus whether records that nobody wants yet wait 50 ms for a demand, or are returned at once
     */
    public record Settings(
            String queue, List<String> topics, String clientId, int maxBytes, Duration maxHold, boolean keepsSurplus) {}

    /** Processes the member's records. */
    public interface Owner {
        /** At least one, and at most the demand, which is used up. */
        void onRecords(List<HeldRecord> records);

        /** An error that needs a person, such as a missing right. The member keeps trying, and may report it again. */
        void onFailure(Reply.Failure<?> failure);
    }

    public QueueMember(Settings settings, ClusterClient cluster, GroupCalls calls, Owner owner) {
        this.settings = settings;
        this.cluster = cluster;
        this.owner = owner;
        UUID id = new UUID(cluster.randomness().nextLong(), cluster.randomness().nextLong());
        this.member = new QueueWire.Member(settings.queue(), id.toString());
        this.heartbeats = new QueueHeartbeats(member, settings, calls, cluster.loop(), this::onAssigned, this::report);
        this.leaders =
                new QueueLeaders(new LeaderSession.Shared(member, settings.maxBytes(), cluster, holds, new Sessions()));
    }

    public String memberId() {
        return member.id();
    }

    /** The member epoch; 0 unless it has joined. */
    public int epoch() {
        return heartbeats.epoch();
    }

    /** Why heartbeats are failing, or empty. Any thread. */
    public String lastProblem() {
        return heartbeats.lastProblem();
    }

    /** Joins the queue; to be called once. */
    public void start() {
        metadataWatch = cluster.watch(this::followMetadata);
        followMetadata();
        heartbeats.send();
    }

    /** Allows one call of {@link Owner#onRecords}. Replaces a demand that is not used up; 0 withdraws it. */
    public void demand(int maxRecords) {
        if (isClosed || afterLeave != null || maxRecords == wanted) {
            return;
        }
        wanted = maxRecords;
        isActive = true;
        linger.cancel();
        if (wanted == 0) {
            linger = cluster.loop().schedule(LINGER, this::rest);
        }
        stepSoon();
    }

    /**
     * Acknowledges a record, with retries for 30 s.
     *
     * @param type any but RENEW
     * @param delayMs of a release, or {@link QueueWire#QUEUE_DELAY}
     * @param callback runs once, later: with NONE when the outcome is stored, with INVALID_RECORD_STATE if the member does not hold the record
     *     (perhaps because an earlier attempt of this release succeeded), with REQUEST_TIMED_OUT if nothing is known, or with a refusal
     */
    public void acknowledge(Hold hold, AckType type, int delayMs, Consumer<ErrorCode> callback) {
        holds.acknowledge(hold, type, delayMs, nowNs(), error -> cluster.loop().execute(() -> callback.accept(error)));
        stepSoon();
    }

    /** Releases the unacknowledged records, waits up to 10 s for all acknowledgements, and leaves. To be called once. */
    public void leave(Runnable callback) {
        afterLeave = callback;
        rest();
        returnSurplus();
        holds.review(Duration.ZERO, nowNs());
        leaveTimer = cluster.loop().schedule(LEAVE_TIMEOUT, () -> leaveNow(callback));
    }

    private void leaveNow(Runnable callback) {
        close();
        heartbeats.leave(callback);
    }

    /** Stops without leaving, as a crash would. Idempotent. */
    public void close() {
        isClosed = true;
        metadataWatch.cancel();
        linger.cancel();
        isolationTimer.cancel();
        leaveTimer.cancel();
        heartbeats.stop();
        leaders.close();
        holds.abandon(partition -> true);
        arrived.clear();
    }

    private void rest() {
        wanted = 0;
        isActive = false;
        stepSoon();
    }

    private void onAssigned(SortedSet<Partition> partitions) {
        assignment = partitions;
        followMetadata();
    }

    private void followMetadata() {
        List<Metadata.Topic> topics = new ArrayList<>();
        topicNames.clear();
        for (String name : settings.topics()) {
            cluster.trackUntilMissing(name);
            Metadata.Topic topic = cluster.metadata().topics().get(name);
            Reply.Failure<?> denial = cluster.denial(name);
            if (denial != null) {
                report(denial);
            }
            if (topic != null) {
                topics.add(topic);
                topicNames.put(topic.topicId(), name);
            }
        }
        // No leader will confirm anything of a deleted topic. Either source alone may just be behind.
        holds.abandon(partition -> !topicNames.containsKey(partition.topicId()) && !assignment.contains(partition));
        if (leaders.update(topics, assignment)) {
            holds.review(settings.maxHold(), nowNs());
        }
        stepSoon();
    }

    private void report(Reply.Failure<?> failure) {
        cluster.loop().execute(() -> {
            if (!isClosed && afterLeave == null) {
                owner.onFailure(failure);
            }
        });
    }

    /** Deferred, so that the acknowledgements of one task and the next demand share a request. */
    private void stepSoon() {
        if (!isStepQueued) {
            isStepQueued = true;
            cluster.loop().execute(this::step);
        }
    }

    private void step() {
        isStepQueued = false;
        isolationTimer.cancel();
        while (wanted > 0 && !arrived.isEmpty() && isolateNext()) {
            deliver(arrived.remove());
        }
        if (isClosed) {
            return;
        }
        boolean isIsolating = wanted > 0 && !arrived.isEmpty();
        if (!isActive || !(settings.keepsSurplus() || isIsolating)) {
            returnSurplus();
        }
        leaders.send(assignment.isEmpty() || isIsolating ? 0 : wanted, isActive && !isIsolating);
        renewLater();
        Runnable callback = afterLeave;
        if (callback != null && holds.isEmpty() && leaders.finish()) {
            leaveNow(callback);
        }
    }

    /**
     * Returns whether the owner may have the next response now. A repeated record may be one that crashes its workers, and the crash would
     * end every last attempt that other leaders have given to this member. So their fetches, surplus and acknowledgements are settled first.
     */
    private boolean isolateNext() {
        if (arrived.element().stream().allMatch(record -> record.deliveries() == 1)) {
            return true;
        }
        List<HeldRecord> next = arrived.remove();
        returnSurplus();
        arrived.add(next);
        long sinceNs =
                nowNs() - Math.min(ISOLATION_WAIT.toNanos(), settings.maxHold().toNanos() / 2);
        long leftNs = next.getFirst().hold().sinceNs - sinceNs;
        if (leftNs > 0 && (leaders.isFetchingSince(sinceNs) || holds.isEndingLastAttemptSince(sinceNs))) {
            isolationTimer = cluster.loop().schedule(Duration.ofNanos(leftNs), this::stepSoon);
            return false;
        }
        return true;
    }

    private void deliver(List<HeldRecord> response) {
        List<HeldRecord> records = response.stream()
                .filter(record -> !record.hold().isOver && record.hold().type == AckType.RENEW)
                .toList();
        int count = Math.min(wanted, records.size());
        if (count < records.size()) {
            arrived.addFirst(records.subList(count, records.size()));
        }
        if (count > 0) {
            demand(0);
            owner.onRecords(records.subList(0, count));
        }
    }

    private void returnSurplus() {
        while (!arrived.isEmpty()) {
            arrived.remove().forEach(record -> holds.giveBack(record.hold(), AckType.RETURN, nowNs()));
        }
    }

    private void renewLater() {
        if (!isRenewing && !holds.isEmpty()) {
            isRenewing = true;
            cluster.loop().schedule(Duration.ofMillis(renewalMs), () -> {
                isRenewing = false;
                holds.review(settings.maxHold(), nowNs());
                stepSoon();
            });
        }
    }

    private long nowNs() {
        return cluster.clock().monotonicNs();
    }

    private final class Sessions implements LeaderSession.Listener {
        @Override
        public int leaderOf(Partition partition) {
            return leaders.leaderOf(partition);
        }

        @Override
        public void onResult(int brokerId, QueueWire.Result result) {
            if (result.lockMs() > 0) {
                renewalMs = Math.min(RENEWAL_MS, 1 + result.lockMs() / 3);
            }
            responses++;
            List<HeldRecord> records = new ArrayList<>();
            long roomBytes = settings.maxBytes();
            for (QueueWire.Part part : result.parts()) {
                if (!part.acquired().isEmpty()) {
                    roomBytes -= take(brokerId, part, roomBytes, records);
                }
            }
            if (!records.isEmpty()) {
                HeldRecord first = records.getFirst();
                first.hold().mayBeLastAttempt = records.size() == 1 && first.deliveries() > 1;
                arrived.add(records);
                leaders.onRecords();
            }
        }

        /** Returns the size of the records that it has added. */
        private long take(int brokerId, QueueWire.Part part, long roomBytes, List<HeldRecord> records) {
            Partition id = part.partition();
            String topic = topicNames.get(id.topicId());
            AcquiredRecords decoded = new AcquiredRecords(part, topic == null ? 0 : roomBytes);
            if (decoded.damage() != null) {
                String why = "cannot read a batch of " + topic + "-" + id.number() + ": " + decoded.damage();
                report(new Reply.Failure<>(ErrorCode.CORRUPT_MESSAGE, why, false));
            }
            // A former leader's late response must not displace what its successor has delivered since.
            boolean isLate = leaderOf(id) != brokerId;
            for (QueueWire.Range range : part.acquired()) {
                for (long offset = range.first(); offset <= range.last(); offset++) {
                    if (isLate && holds.find(id, offset) != null) {
                        continue;
                    }
                    Hold hold = new Hold(id, offset, responses, nowNs());
                    hold.batchEpoch = decoded.epochAt(offset);
                    holds.add(hold);
                    LogRecord record = decoded.at(offset);
                    if (record == null || topic == null) {
                        holds.giveBack(hold, decoded.whyMissing(offset), nowNs());
                    } else {
                        records.add(new HeldRecord(
                                new TopicPartition(topic, id.number()), record, range.deliveries(), hold));
                    }
                }
            }
            return decoded.sizeBytes();
        }

        @Override
        public void onRefused(Reply.Failure<?> failure) {
            report(failure);
        }

        @Override
        public void onReady() {
            stepSoon();
        }
    }
}
