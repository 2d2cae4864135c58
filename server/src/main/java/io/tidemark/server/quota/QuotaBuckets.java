package io.tidemark.server.quota;

import io.tidemark.model.QuotaTable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** The buckets of the quotas in use. They outlive connections, so a reconnect forgives no debt. Thread-safe. */
final class QuotaBuckets {
    static final long BURST_NS = TimeUnit.SECONDS.toNanos(1);
    static final long MAX_DEBT_NS = TimeUnit.MINUTES.toNanos(5);
    static final int MAX_BUCKETS = 50_000;

    private static final long SWEEP_PERIOD_NS = TimeUnit.SECONDS.toNanos(1);

    /** A bucket is only touched under its entry's lock, so that a sweep cannot lose a charge. */
    private final Map<Quota, Bucket> buckets = new ConcurrentHashMap<>();

    private final AtomicLong sweptNs;

    QuotaBuckets(long nowNs) {
        sweptNs = new AtomicLong(nowNs - SWEEP_PERIOD_NS);
    }

    /** Returns the turn of this use. */
    long take(Quota quota, long amount, long nowNs) {
        return with(quota, nowNs, bucket -> bucket.take(quota.costNs(amount), nowNs));
    }

    /** Takes one unless the debt is above {@code maxDebtNs}. Returns the debt before. */
    long takeOneUnlessInDebt(Quota quota, long maxDebtNs, long nowNs) {
        return with(quota, nowNs, bucket -> {
            long debtNs = bucket.debtNs(nowNs);
            if (debtNs <= maxDebtNs) {
                bucket.take(quota.costNs(1), nowNs);
            }
            return debtNs;
        });
    }

    long debtNs(Quota quota, long nowNs) {
        return with(quota, nowNs, bucket -> bucket.debtNs(nowNs));
    }

    /** The longest turn of the uses so far of at most that amount. */
    long turnNs(Quota quota, long maxAmount, long nowNs) {
        return with(quota, nowNs, bucket -> bucket.turnNs(quota.costNs(maxAmount), nowNs));
    }

    /** Drops the buckets of other quotas, whose debts would return with their values. */
    void retain(QuotaTable table) {
        buckets.keySet().removeIf(quota -> !quota.isIn(table));
    }

    int size() {
        return buckets.size();
    }

    private long with(Quota quota, long nowNs, ToLongFunction<Bucket> action) {
        long[] result = new long[1];
        buckets.compute(buckets.containsKey(quota) || hasRoom(nowNs) ? quota : quota.ofOthers(), (_, known) -> {
            Bucket bucket = known == null ? new Bucket(BURST_NS, MAX_DEBT_NS, nowNs) : known;
            result[0] = action.applyAsLong(bucket);
            return bucket;
        });
        return result[0];
    }

    /** Drops the full buckets when the table is full, at most once in a period. */
    private boolean hasRoom(long nowNs) {
        long lastNs = sweptNs.get();
        if (buckets.size() >= MAX_BUCKETS
                && nowNs - lastNs >= SWEEP_PERIOD_NS
                && sweptNs.compareAndSet(lastNs, nowNs)) {
            for (Quota quota : buckets.keySet()) {
                buckets.computeIfPresent(quota, (_, bucket) -> bucket.isFull(nowNs) ? null : bucket);
            }
        }
        return buckets.size() < MAX_BUCKETS;
    }
}
