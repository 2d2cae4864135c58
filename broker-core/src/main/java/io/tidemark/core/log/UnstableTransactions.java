package io.tidemark.core.log;

import io.tidemark.core.log.LogTransactions.Start;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that hold back a log's last stable offset: open ones, and ended ones whose marker may not be committed. Guarded by the
 * log's lock, except {@link #first}, which sees what was last {@linkplain #publish() published}.
 */
final class UnstableTransactions {
    /** Beyond so many ended transactions, older ones are merged in pairs. That delays the last stable offset, and never advances it. */
    static final int MAX_ENDED = 256;

    /** The position of a start that was read from a snapshot, until it is {@linkplain #locate located}. */
    static final long NO_POSITION = -1;

    private final TreeMap<Long, Start> open = new TreeMap<>();

    /** Markers and starts both rise: a transaction is left out if one that began earlier ended later. */
    private final List<Ended> ended = new ArrayList<>();

    private final SharedLimit.Share share;
    private boolean changed;
    private volatile Published published = new Published(null, List.of());

    /** A transaction and its marker. */
    record Ended(Start start, long markerOffset) {}

    private record Published(@Nullable Start firstOpen, List<Ended> ended) {}

    /** As {@link Log#positionOf}. */
    interface Positions {
        long of(long offset) throws IOException;
    }

    UnstableTransactions(SharedLimit openLimit) {
        this.share = openLimit.newShare();
    }

    /** As {@link LogTransactions#firstUnstable}. */
    Optional<Start> first(long highWatermark) {
        Published now = published;
        Start firstOpen = now.firstOpen();
        for (int i = 0; i < now.ended().size(); i++) {
            Ended each = now.ended().get(i);
            if (each.markerOffset() >= highWatermark) {
                boolean isOlder = firstOpen == null || each.start().offset() < firstOpen.offset();
                return Optional.ofNullable(isOlder ? each.start() : firstOpen);
            }
        }
        return Optional.ofNullable(firstOpen);
    }

    /** Whether a leader may open one more; counts a refusal. */
    boolean admit() {
        boolean hasRoom = share.mayGrowFrom(open.size());
        if (!hasRoom) {
            share.hit();
        }
        return hasRoom;
    }

    int openCount() {
        return open.size();
    }

    /** The first offset of the oldest open transaction, or {@code otherwise}. */
    long firstOpenOffset(long otherwise) {
        return open.isEmpty() ? otherwise : open.firstKey();
    }

    List<Ended> ended() {
        return ended;
    }

    void open(Start start) {
        open.put(start.offset(), start);
        onChanged();
    }

    /** Ends the open transaction that begins at {@code firstOffset}. */
    void end(long firstOffset, long markerOffset) {
        Start start = open.remove(firstOffset);
        if (start != null) {
            add(new Ended(start, markerOffset));
        }
    }

    /** Adds a transaction whose marker follows all others. */
    void add(Ended next) {
        while (!ended.isEmpty()
                && ended.getLast().start().offset() > next.start().offset()) {
            ended.removeLast();
        }
        if (ended.size() == MAX_ENDED) {
            for (int i = 0; i < MAX_ENDED / 4; i++) {
                ended.set(i, new Ended(ended.get(i).start(), ended.remove(i + 1).markerOffset()));
            }
        }
        ended.add(next);
        onChanged();
    }

    /** Forgets the transactions whose marker is below the bound: no failover can remove it. */
    void onCommitted(long bound) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset() < bound) {
            ended.remove(0);
            changed = true;
        }
    }

    void clear() {
        open.clear();
        ended.clear();
        onChanged();
    }

    /** Finds the positions that a snapshot does not have. */
    void locate(Positions positions) throws IOException {
        for (Map.Entry<Long, Start> entry : open.entrySet()) {
            entry.setValue(located(entry.getValue(), positions));
        }
        for (int i = 0; i < ended.size(); i++) {
            Ended each = ended.get(i);
            ended.set(i, new Ended(located(each.start(), positions), each.markerOffset()));
        }
    }

    /** Shows readers the changes so far: before the log's new end is published, and never in the middle of a rebuild. */
    void publish() {
        if (changed) {
            published = new Published(open.isEmpty() ? null : open.firstEntry().getValue(), List.copyOf(ended));
            changed = false;
        }
    }

    private static Start located(Start start, Positions positions) throws IOException {
        return start.position() == NO_POSITION ? new Start(start.offset(), positions.of(start.offset())) : start;
    }

    private void onChanged() {
        changed = true;
        share.set(open.size());
    }
}
