package io.tidemark.tiering.read;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The memory of the {@link LoadCache}: what holds it, and what gives way. Not thread-safe, but for {@link #usedBytes}. */
final class Residents {
    private final long capacityBytes;
    private final Consumer<Load> onEvicted;
    private final Set<Load> pinned = new LinkedHashSet<>();

    /** In the order of eviction. */
    private final Set<Load> idle = new LinkedHashSet<>();

    private long loadingOrPinnedBytes;
    private long idleBytes;
    private long manifestBytes;
    private volatile long usedBytes;

    Residents(long capacityBytes, Consumer<Load> onEvicted) {
        this.capacityBytes = capacityBytes;
        this.onEvicted = onEvicted;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** What cannot be evicted. */
    long busyBytes() {
        return loadingOrPinnedBytes + manifestBytes;
    }

    /** The part of {@link #busyBytes} that is pinned read-ahead, or followers' manifests. */
    long aheadAndManifestBytes() {
        return manifestBytes
                + pinned.stream()
                        .filter(load -> load.isAhead)
                        .mapToLong(load -> load.chargedBytes)
                        .sum();
    }

    /** Evicts what is idle to make room for a load. What does not fit even then is let in when it would be the only item. */
    boolean tryAdmit(Load load, long bytes) {
        if (loadingOrPinnedBytes > 0 && busyBytes() + bytes > capacityBytes) {
            return false;
        }
        evictFor(bytes);
        if (usedBytes + bytes > capacityBytes && !idle.isEmpty()) {
            return false;
        }
        load.chargedBytes = bytes;
        account(bytes, 0);
        return true;
    }

    /** An admitted load has ended, and keeps so many bytes. */
    void shrink(Load load, long bytes) {
        account(bytes - load.chargedBytes, 0);
        load.chargedBytes = bytes;
    }

    void pin(Load load, long untilNs) {
        load.pinnedUntilNs = untilNs;
        load.isPinned = true;
        pinned.add(load);
    }

    void unpin(Load load) {
        if (pinned.remove(load)) {
            load.isPinned = false;
            load.wasUsed = false;
            idle.add(load);
            account(-load.chargedBytes, load.chargedBytes);
        }
    }

    void unpinAll(Predicate<Load> which) {
        List<Load> chosen = pinned.stream().filter(which).toList();
        chosen.forEach(this::unpin);
    }

    /** Evicts those of the idle loads, unless they are being copied. */
    void evictAll(Predicate<Load> which) {
        for (Load load : idle.stream().filter(which).toList()) {
            if (load.tryEvict()) {
                idle.remove(load);
                account(0, -load.chargedBytes);
                onEvicted.accept(load);
            }
        }
    }

    void chargeManifests(long deltaBytes) {
        manifestBytes += deltaBytes;
        account(0, 0);
        evictFor(0);
    }

    /** What was used since it was last passed gets a second chance; what is being copied stays. */
    private void evictFor(long bytes) {
        for (int left = 2 * idle.size(); left > 0 && !idle.isEmpty() && usedBytes + bytes > capacityBytes; left--) {
            Load oldest = idle.iterator().next();
            idle.remove(oldest);
            boolean isSpared = oldest.wasUsed && left > idle.size() + 1;
            if (!isSpared && oldest.tryEvict()) {
                account(0, -oldest.chargedBytes);
                onEvicted.accept(oldest);
            } else {
                oldest.wasUsed = false;
                idle.add(oldest);
            }
        }
    }

    private void account(long loadingOrPinnedDelta, long idleDelta) {
        loadingOrPinnedBytes += loadingOrPinnedDelta;
        idleBytes += idleDelta;
        usedBytes = busyBytes() + idleBytes;
    }
}
