package io.tidemark.groups.share;

import io.tidemark.groups.share.SharePartition.Holder;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState.Cause;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules of a share partition with one object for each record, and no runs or indexes. */
final class RecordModel {
    private static final long NEVER = Long.MAX_VALUE;

    private final TreeMap<Long, Item> items = new TreeMap<>();
    private final ShareSettings settings;
    private final @Nullable DeadLetters target;
    private long next;
    private long logStart;
    private long givenUp;
    private long removed;

    private static final class Item {
        private final long offset;
        private int deliveries;
        private long dueMs = NEVER;
        private boolean isInherited;
        private @Nullable Holder holder;
        private @Nullable Dead dead;

        Item(long offset) {
            this.offset = offset;
        }

        boolean isAvailable() {
            return holder == null && dead == null;
        }

        boolean isReady() {
            return isAvailable() && dueMs == NEVER;
        }

        boolean isLockedBy(Holder member) {
            return member.equals(holder) && dueMs != NEVER;
        }

        Run toRun(long nowMs) {
            Status other = dead == null ? Status.HELD : Status.DEAD;
            int delayMs = isAvailable() && dueMs != NEVER ? (int) (dueMs - nowMs) : 0;
            String id = holder != null && holder.isNative() ? holder.id() : "";
            return new Run(offset, offset, deliveries, isAvailable() ? Status.AVAILABLE : other, delayMs, id, dead);
        }
    }

    RecordModel(ShareSettings settings, @Nullable DeadLetters target) {
        this.settings = settings;
        this.target = target;
    }

    /** With a run for each record, and no epochs. */
    ShareState state(long nowMs) {
        return new ShareState(
                next, items.values().stream().map(item -> item.toRun(nowMs)).toList(), List.of(), givenUp);
    }

    long removed() {
        return removed;
    }

    long deadlineMs() {
        return items.values().stream().mapToLong(item -> item.dueMs).min().orElse(NEVER);
    }

    /** -1 if there is none. */
    long firstAcquirable() {
        List<Item> ready = where(Item::isReady);
        long offset = ready.isEmpty() ? next : ready.get(0).offset;
        return attemptOf(offset) > 0 ? offset : -1;
    }

    /** The number of the delivery that an acquisition would be; 0 if it cannot be acquired. */
    int attemptOf(long offset) {
        Item item = items.get(offset);
        if (item == null) {
            return offset == next && items.size() < settings.maxUnfinished() ? 1 : 0;
        }
        return item.isReady() ? item.deliveries + 1 : 0;
    }

    long next() {
        return next;
    }

    void acquire(long offset, Holder holder) {
        Item item = items.computeIfAbsent(offset, Item::new);
        item.deliveries++;
        item.holder = holder;
        next = Math.max(next, offset + 1);
    }

    void skip(long offset) {
        items.values().removeIf(item -> item.offset == offset && item.isReady());
        next = Math.max(next, offset + 1);
    }

    boolean allows(Holder member, Acknowledgement range) {
        return range.last() < next
                && in(range.first(), range.last()).stream()
                        .allMatch(item -> item.dead != null || item.isLockedBy(member));
    }

    void apply(Acknowledgement range, long nowMs) {
        for (Item item : in(range.first(), range.last())) {
            if (item.dead != null) {
                continue;
            }
            item.isInherited = false;
            switch (range.type()) {
                case ACCEPT, GAP -> items.remove(item.offset);
                case REJECT -> giveUp(item, Cause.REJECTED);
                case RELEASE -> fail(item, range.delayMs(), nowMs);
                case RENEW -> item.dueMs = nowMs + settings.lockMs();
                case RETURN -> {
                    item.deliveries--;
                    free(item, NEVER);
                }
            }
        }
    }

    void releaseAll(Holder member, long nowMs) {
        where(item -> item.isLockedBy(member)).forEach(item -> expire(item, nowMs));
    }

    void advance(long nowMs) {
        where(item -> item.dueMs <= nowMs).forEach(item -> expire(item, nowMs));
    }

    void onLogStart(long offset) {
        logStart = offset;
        where(Item::isAvailable).forEach(item -> free(item, item.dueMs));
        for (; next < offset; next++) {
            removed++;
        }
    }

    void copied(long first, long last) {
        items.subMap(first, last + 1).values().removeIf(item -> item.dead != null);
    }

    void claim(long nowMs) {
        removed = 0;
        for (Item item : where(each -> each.holder != null)) {
            if (item.holder != null && item.holder.isNative()) {
                item.isInherited = true;
                item.dueMs = nowMs + 5_000;
            } else {
                free(item, NEVER);
            }
        }
    }

    private void expire(Item item, long nowMs) {
        if (item.holder == null || item.isInherited) {
            free(item, NEVER);
        } else {
            fail(item, Acknowledgement.QUEUE_DELAY, nowMs);
        }
    }

    private void fail(Item item, int askedMs, long nowMs) {
        long backoffMs =
                (long) Math.min(settings.maxBackoffMs(), settings.backoffMs() * Math.pow(2, item.deliveries - 1));
        long delayMs = askedMs < 0 ? backoffMs : askedMs;
        if (item.deliveries >= settings.deliveryLimit()) {
            giveUp(item, Cause.DELIVERY_LIMIT);
        } else {
            free(item, delayMs == 0 ? NEVER : nowMs + delayMs);
        }
    }

    private void free(Item item, long dueMs) {
        item.holder = null;
        item.isInherited = false;
        item.dueMs = dueMs;
        if (item.offset < logStart) {
            items.remove(item.offset);
            removed++;
        }
    }

    private void giveUp(Item item, Cause cause) {
        givenUp++;
        item.holder = null;
        item.dueMs = NEVER;
        if (target == null) {
            items.remove(item.offset);
        } else {
            item.dead = new Dead(cause, target);
        }
    }

    private List<Item> in(long first, long last) {
        return List.copyOf(items.subMap(first, last + 1).values());
    }

    private List<Item> where(Predicate<Item> condition) {
        return items.values().stream().filter(condition).toList();
    }
}
