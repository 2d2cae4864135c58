package io.tidemark.tiering.read;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.format.TierKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A broker's blocks, trailers and pages, and their loads. A load starts only when it has its memory, and its result is pinned until it
 * is read, so more readers than the cache has room for take turns and do not evict each other's loads.
 *
 * <p>Thread-safe; {@link #find} takes no lock. Only {@link #startLoads} calls the store, and it must follow the other calls once the
 * caller holds no lock.
 */
final class LoadCache {
    /** How long what was loaded waits for its reader at most. */
    static final Duration PIN = Duration.ofSeconds(10);

    /** How long the rest of a block waits for a reader that has taken a piece of it. */
    static final Duration PIN_OF_REST = Duration.ofSeconds(1);

    /** How long a missing or damaged object is not asked for again. */
    static final Duration BAD_OBJECT_PAUSE = Duration.ofSeconds(2);

    /** From a reader's end until the next load evicts the items without a reader. A new term's reader opens sooner. */
    static final Duration SWEEP_DELAY = Duration.ofSeconds(30);

    /** In flight; read-ahead stops at half of it. */
    static final int MAX_LOADS = 256;

    private final ItemLoader loader;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Duration tick;

    /** Read-ahead leaves this much to the loads that readers wait for. */
    private final long reserveBytes;

    private final long aheadBytes;
    private final Map<Item, Load> loads = new ConcurrentHashMap<>();
    private final AtomicInteger sequentialReaders = new AtomicInteger();

    // Guarded by this.
    private final LoadQueue queue = new LoadQueue();
    private final Residents residents;
    private final FetchRate rate;

    /** Not started yet. The loads of an inner list share one get. */
    private final List<List<Load>> admitted = new ArrayList<>();

    /** The partition of each open reader, by a token. */
    private final Map<Object, TierKeys> readers = new LinkedHashMap<>();

    private boolean isSweepDue;
    private long sweepAtNs;
    private int inFlight;
    private long pinsCheckedNs;
    private boolean isTimerSet;

    /** Whether {@link #admitted} has any. */
    private volatile boolean hasAdmitted;

    LoadCache(ItemLoader loader, TierSettings settings, Clock clock, Scheduler scheduler) {
        this.loader = loader;
        this.clock = clock;
        this.scheduler = scheduler;
        this.tick = settings.tick();
        long capacityBytes = settings.limits().cacheBytes();
        this.reserveBytes = capacityBytes / 4;
        this.aheadBytes = capacityBytes - reserveBytes;
        this.residents = new Residents(capacityBytes, load -> {
            loads.remove(load.item);
            loader.free(Objects.requireNonNull(load.result));
        });
        this.pinsCheckedNs = clock.monotonicNs();
        this.rate = new FetchRate(settings.limits().fetchBytesPerSecond(), pinsCheckedNs);
    }

    long usedBytes() {
        return residents.usedBytes();
    }

    @Nullable
    Load find(Item item) {
        return loads.get(item);
    }

    /** Registers a reader of the partition. The result unregisters it, and is idempotent. */
    synchronized Runnable addReader(TierKeys keys) {
        Object token = new Object();
        readers.put(token, keys);
        return () -> removeReader(token);
    }

    private synchronized void removeReader(Object token) {
        if (readers.remove(token) != null && !isSweepDue && !loads.isEmpty()) {
            isSweepDue = true;
            sweepAtNs = clock.monotonicNs() + SWEEP_DELAY.toNanos();
        }
    }

    /** Evicts the items of partitions that were deleted or moved away, so that new loads reuse their memory. */
    private void sweepIfDue(long nowNs) {
        if (!isSweepDue || nowNs - sweepAtNs < 0) {
            return;
        }
        isSweepDue = false;
        Set<TierKeys> read = new LinkedHashSet<>(readers.values());
        Predicate<Load> hasNoReader = load -> !read.contains(load.item.keys());
        residents.unpinAll(hasNoReader);
        residents.evictAll(hasNoReader);
    }

    /** Queues the item's load unless there is one. The waiter is called when it ends, unless it has ended already. */
    synchronized Load demand(Item item, Load.Waiter waiter) {
        Load load = loads.get(item);
        if (load == null) {
            load = new Load(item);
            loads.put(item, load);
            queue.add(load);
        }
        load.isAhead = false;
        if (!load.isLoaded()) {
            load.waiters.add(waiter);
        }
        return load;
    }

    /** A load that has not started is dropped with its last waiter. */
    synchronized void withdraw(Load load, Load.Waiter waiter) {
        if (load.waiters.remove(waiter) && load.waiters.isEmpty() && queue.remove(load)) {
            loads.remove(load.item);
        }
    }

    /**
     * Loads an item that nobody waits for yet, unless that would keep others waiting. Returns whether it has a load now.
     *
     * @param sharesGet with the block before it, if that is about to start
     */
    boolean prefetch(Item item, boolean sharesGet) {
        return loads.containsKey(item) || (queue.isEmpty() && admitAhead(item, sharesGet));
    }

    private synchronized boolean admitAhead(Item item, boolean sharesGet) {
        if (loads.containsKey(item)) {
            return true;
        }
        long nowNs = clock.monotonicNs();
        expirePins(nowNs);
        Load load = new Load(item);
        load.isAhead = true;
        if (inFlight >= MAX_LOADS / 2
                || residents.busyBytes() + loader.bytesToLoad(item) > aheadBytes
                || !tryAdmit(load, nowNs)) {
            return false;
        }
        loads.put(item, load);
        getFor(item, sharesGet).add(load);
        return true;
    }

    /** A load that a reader waits for stays alone, so that it ends sooner. */
    private List<Load> getFor(Item item, boolean sharesGet) {
        for (int i = admitted.size() - 1; sharesGet && i >= 0; i--) {
            List<Load> get = admitted.get(i);
            Load last = get.getLast();
            if (last.isAhead && item.follows(last.item)) {
                return get;
            }
        }
        List<Load> get = new ArrayList<>();
        admitted.add(get);
        return get;
    }

    /** One sequential reader's share of the memory for read-ahead. */
    long aheadShareBytes() {
        return aheadBytes / Math.max(1, sequentialReaders.get());
    }

    void countSequentialReaders(int delta) {
        if (delta != 0) {
            sequentialReaders.addAndGet(delta);
        }
    }

    /** Its reader needs it no more. */
    void markRead(Load load) {
        load.wasUsed = true;
        if (load.isPinned) {
            synchronized (this) {
                residents.unpin(load);
            }
        }
    }

    /** Its reader will probably be back for the rest. */
    void markPartlyRead(Load load) {
        load.wasUsed = true;
        load.isAhead = false;
        load.pinnedUntilNs = clock.monotonicNs() + PIN_OF_REST.toNanos();
    }

    /** Followers' manifests are held outside the cache, and take their room from it. */
    synchronized void chargeManifests(long deltaBytes) {
        residents.chargeManifests(deltaBytes);
    }

    /** Starts the loads that have room. */
    void startLoads() {
        if (queue.isEmpty() && !hasAdmitted) {
            return;
        }
        List<List<Load>> starting;
        synchronized (this) {
            admitQueued();
            starting = List.copyOf(admitted);
            admitted.clear();
            hasAdmitted = false;
        }
        for (List<Load> get : starting) {
            loader.load(get.stream().map(load -> load.item).toList(), (result, i) -> finish(get.get(i), result));
        }
    }

    private void admitQueued() {
        long nowNs = clock.monotonicNs();
        expirePins(nowNs);
        sweepIfDue(nowNs);
        while (!queue.isEmpty() && inFlight < MAX_LOADS && tryAdmitDemanded(queue.first(), nowNs)) {
            admitted.add(List.of(queue.first()));
            queue.removeFirst();
        }
        if (!queue.isEmpty() && !isTimerSet) {
            isTimerSet = true;
            long waitNs = rate.waitNs(nowNs);
            scheduler.schedule(waitNs > 0 ? Duration.ofNanos(waitNs) : tick, this::onTimer);
        }
    }

    private boolean tryAdmitDemanded(Load load, long nowNs) {
        if (tryAdmit(load, nowNs)) {
            return true;
        }
        if (rate.waitNs(nowNs) > 0 || loader.bytesToLoad(load.item) <= reserveBytes) {
            return false;
        }
        // It may never fit beside what was loaded ahead, whose reader may be the one that waits.
        residents.unpinAll(pinned -> pinned.isAhead);
        return tryAdmit(load, nowNs);
    }

    private boolean tryAdmit(Load load, long nowNs) {
        if (rate.waitNs(nowNs) > 0 || !residents.tryAdmit(load, loader.bytesToLoad(load.item))) {
            return false;
        }
        rate.spend(load.item.sizeBytes(), nowNs);
        inFlight++;
        hasAdmitted = true;
        return true;
    }

    private void expirePins(long nowNs) {
        if (nowNs - pinsCheckedNs >= tick.toNanos()) {
            pinsCheckedNs = nowNs;
            residents.unpinAll(load -> nowNs - load.pinnedUntilNs >= 0);
            // A follower's manifest is charged whether or not it fits. It must not take the reserve from the readers
            // that wait.
            if (residents.aheadAndManifestBytes() > aheadBytes) {
                residents.unpinAll(load -> load.isAhead);
            }
        }
    }

    private void onTimer() {
        synchronized (this) {
            isTimerSet = false;
        }
        startLoads();
    }

    private void finish(Load load, Loaded result) {
        List<Load.Waiter> waiters;
        synchronized (this) {
            inFlight--;
            residents.shrink(load, loader.bytesToKeep(load.item, result));
            if (result instanceof Loaded.Failed failed) {
                scheduler.schedule(failed.isAboutTheObject() ? BAD_OBJECT_PAUSE : tick, () -> forget(load));
                waiters = failed.isAboutTheObject() ? takeWaiters(load) : List.of();
            } else {
                waiters = takeWaiters(load);
                residents.pin(load, pinEndNs(waiters));
            }
            load.result = result;
        }
        startLoads();
        waiters.forEach(Load.Waiter::onLoaded);
    }

    private long pinEndNs(List<Load.Waiter> waiters) {
        long nowNs = clock.monotonicNs();
        return nowNs
                + waiters.stream().mapToLong(each -> each.pinNs(nowNs)).max().orElse(PIN.toNanos());
    }

    private void forget(Load failed) {
        List<Load.Waiter> waiters;
        synchronized (this) {
            loads.remove(failed.item);
            waiters = takeWaiters(failed);
        }
        waiters.forEach(Load.Waiter::onPauseOver);
    }

    private static List<Load.Waiter> takeWaiters(Load load) {
        List<Load.Waiter> waiters = List.copyOf(load.waiters);
        load.waiters.clear();
        return waiters;
    }
}
