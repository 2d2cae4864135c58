package io.tidemark.replication.internal;

import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * What the followers of one broker share to serve consumers (KIP-392). Thread-safe.
 *
 * <p>A fetch session reads an idle partition again only when it is woken, and a leader that falls silent causes no event. So the followers
 * that were read are checked periodically, and the consumers of those that no longer serve are woken.
 */
public final class FollowerReaders {
    static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration MIN_SILENCE = Duration.ofSeconds(1);
    private static final int FETCH_WAITS_OF_SILENCE = 4;

    private final String rack;
    private final long maxSilenceNs;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Consumer<TopicPartition> wakeConsumers;
    private final ConcurrentNavigableMap<TopicPartition, ReadPermit> watched = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

    /**
     * @param rack whose consumers are served; not empty
     * @param fetchWait how long a leader holds the fetch of an idle follower
     */
    public FollowerReaders(
            String rack, Duration fetchWait, Clock clock, Scheduler scheduler, Consumer<TopicPartition> wakeConsumers) {
        this.rack = rack;
        this.maxSilenceNs = Math.max(MIN_SILENCE.toNanos(), FETCH_WAITS_OF_SILENCE * fetchWait.toNanos());
        this.clock = clock;
        this.scheduler = scheduler;
        this.wakeConsumers = wakeConsumers;
    }

    /** For one fetcher. */
    public LeaderContact newContact() {
        return new LeaderContact();
    }

    private void watch(ReadPermit permit) {
        if (watched.get(permit.partition()) != permit) {
            watched.put(permit.partition(), permit);
        }
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled.get() && isCheckScheduled.compareAndSet(false, true)) {
            var _ = scheduler.schedule(CHECK_INTERVAL, this::check);
        }
    }

    private void check() {
        isCheckScheduled.set(false);
        watched.forEach((partition, permit) -> {
            if (!permit.serves(rack) && watched.remove(partition, permit)) {
                wakeConsumers.accept(partition);
            }
        });
        if (!watched.isEmpty()) {
            scheduleCheck();
        }
    }

    /** When a fetcher last heard from its leader. All its partitions share this, so that an idle one costs nothing. */
    public final class LeaderContact {
        private volatile long heardNs = clock.monotonicNs();

        private LeaderContact() {}

        public String rack() {
            return rack;
        }

        /** The fetcher has applied a response. */
        public void onResponse() {
            heardNs = clock.monotonicNs();
        }

        boolean serves(String consumerRack) {
            return rack.equals(consumerRack) && clock.monotonicNs() - heardNs <= maxSilenceNs;
        }

        long nowNs() {
            return clock.monotonicNs();
        }

        void onRead(ReadPermit permit) {
            watch(permit);
        }

        void wake(TopicPartition partition) {
            wakeConsumers.accept(partition);
        }
    }
}
