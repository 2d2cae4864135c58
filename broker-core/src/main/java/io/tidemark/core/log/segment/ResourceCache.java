package io.tidemark.core.log.segment;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how many resources of one kind are open at once, over all logs of a broker: hosts cap descriptors and mappings. Who was not used since the last look goes first. Thread-safe.
 *
 * <p>Resources that somebody is inside of are closed when the last user leaves, so the bound may be passed by the number of
 * concurrent readers. The active segments' descriptors are pinned, and have a bound of their own. Files that only an unsent response keeps open
 * take places of the cache.
 */
public final class ResourceCache {
    private final int capacity;
    private final int maxPinned;
    private final AtomicInteger pinned = new AtomicInteger();
    private final Set<OnDemand<?>> open = new LinkedHashSet<>();
    private final AtomicInteger lingering = new AtomicInteger();
    private final Map<Shared<?>, SegmentFiles> lingeringSegments = new ConcurrentHashMap<>();
    private final AtomicInteger ranges = new AtomicInteger();

    /**
     * @param capacity resources that stay open, at least 1
     */
    public ResourceCache(int capacity) {
        this(capacity, Integer.MAX_VALUE);
    }

    /**
     * @param maxPinned resources that are pinned beside those
     */
    public ResourceCache(int capacity, int maxPinned) {
        if (capacity < 1) {
            throw new IllegalArgumentException("the cache capacity must be at least 1: " + capacity);
        }
        this.capacity = capacity;
        this.maxPinned = maxPinned;
    }

    /** Resources that are open and not pinned. */
    public synchronized int size() {
        return open.size();
    }

    /**
     * Whether somebody is still inside a resource that was evicted, replaced or retired. If not, nobody reads a segment that was
     * removed before this call, nor will.
     */
    public boolean hasLingeringUsers() {
        return lingering.get() > 0;
    }

    /** As {@link #hasLingeringUsers()}, for the log files that have had that base offset in that partition's directory. */
    public boolean hasLingeringUsers(Path directory, long base) {
        return hasLingeringUsers()
                && lingeringSegments.values().stream().anyMatch(files -> files.belongTo(directory, base));
    }

    /** Whether another resource may be pinned. Threads that ask at the same time may pass the bound by one each. */
    boolean hasRoomToPin() {
        return pinned.get() < maxPinned;
    }

    /** Counts a range of a file that a response keeps open; false if there are as many as the cache has places. */
    boolean tryAddRange() {
        return ranges.getAndUpdate(count -> Math.min(capacity, count + 1)) < capacity;
    }

    void removeRange() {
        ranges.decrementAndGet();
    }

    void countPinned(int change) {
        pinned.addAndGet(change);
    }

    /**
     * Takes over a resource from its owner.
     *
     * @param segment whose log file it is; null for an index
     */
    void closeWhenUnused(Shared<?> resource, @Nullable SegmentFiles segment) {
        lingering.incrementAndGet();
        if (segment != null) {
            lingeringSegments.put(resource, segment);
        }
        resource.disown(() -> {
            lingeringSegments.remove(resource);
            lingering.decrementAndGet();
        });
    }

    /** Counts a resource that was just opened, and closes others beyond the bound. The caller holds no lock. */
    void admit(OnDemand<?> opened) {
        for (OnDemand<?> victim : admitAndSelect(opened)) {
            victim.evict();
        }
    }

    /** Stops counting a resource that is closed for good, or pinned. */
    synchronized void forget(OnDemand<?> resource) {
        open.remove(resource);
    }

    private synchronized List<OnDemand<?>> admitAndSelect(OnDemand<?> opened) {
        open.add(opened);
        List<OnDemand<?>> victims = new ArrayList<>();
        int chances = open.size();
        while (open.size() > Math.max(1, capacity - Math.min(lingering.get(), ranges.get()))) {
            OnDemand<?> oldest = open.iterator().next();
            open.remove(oldest);
            if (chances > 0 && (oldest == opened || oldest.wasUsed())) {
                open.add(oldest);
            } else {
                victims.add(oldest);
            }
            chances--;
        }
        return victims;
    }
}
