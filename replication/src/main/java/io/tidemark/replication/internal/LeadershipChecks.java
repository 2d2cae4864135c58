package io.tidemark.replication.internal;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Whether a leader still leads, asked before it rejects a consumer's position (F2). A leader that was deposed and does not know it lacks
 * the records of its successor, so a valid position looks wrong to it.
 *
 * <p>A confirmation holds for one position, and is requested after that position was first seen: the consumer then had it before any
 * successor led. One request to the store is outstanding at a time, for all positions of the broker. Thread-safe; never blocks.
 */
public final class LeadershipChecks {
    /** The oldest position makes room, and is checked anew if its consumer returns. */
    static final int MAX_POSITIONS = 10_000;

    static final Duration OVERDUE_AFTER = Duration.ofSeconds(1);

    /**
     * How long a position is kept for a consumer that has yet to learn the result, and may poll seldom. Consumers are not told apart, so
     * another one with the same offset and epoch would get that result too.
     */
    static final Duration KEPT_UNUSED = Duration.ofMinutes(10);

    /** A fetch may read twice. The time is short, because a successor's log can reach the position later. */
    static final Duration KEPT_AFTER_USE = Duration.ofSeconds(1);

    private final Store store;
    private final Clock clock;
    private final Consumer<TopicPartition> onConfirmed;

    // Guarded by this.
    private final SequencedMap<Position, Check> checks = new LinkedHashMap<>();
    private final SequencedMap<Position, Check> unsent = new LinkedHashMap<>();
    private boolean isRequesting;

    /** Where the leaders are recorded. */
    @FunctionalInterface
    public interface Store {
        /**
         * Never blocks.
         *
         * @param confirmed given those of the states whose leader epoch was the current one at some time after this call; exactly once, on
         *     any thread
         */
        void confirm(List<PartitionState> led, Consumer<List<PartitionState>> confirmed);
    }

    /** What is known for one position. */
    public enum Result {
        CONFIRMED,
        PENDING,
        /** Pending for so long that the consumer should look for another leader. */
        OVERDUE
    }

    private record Leadership(TopicId topicId, TopicPartition partition, int leaderEpoch) {
        static Leadership of(PartitionState led) {
            return new Leadership(led.topicId(), led.partition(), led.leaderEpoch());
        }
    }

    private record Position(Leadership leadership, long offset, int epoch) {}

    private static final class Check {
        private final PartitionState led;
        private final long sinceNs;
        private long expiresNs;
        private boolean isSent;
        private boolean isConfirmed;
        private boolean isUsed;

        private Check(PartitionState led, long nowNs) {
            this.led = led;
            this.sinceNs = nowNs;
            this.expiresNs = nowNs + KEPT_UNUSED.toNanos();
        }

        private boolean hasExpired(long nowNs) {
            return nowNs - expiresNs >= 0;
        }
    }

    /** @param onConfirmed wakes the partition's consumers; called with no lock held, on the thread of the store's response */
    public LeadershipChecks(Store store, Clock clock, Consumer<TopicPartition> onConfirmed) {
        this.store = store;
        this.clock = clock;
        this.onConfirmed = onConfirmed;
    }

    /** The result for a position that the leader with this state would reject. Asks the store unless it is confirmed or being asked. */
    public Result check(PartitionState led, long offset, int epoch) {
        Result result = note(led, new Position(Leadership.of(led), offset, epoch));
        if (result != Result.CONFIRMED) {
            send();
        }
        return result;
    }

    /** Whether {@link #check} was called for the position, and no confirmation has arrived. */
    public synchronized boolean isUnconfirmed(PartitionState led, long offset, int epoch) {
        Check check = checks.get(new Position(Leadership.of(led), offset, epoch));
        return check != null && !check.isConfirmed;
    }

    private synchronized Result note(PartitionState led, Position position) {
        long nowNs = clock.monotonicNs();
        Check check = checks.get(position);
        if (check == null || check.hasExpired(nowNs)) {
            forget(position);
            makeRoom(nowNs);
            check = new Check(led, nowNs);
            checks.put(position, check);
        }
        if (check.isConfirmed) {
            if (!check.isUsed) {
                check.isUsed = true;
                check.expiresNs = nowNs + KEPT_AFTER_USE.toNanos();
            }
            return Result.CONFIRMED;
        }
        if (!check.isSent) {
            unsent.put(position, check);
        }
        return nowNs - check.sinceNs < OVERDUE_AFTER.toNanos() ? Result.PENDING : Result.OVERDUE;
    }

    private void makeRoom(long nowNs) {
        while (checks.size() >= MAX_POSITIONS
                || (!checks.isEmpty() && checks.firstEntry().getValue().hasExpired(nowNs))) {
            forget(checks.firstEntry().getKey());
        }
    }

    private void forget(Position position) {
        checks.remove(position);
        unsent.remove(position);
    }

    private void send() {
        List<Check> sent = takeUnsent();
        if (sent.isEmpty()) {
            return;
        }
        store.confirm(sent.stream().map(check -> check.led).distinct().toList(), confirmed -> {
            settle(sent, new HashSet<>(confirmed));
            confirmed.forEach(led -> onConfirmed.accept(led.partition()));
            send();
        });
    }

    private synchronized List<Check> takeUnsent() {
        if (isRequesting || unsent.isEmpty()) {
            return List.of();
        }
        isRequesting = true;
        List<Check> taken = List.copyOf(unsent.values());
        unsent.clear();
        taken.forEach(check -> check.isSent = true);
        return taken;
    }

    /** A check that has failed is sent again when its consumer asks again, so the consumers pace the retries. */
    private synchronized void settle(List<Check> sent, Set<PartitionState> confirmed) {
        isRequesting = false;
        for (Check check : sent) {
            check.isSent = false;
            check.isConfirmed = confirmed.contains(check.led);
        }
    }
}
