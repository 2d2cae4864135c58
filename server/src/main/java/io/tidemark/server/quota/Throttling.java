package io.tidemark.server.quota;

import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaKey;
import io.tidemark.model.QuotaTable;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One broker's quotas, fair shares and usage, for all its listeners. Thread-safe; it has no thread and no timer. */
public final class Throttling {
    /** Why a client may have to wait. */
    public static final List<String> REASONS = Stream.concat(
                    Arrays.stream(QuotaKey.values()).map(QuotaKey::key), Stream.of(ClientUsage.FAIR_SHARE))
            .toList();

    /** How long a connection above its address's rate waits, before it is served or closed. */
    public static final Duration MAX_CONNECTION_WAIT = Duration.ofSeconds(1);

    private final Clock clock;
    private final BooleanSupplier areFetchesQueued;
    private final SafetyRules rules;
    private final QuotaBuckets buckets;
    private final UsageTable usage = new UsageTable();
    private final FairShares requestMemory = new FairShares();
    private final FairShares responseMemory = new FairShares();
    private final Map<String, LongAdder> waitedNs =
            REASONS.stream().collect(Collectors.toUnmodifiableMap(reason -> reason, reason -> new LongAdder()));
    private volatile QuotaTable table = QuotaTable.EMPTY;

    /** What becomes of a new connection, after {@code delay}. */
    public record Acceptance(boolean isAccepted, Duration delay) {}

    /** @param areFetchesQueued whether fetches wait for the memory for responses */
    public Throttling(Clock clock, BooleanSupplier areFetchesQueued) {
        this(clock, areFetchesQueued, SafetyRules.ALL);
    }

    public Throttling(Clock clock, BooleanSupplier areFetchesQueued, SafetyRules rules) {
        this.clock = clock;
        this.rules = rules;
        this.areFetchesQueued = areFetchesQueued;
        this.buckets = new QuotaBuckets(clock.monotonicNs());
    }

    /** All quotas from now on, also for open connections. A wait that has begun is not cut short. */
    public void adopt(List<ClientQuota> all) {
        table = new QuotaTable(all);
        buckets.retain(table);
    }

    /** Of the clients that were active in the last seconds, in no order. Call it regularly: it also forgets the others. */
    public List<ClientUsage> usage() {
        return usage.describe(nowNs());
    }

    /**
     * For a connection or a stream.
     *
     * @param loop that serves it
     * @param later runs a task on that loop after a delay
     */
    public Throttle open(ClientName client, LoopLoad loop, BiConsumer<Duration, Runnable> later) {
        return new ClientThrottle(this, client, loop, later);
    }

    /** Charges a new connection to its address. One that is not accepted costs nothing, so retries cannot keep an address out. */
    public Acceptance accept(String address) {
        QuotaKey key = QuotaKey.CONNECTION_CREATION_RATE;
        long maxWaitNs = MAX_CONNECTION_WAIT.toNanos();
        long debtNs = table.ofAddress(address)
                .map(match ->
                        buckets.takeOneUnlessInDebt(new Quota(key, match.value(), address, null), maxWaitNs, nowNs()))
                .orElse(0L);
        long waitNs = Math.min(debtNs, maxWaitNs);
        countWait(key.key(), waitNs);
        return new Acceptance(debtNs <= maxWaitNs, Duration.ofNanos(waitNs));
    }

    /** The sum of all connections' waits for one of the {@link #REASONS}. */
    public Duration waited(String reason) {
        return Duration.ofNanos(Objects.requireNonNull(waitedNs.get(reason)).sum());
    }

    void countWait(String reason, long waitNs) {
        Objects.requireNonNull(waitedNs.get(reason)).add(waitNs);
    }

    long nowNs() {
        return clock.monotonicNs();
    }

    SafetyRules rules() {
        return rules;
    }

    QuotaTable table() {
        return table;
    }

    QuotaBuckets buckets() {
        return buckets;
    }

    Usage usageOf(ClientName client, long nowNs) {
        return usage.of(client, nowNs);
    }

    FairShares requestMemory() {
        return requestMemory;
    }

    FairShares responseMemory() {
        return responseMemory;
    }

    boolean areFetchesQueued() {
        return areFetchesQueued.getAsBoolean();
    }
}
