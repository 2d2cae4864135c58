package io.tidemark.client.queue.internal;

import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.Ack;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records that a member holds, and the acknowledgements and renewals that are due for them. It knows no brokers: what fails at one
 * leader is due again, for whichever leads then. Pure.
 *
 * <p>A leader applies a partition's acknowledgements all or none. So that one expired lock does not undo the others, a refused attempt is
 * repeated in cohorts. A cohort's records were acquired together and acknowledged alike, so the leader has them in the same state.
 */
final class Holds {
    /** How long an acknowledgement is retried. */
    static final Duration ACK_TIMEOUT = Duration.ofSeconds(30);

    private final SortedMap<Partition, SortedMap<Long, Hold>> held = new TreeMap<>();
    private final SortedMap<Partition, SortedMap<Long, Hold>> due = new TreeMap<>();
    private long attempts;

    /** Records that succeed or fail together. */
    record Cohort(long response, AckType type, long firstAttempt) {
        static Cohort of(Hold hold) {
            return new Cohort(hold.response, hold.type, hold.firstAttempt);
        }
    }

    /** A record as it was sent: it may be acknowledged while its renewal is in flight. */
    record Sent(Hold hold, Cohort cohort) {}

    /** What one request says about one partition. */
    record Attempt(Partition partition, List<Sent> records, List<Ack> acks) {}

    /** An earlier hold on the offset is over, since the leader has given the record out again. */
    void add(Hold hold) {
        Hold earlier = find(hold.partition, hold.offset);
        if (earlier != null) {
            end(earlier, ErrorCode.INVALID_RECORD_STATE);
        }
        put(held, hold);
    }

    @Nullable
    Hold find(Partition partition, long offset) {
        SortedMap<Long, Hold> records = held.get(partition);
        return records == null ? null : records.get(offset);
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    void acknowledge(Hold hold, AckType type, int delayMs, long nowNs, Consumer<ErrorCode> callback) {
        if (hold.isOver || hold.type != AckType.RENEW) {
            callback.accept(ErrorCode.INVALID_RECORD_STATE);
            return;
        }
        hold.type = type;
        hold.delayMs = delayMs;
        hold.sinceNs = nowNs;
        hold.callback = callback;
        put(due, hold);
    }

    /** Acknowledges a record for which nobody awaits the outcome. */
    void giveBack(Hold hold, AckType type, long nowNs) {
        acknowledge(hold, type, QueueWire.QUEUE_DELAY, nowNs, error -> {});
    }

    /** Releases the records that were held for {@code maxHold}, renews the others, and fails overdue acknowledgements. */
    void review(Duration maxHold, long nowNs) {
        for (Hold hold : all()) {
            long ageNs = nowNs - hold.sinceNs;
            if (hold.type != AckType.RENEW) {
                if (ageNs >= ACK_TIMEOUT.toNanos()) {
                    end(hold, ErrorCode.REQUEST_TIMED_OUT);
                }
            } else if (ageNs >= maxHold.toNanos()) {
                giveBack(hold, AckType.RELEASE, nowNs);
            } else if (hold.isRenewable) {
                put(due, hold);
            }
        }
    }

    /** Whether a possible last attempt was acknowledged after that time, and has no outcome yet. */
    boolean isEndingLastAttemptSince(long sinceNs) {
        return held.values().stream()
                .flatMap(records -> records.values().stream())
                .anyMatch(hold -> hold.mayBeLastAttempt && hold.type != AckType.RENEW && hold.sinceNs - sinceNs > 0);
    }

    List<Partition> duePartitions() {
        return List.copyOf(due.keySet());
    }

    /** Takes what is due in one of {@link #duePartitions}; its outcome must go to {@link #onResult}. */
    Attempt take(Partition partition, int maxRecords) {
        Collection<Hold> waiting = Objects.requireNonNull(due.get(partition)).values();
        // Outcomes go before renewals, which come again all the time and could starve them.
        Hold first = waiting.stream()
                .filter(hold -> hold.type != AckType.RENEW)
                .findFirst()
                .orElse(waiting.iterator().next());
        List<Hold> taken = waiting.stream()
                .filter(hold -> first.isSuspect ? Cohort.of(hold).equals(Cohort.of(first)) : !hold.isSuspect)
                .limit(maxRecords)
                .toList();
        attempts++;
        Attempt attempt = new Attempt(partition, new ArrayList<>(), new ArrayList<>());
        for (Hold hold : taken) {
            remove(due, hold);
            if (hold.type != AckType.RENEW && hold.firstAttempt == 0) {
                hold.firstAttempt = attempts;
            }
            attempt.records().add(new Sent(hold, Cohort.of(hold)));
            append(attempt.acks(), hold);
        }
        return attempt;
    }

    private static void append(List<Ack> acks, Hold hold) {
        Ack last = acks.isEmpty() ? null : acks.getLast();
        long first = hold.offset;
        if (last != null
                && last.last() + 1 == first
                && last.type() == hold.type
                && last.delayMs() == hold.delayMs
                && last.batchEpoch() == hold.batchEpoch) {
            first = acks.removeLast().first();
        }
        acks.add(new Ack(hold.partition, first, hold.offset, hold.type, hold.delayMs, hold.batchEpoch));
    }

    void onResult(Attempt attempt, ErrorCode error) {
        boolean splits = (error == ErrorCode.INVALID_RECORD_STATE || error == ErrorCode.INVALID_REQUEST)
                && attempt.records().stream().map(Sent::cohort).distinct().count() > 1;
        for (Sent sent : attempt.records()) {
            Hold hold = sent.hold();
            if (hold.isOver || hold.type != sent.cohort().type()) {
                continue;
            }
            if (splits || error.isRetriable()) {
                hold.isSuspect |= splits;
                put(due, hold);
            } else if (hold.type == AckType.RENEW) {
                // The queue may just forbid renewals, so the acknowledgement is still worth sending.
                hold.isRenewable = error == ErrorCode.NONE;
                hold.isSuspect = false;
            } else {
                end(hold, error);
            }
        }
    }

    /** Ends the holds in these partitions; open acknowledgements have an unknown outcome. */
    void abandon(Predicate<Partition> partitions) {
        all().stream()
                .filter(hold -> partitions.test(hold.partition))
                .forEach(hold -> end(hold, ErrorCode.REQUEST_TIMED_OUT));
    }

    private List<Hold> all() {
        return held.values().stream()
                .flatMap(records -> records.values().stream())
                .toList();
    }

    private void end(Hold hold, ErrorCode error) {
        hold.isOver = true;
        remove(held, hold);
        remove(due, hold);
        hold.callback.accept(error);
    }

    private static void put(SortedMap<Partition, SortedMap<Long, Hold>> index, Hold hold) {
        index.computeIfAbsent(hold.partition, partition -> new TreeMap<>()).put(hold.offset, hold);
    }

    private static void remove(SortedMap<Partition, SortedMap<Long, Hold>> index, Hold hold) {
        SortedMap<Long, Hold> records = index.get(hold.partition);
        if (records != null && records.remove(hold.offset, hold) && records.isEmpty()) {
            index.remove(hold.partition);
        }
    }
}
