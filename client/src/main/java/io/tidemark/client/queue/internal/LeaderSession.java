package io.tidemark.client.queue.internal;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.Ack;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member's share session at one broker, with one request in flight. After any failure it opens a new stream. The opening request neither
 * acknowledges nor acquires, so one that arrives late changes no record. Confined to the cluster's loop.
 */
final class LeaderSession {
    private static final int MAX_WAIT_MS = 500;
    private static final int MAX_ACKED_RECORDS = 10_000;

    /** Longer than a leader waits for its coordinator. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    /** For as long as a failover may take. Each retry also looks for a new leader. */
    private static final RetryRules QUICK = new RetryRules(Duration.ofMillis(20), Duration.ofMillis(100));

    private static final int QUICK_RETRIES = 100;

    private final int brokerId;
    private final Shared shared;
    private final ClusterClient cluster;

    /** The partitions that the broker has in the share session, as far as is known. */
    private final SortedSet<Partition> added = new TreeSet<>();

    /** These have failed, and the broker may have dropped them. */
    private final SortedSet<Partition> doubtful = new TreeSet<>();

    /** These back off, so that the others can wait for records. */
    private final SortedSet<Partition> paused = new TreeSet<>();

    private SortedSet<Partition> assigned = new TreeSet<>();
    private boolean hasChanges;
    private @Nullable QueueLane lane;
    private @Nullable Flight flight;
    private boolean backsOff;
    private boolean isThrottled;
    private int failures;
    private long failedNs;
    private boolean isEmpty;
    private long fetchedNs;

    /** What a member's sessions have in common. */
    record Shared(QueueWire.Member member, int maxBytes, ClusterClient cluster, Holds holds, Listener listener) {}

    /** The member, as its sessions see it. */
    interface Listener {
        /** -1 if none is known. */
        int leaderOf(Partition partition);

        void onResult(int brokerId, QueueWire.Result result);

        /** A failure that no retry is likely to mend. */
        void onRefused(Reply.Failure<?> failure);

        /** The session may be able to send something. */
        void onReady();
    }

    /** The request in flight. */
    private static final class Flight {
        private final List<Holds.Attempt> attempts;
        private final long sentNs;
        private final boolean fetches;
        private boolean waits;
        private Cancellable watch = () -> {};

        Flight(QueueWire.@Nullable Fetch fetch, List<Holds.Attempt> attempts, long sentNs) {
            this.attempts = attempts;
            this.sentNs = sentNs;
            this.fetches = fetch != null && fetch.maxRecords() > 0;
            this.waits = fetch != null && fetch.maxWaitMs() > 0;
        }
    }

    LeaderSession(int brokerId, Shared shared) {
        this.brokerId = brokerId;
        this.shared = shared;
        this.cluster = shared.cluster();
    }

    void assign(SortedSet<Partition> partitions) {
        hasChanges |= !partitions.equals(assigned);
        assigned = partitions;
    }

    boolean hasChanges() {
        return hasChanges;
    }

    boolean isBusy() {
        return flight != null;
    }

    /** Whether a request for records that was sent after that time is in flight. */
    boolean isFetchingSince(long sinceNs) {
        return flight != null && flight.fetches && flight.sentNs - sinceNs > 0;
    }

    boolean isOpen() {
        return lane != null;
    }

    boolean isPaused(Partition partition) {
        return paused.contains(partition);
    }

    boolean canFetch() {
        return isOpen() && !isBusy() && !isThrottled && !paused.containsAll(assigned);
    }

    /** Whether its last fetch ended at or after that time, without records. */
    boolean isEmptySince(long sinceNs) {
        return isEmpty && fetchedNs - sinceNs >= 0;
    }

    void open() {
        BrokerConnection broker = cluster.broker(brokerId);
        if (!backsOff && broker != null) {
            lane = broker.openQueue();
            added.clear();
            doubtful.clear();
            hasChanges = true;
            send(new QueueWire.Call(shared.member(), List.of(), fetch(0, 0), false), List.of());
        }
    }

    /** Sends what is due in these partitions, and asks for up to {@code maxRecords} without waiting. */
    void exchange(List<Partition> due, int maxRecords) {
        List<Holds.Attempt> attempts = new ArrayList<>();
        List<Ack> acks = new ArrayList<>();
        int room = MAX_ACKED_RECORDS;
        for (int i = 0; i < due.size() && room > 0; i++) {
            Holds.Attempt attempt = shared.holds().take(due.get(i), room);
            attempts.add(attempt);
            acks.addAll(attempt.acks());
            room -= attempt.records().size();
        }
        send(new QueueWire.Call(null, acks, maxRecords > 0 ? fetch(maxRecords, 0) : null, false), attempts);
    }

    void waitFor(int maxRecords) {
        send(new QueueWire.Call(null, List.of(), fetch(maxRecords, MAX_WAIT_MS), false), List.of());
    }

    void endWait() {
        if (flight != null && flight.waits && lane != null) {
            flight.waits = false;
            lane.endWait();
        }
    }

    /** Ends the share session, which also releases the records of responses that were lost. */
    void finish() {
        send(new QueueWire.Call(null, List.of(), null, true), List.of());
    }

    /** Drops the stream, and ignores the response to the request in flight. */
    void close() {
        if (flight != null) {
            flight.watch.cancel();
            flight = null;
        }
        if (lane != null) {
            lane.close();
            lane = null;
        }
    }

    private QueueWire.Fetch fetch(int maxRecords, int maxWaitMs) {
        List<Partition> adds = List.of();
        List<Partition> forgets = List.of();
        if (hasChanges) {
            hasChanges = false;
            SortedSet<Partition> wanted = new TreeSet<>(assigned);
            wanted.removeAll(paused);
            adds = wanted.stream()
                    .filter(each -> !added.contains(each) || doubtful.contains(each))
                    .toList();
            forgets = added.stream().filter(each -> !wanted.contains(each)).toList();
            added.clear();
            added.addAll(wanted);
            doubtful.clear();
        }
        return new QueueWire.Fetch(adds, forgets, maxRecords, shared.maxBytes(), maxWaitMs);
    }

    private void send(QueueWire.Call call, List<Holds.Attempt> attempts) {
        Flight sent = new Flight(call.fetch(), attempts, nowNs());
        flight = sent;
        BrokerConnection broker = cluster.broker(brokerId);
        if (broker == null) {
            onFailure(sent, new Reply.Failure<>(ErrorCode.BROKER_NOT_AVAILABLE, "the broker is gone", false));
            return;
        }
        Duration expected = Duration.ofMillis(sent.waits ? MAX_WAIT_MS : 0);
        sent.watch = cluster.whileOverdue(broker, expected, () -> onOverdue(sent, broker));
        Objects.requireNonNull(lane).exchange(call, reply -> cluster.loop().execute(() -> onReply(sent, call, reply)));
    }

    /** A frozen leader reports no error, and its successor keeps this member's records only for seconds. */
    private void onOverdue(Flight sent, BrokerConnection broker) {
        cluster.refreshWithout(broker);
        boolean hasMoved =
                sent.attempts.stream().anyMatch(each -> shared.listener().leaderOf(each.partition()) != brokerId);
        boolean isUseless = sent.attempts.isEmpty() && assigned.isEmpty();
        if (hasMoved || isUseless || Math.min(nowNs() - sent.sentNs, broker.idleNs()) >= TIMEOUT.toNanos()) {
            onFailure(sent, new Reply.Failure<>(ErrorCode.REQUEST_TIMED_OUT, "no response", false));
        }
    }

    private void onReply(Flight sent, QueueWire.Call call, Reply<QueueWire.Result> reply) {
        if (!sent.equals(flight)) {
            return;
        }
        if (call.closes()) {
            close();
        } else if (reply instanceof Reply.Failure<?> failure) {
            onFailure(sent, failure);
        } else if (reply instanceof Reply.Value<QueueWire.Result> result) {
            sent.watch.cancel();
            flight = null;
            onResult(sent, result.value());
        }
        shared.listener().onReady();
    }

    private void onFailure(Flight sent, Reply.Failure<?> failure) {
        close();
        backsOff = true;
        after(backoff(), () -> backsOff = false);
        // After most failures of a stream nothing is known of its acknowledgements.
        ErrorCode outcome = failure.isVerdict() ? failure.error() : ErrorCode.REQUEST_TIMED_OUT;
        sent.attempts.forEach(attempt -> shared.holds().onResult(attempt, outcome));
        report(failure);
        shared.listener().onReady();
    }

    private void onResult(Flight sent, QueueWire.Result result) {
        SortedMap<Partition, ErrorCode> outcomes = new TreeMap<>();
        SortedSet<Partition> failed = new TreeSet<>();
        for (QueueWire.Part part : result.parts()) {
            outcomes.put(part.partition(), part.ackError());
            if (part.fetchError() != ErrorCode.NONE) {
                failed.add(part.partition());
                report(new Reply.Failure<>(part.fetchError(), part.message(), true));
            }
        }
        for (Holds.Attempt attempt : sent.attempts) {
            ErrorCode outcome = outcomes.getOrDefault(attempt.partition(), ErrorCode.UNKNOWN_SERVER_ERROR);
            if (outcome.isRetriable()) {
                failed.add(attempt.partition());
            }
            shared.holds().onResult(attempt, outcome);
        }
        pause(failed);
        if (sent.fetches) {
            isEmpty = result.parts().stream().allMatch(part -> part.acquired().isEmpty());
            fetchedNs = nowNs();
        }
        // A broker that cannot wait, as when it is short of memory, must not be asked in a tight loop.
        boolean isEarly =
                sent.waits && isEmpty && nowNs() - sent.sentNs < QUICK.first().toNanos();
        long restMs = Math.max(result.throttleMs(), isEarly ? QUICK.first().toMillis() : 0);
        if (restMs > 0 && !isThrottled) {
            isThrottled = true;
            after(Duration.ofMillis(restMs), () -> isThrottled = false);
        }
        shared.listener().onResult(brokerId, result);
    }

    /** A broker may learn of a raised storage format later than the coordinator, whose refusal is the one that counts. */
    private void report(Reply.Failure<?> failure) {
        if (!failure.error().isRetriable() && failure.error() != ErrorCode.FORMAT_TOO_OLD) {
            shared.listener().onRefused(failure);
        }
    }

    private void pause(SortedSet<Partition> failed) {
        if (!failed.isEmpty()) {
            paused.addAll(failed);
            doubtful.addAll(failed);
            hasChanges = true;
            after(backoff(), () -> hasChanges |= paused.removeAll(failed));
        }
    }

    /** Only a calm time resets the count, since the other partitions succeed in between. */
    private Duration backoff() {
        cluster.refresh();
        boolean wasCalm = nowNs() - failedNs > 4 * cluster.retries().longest().toNanos();
        failures = wasCalm ? 1 : failures + 1;
        failedNs = nowNs();
        return (failures <= QUICK_RETRIES ? QUICK : cluster.retries()).pause(failures, cluster.randomness());
    }

    private void after(Duration delay, Runnable change) {
        cluster.loop().schedule(delay, () -> {
            change.run();
            shared.listener().onReady();
        });
    }

    private long nowNs() {
        return cluster.clock().monotonicNs();
    }
}
