package io.tidemark.replication.internal;

import io.tidemark.model.internal.Exclusion;
import io.tidemark.model.internal.FollowerTimings;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** What all leaders of one broker share about slow followers: their samples, and whom the controller excludes. Thread-safe. */
public final class SlowFollowers implements FollowerTimings {
    /** For replicas outside a broker. It is never given a threshold or an exclusion. */
    public static final SlowFollowers UNUSED = new SlowFollowers(() -> 0);

    private final LongSupplier monotonicNs;
    private final Map<Integer, Tally> tallies = new ConcurrentHashMap<>();
    private volatile long thresholdNs;
    private volatile Exclusion exclusion = Exclusion.NONE;

    /** One follower's samples from all partitions. Takes no lock. */
    public static final class Tally {
        private final LongAdder onTime = new LongAdder();
        private final LongAdder late = new LongAdder();

        public void count(boolean isLate) {
            (isLate ? late : onTime).increment();
        }
    }

    public SlowFollowers(LongSupplier monotonicNs) {
        this.monotonicNs = monotonicNs;
    }

    public long nowNs() {
        return monotonicNs.getAsLong();
    }

    /** Zero while no samples are wanted. */
    public long thresholdNs() {
        return thresholdNs;
    }

    /** The same instance for each call with that id. */
    public Tally tallyOf(int followerId) {
        return tallies.computeIfAbsent(followerId, id -> new Tally());
    }

    public Exclusion exclusion() {
        return exclusion;
    }

    /** Returns whether that is a change, which a leader sees at its next check or state. One caller at a time. */
    public boolean exclude(Exclusion pushed) {
        boolean changes = !pushed.equals(exclusion);
        exclusion = pushed;
        return changes;
    }

    @Override
    public SortedMap<Integer, Samples> take(Duration threshold) {
        thresholdNs = threshold.toNanos();
        SortedMap<Integer, Samples> taken = new TreeMap<>();
        tallies.forEach(
                (id, tally) -> taken.put(id, new Samples(tally.onTime.sumThenReset(), tally.late.sumThenReset())));
        return taken;
    }
}
