package io.tidemark.core.log;

import io.tidemark.core.io.Files;
import io.tidemark.core.log.cleaner.CleanableLog.Replacement;
import io.tidemark.core.log.cleaner.SegmentSwap;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@link SegmentSwap}, between which the directory is forced without the log's lock: no append waits for that. Appends
 * and rolls may come in between. Whoever is about to change anything in front of the active segment {@linkplain #settle() settles}
 * the swap first, so that a crash never finds a swap of segments that were truncated or removed since.
 *
 * <p>The new segment is published under its interim names first: the name of the first old one is free only when that is gone, and
 * readers must find one or the other meanwhile. Guarded by the log's lock; an I/O error is for the caller to fence the log with.
 */
final class OpenSwap {
    private final LogState state;
    private final DelayedDeletion deletion;
    private @Nullable Replacement replacement;
    private @Nullable SegmentFiles files;
    private @Nullable Segment interim;
    private List<DoomedSegment> old = List.of();
    private volatile @Nullable AbortIndex aborts;

    OpenSwap(LogState state, DelayedDeletion deletion) {
        this.state = state;
        this.deletion = deletion;
    }

    /** Completes step 1 with the abort index; without the lock, so it may fail because an old segment has gone meanwhile. */
    void prepare(Replacement next) throws IOException {
        aborts = AbortIndexes.ofCleaned(state.space, next);
    }

    /** Step 2, but for the force. */
    void begin(Replacement begun) throws IOException {
        replacement = begun;
        interim = null;
        files = SegmentSwap.commit(
                state.space.io(), state.space.directory(), begun.first().base(), begun.endBase());
    }

    /**
     * Step 3, but for the force: readers find the new segment from now on.
     *
     * @return false if the swap was settled meanwhile, and is none any more
     */
    boolean publish(Replacement begun) throws IOException {
        SegmentFiles swap = files;
        if (!isOpen(begun) || swap == null) {
            return false;
        }
        Segment opened = Segment.open(state.space, swap, begun.first().startPosition(), state.config());
        opened.aborts().continueFrom(Objects.requireNonNull(aborts));
        publish(begun.segments(), opened);
        old = deletion.rename(begun.segments());
        interim = opened;
        return true;
    }

    /** Step 4; nothing happens if the swap was settled meanwhile, which did it. */
    void finish(Replacement begun) throws IOException {
        Segment opened = interim;
        if (!isOpen(begun) || opened == null) {
            return;
        }
        opened.moveTo(new SegmentFiles(state.space.directory(), opened.base()));
        Segment moved = Segment.open(state.space, opened.base(), opened.startPosition(), state.config());
        moved.aborts().continueFrom(opened.aborts());
        publish(List.of(opened), moved);
        // Not earlier: an unlink may fill the disk's queue, and appends would wait with this step for whatever it has
        // to read.
        deletion.unlinkLater(old);
        forget();
    }

    /** Ends a swap that is under way, durably: takes it back if nobody has seen it, finishes it if readers have. */
    void settle() throws IOException {
        Replacement begun = replacement;
        SegmentFiles swap = files;
        if (begun == null || swap == null) {
            return;
        }
        Files io = state.space.io();
        if (interim == null) {
            deletion.discardIfLarge(swap, io.size(swap.log()));
            SegmentSwap.revoke(io, state.space.directory(), swap);
            forget();
        } else {
            io.forceDirectory(state.space.directory());
            finish(begun);
        }
    }

    /** Not by the record's {@code equals}, for which the JVM spins classes, at first and again later: with the lock held. */
    private boolean isOpen(Replacement begun) {
        return replacement != null && replacement.segments().equals(begun.segments());
    }

    private void forget() {
        replacement = null;
        files = null;
        old = List.of();
        interim = null;
    }

    private void publish(Collection<Segment> replaced, Segment segment) {
        LogView view = state.view();
        state.publish(new LogView(
                view.segments().replaced(replaced, segment), view.end(), view.startOffset(), view.epochs()));
    }
}
