package io.tidemark.tiering.read;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.core.log.internal.RecordTimes;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.runtime.Cancellable;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition through the broker's cache. It does not know its consumers, only the places at which they were last seen: a read
 * that comes to where another ended is sequential, and a place that waits for a load wakes the consumers when it can be read.
 *
 * <p>Its lock is never held while it copies, or calls the store, the source of manifests or the consumers.
 */
final class CachedReader implements PartitionReader {
    /** Beyond it, a new place replaces one that does not wait, or else its reader has to ask again. */
    static final int MAX_PLACES = 1_024;

    /** A place that was not asked for during this is dropped, with its queued load. At half of it, its consumers are woken to ask. */
    static final Duration PLACE_LIFETIME = Duration.ofSeconds(10);

    /** A request repeats its search far more often, so one that was not repeated during this has been given up. */
    static final Duration SEARCH_PIN = Duration.ofSeconds(1);

    /** A read that has waited for so many ticks is overdue. */
    static final int OVERDUE_TICKS = 8;

    private final CachedReaders.Shared shared;
    private final LoadCache cache;
    private final TierKeys keys;
    private final ManifestSource manifests;
    private final Runnable wakeConsumers;
    private final Runnable onClose;
    private final AtomicLong wakeUps = new AtomicLong();

    // Guarded by this, as are the places' fields.
    private final Map<Question, Place> places = new LinkedHashMap<>();
    private @Nullable Cancellable expiry;
    private boolean hasTurnedAway;
    private boolean isClosed;

    /** Counts manifests and the ends of loads, so that none is missed by a place that is about to wait. */
    private final AtomicLong events = new AtomicLong();

    /** A read at an offset, or a search from there on. */
    private record Question(long offset, long timestampMs) {
        static Question read(long offset) {
            return new Question(offset, Cursor.ANY_TIME);
        }

        boolean isRead() {
            return timestampMs == Cursor.ANY_TIME;
        }
    }

    CachedReader(
            CachedReaders.Shared shared,
            TierKeys keys,
            ManifestSource manifests,
            Runnable wakeConsumers,
            Runnable onClose) {
        this.shared = shared;
        this.cache = shared.cache();
        this.keys = keys;
        this.manifests = manifests;
        this.wakeConsumers = wakeConsumers;
        this.onClose = onClose;
    }

    @Override
    public Read read(ReadRequest request) {
        Place place = placeOf(Question.read(request.offset()));
        if (place == null) {
            return new Pending();
        }
        try {
            Cursor.Step step = advance(place);
            if (step instanceof Cursor.AtBlock block) {
                return copy(place, block, request);
            }
            if (step instanceof Cursor.BelowStart below) {
                return new Deleted(below.startOffset());
            }
            return step instanceof Cursor.Bad bad ? new Damaged(bad.message()) : new Pending(isOverdue(place));
        } finally {
            cache.startLoads();
        }
    }

    @Override
    public boolean prepare(long offset) {
        Place place = placeOf(Question.read(offset));
        return place != null && isReady(place);
    }

    @Override
    public long wakeUps() {
        return wakeUps.get();
    }

    @Override
    public TimeSearch.Result search(TimeSearch search, long fromOffset) {
        // The bound moves between the repetitions of a search, and is therefore no part of its place.
        Place place = placeOf(new Question(fromOffset, Math.max(search.timestampMs(), Cursor.ANY_TIME + 1)));
        try {
            TimeSearch.Result result = null;
            while (result == null && place != null && search.isWanted().getAsBoolean()) {
                result = searchOn(place, new RecordTimes(search.timestampMs(), fromOffset, search.boundOffset()));
            }
            return result == null ? new TimeSearch.GivenUp() : result;
        } finally {
            cache.startLoads();
        }
    }

    @Override
    public void onManifest() {
        List<Place> waiting;
        synchronized (this) {
            events.incrementAndGet();
            waiting = places.values().stream().filter(place -> place.isWaiting).toList();
        }
        resume(waiting);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            List.copyOf(places.values()).forEach(this::drop);
            if (expiry != null) {
                expiry.cancel();
            }
        }
        onClose.run();
        cache.startLoads();
    }

    private synchronized boolean isOverdue(Place place) {
        return place.hasMissed
                && shared.clock().monotonicNs() - place.missedNs
                        >= shared.tick().toNanos() * OVERDUE_TICKS;
    }

    private Batches copy(Place place, Cursor.AtBlock block, ReadRequest request) {
        try (BlockCopy copy = new BlockCopy(cache, block, request)) {
            Batches batches = copy.run();
            if (batches.batches().hasRemaining()) {
                moveOn(place, copy.nextOffset(), block.manifest());
            }
            return batches;
        }
    }

    /** Expects the reader at the end of what it was given. */
    private synchronized void moveOn(Place place, long nextOffset, Manifest manifest) {
        if (!place.hasMissed) {
            shared.metrics().hit();
        }
        long windowBytes = place.windowBytes;
        place.setWindow(0);
        if (!place.isWaiting) {
            // One that waits has another consumer, which is about to be woken.
            drop(place);
        }
        Place next = nextOffset < manifest.endOffset() ? placeOf(Question.read(nextOffset)) : null;
        if (next != null) {
            next.cursor.continueFrom(place.cursor);
            next.isSequential = true;
            next.setWindow(Math.max(next.windowBytes, windowBytes));
            next.readAhead(manifest);
        }
    }

    /** Searches one more block; null if the search goes on. */
    private TimeSearch.@Nullable Result searchOn(Place place, RecordTimes wanted) {
        Cursor.Step step = advance(place, wanted.boundOffset());
        if (step instanceof Cursor.Waiting) {
            return new TimeSearch.GivenUp();
        }
        if (step instanceof Cursor.Bad bad) {
            throw new InvalidBatchException(bad.message());
        }
        TimeSearch.Result result = new TimeSearch.None();
        if (step instanceof Cursor.AtBlock block) {
            long endOffset = block.trailer().blocks().get(block.index()).endOffset();
            LogRecord found = firstIn(block, wanted);
            if (found != null) {
                result = new TimeSearch.Found(found.offset(), found.timestampMs());
            } else if (endOffset <= wanted.boundOffset()) {
                synchronized (this) {
                    place.cursor.skipTo(endOffset);
                }
                return null;
            }
        }
        synchronized (this) {
            drop(place);
        }
        return result;
    }

    /** Releases the block, so only the record's offset and timestamp may be used. */
    private @Nullable LogRecord firstIn(Cursor.AtBlock block, RecordTimes all) {
        RecordTimes wanted = new RecordTimes(
                all.timestampMs(), Math.max(all.startOffset(), block.manifest().startOffset()), all.boundOffset());
        try {
            for (RecordBatch batch : RecordBatches.of(block.load().bytes().duplicate())) {
                LogRecord found = wanted.mayBeIn(batch) ? wanted.firstIn(batch) : null;
                if (found != null) {
                    return found;
                }
            }
            return null;
        } finally {
            cache.markRead(block.load());
            block.load().release();
        }
    }

    private boolean isReady(Place place) {
        Cursor.Step step = advance(place);
        if (step instanceof Cursor.AtBlock block) {
            block.load().release();
        }
        cache.startLoads();
        return !(step instanceof Cursor.Waiting);
    }

    private Cursor.Step advance(Place place) {
        return advance(place, Long.MAX_VALUE);
    }

    /** If it returns {@link Cursor.Waiting}, the place is resumed by the next event that concerns it. */
    private Cursor.Step advance(Place place, long boundOffset) {
        while (true) {
            long seen = events.get();
            Manifest manifest = manifests.forOffset(place.question.offset());
            Cursor.Step step = manifest == null ? new Cursor.Waiting() : step(place, manifest, boundOffset);
            if (!(step instanceof Cursor.Waiting) || startWaiting(place, manifest, seen)) {
                return step;
            }
        }
    }

    private Cursor.Step step(Place place, Manifest manifest, long boundOffset) {
        Cursor.Step step;
        synchronized (this) {
            step = place.cursor.advance(manifest, boundOffset);
            if (place.isSequential && place.windowBytes == 0) {
                place.widenWindow();
            }
        }
        if (step instanceof Cursor.Bad bad) {
            if (bad.isMissing()
                    && !manifests.confirmsLoss(manifest, bad.load().item.extent())) {
                return new Cursor.Waiting();
            }
            shared.metrics().bad(bad);
        }
        return step instanceof Cursor.AtEnd && place.question.isRead() ? new Cursor.Waiting() : step;
    }

    /** False if something has happened meanwhile. */
    private synchronized boolean startWaiting(Place place, @Nullable Manifest manifest, long seenEvents) {
        if (events.get() != seenEvents) {
            return false;
        }
        if (!isClosed && places.get(place.question) != place) {
            // Another consumer has read here meanwhile, and moved on.
            shared.scheduler().schedule(Duration.ZERO, this::wake);
        }
        place.isWaiting = true;
        if (!place.hasMissed && place.question.isRead()) {
            place.hasMissed = true;
            place.missedNs = shared.clock().monotonicNs();
            shared.metrics().miss();
            place.widenWindow();
        }
        if (manifest != null) {
            place.readAhead(manifest);
        }
        return true;
    }

    private void resume(List<Place> waiting) {
        boolean wakes = false;
        for (Place place : waiting) {
            wakes |= isReady(place) && endWait(place);
        }
        if (wakes) {
            wake();
        }
    }

    /** Returns whether consumers wait there. */
    private synchronized boolean endWait(Place place) {
        boolean wasWaiting = place.isWaiting;
        place.isWaiting = false;
        return wasWaiting && place.question.isRead() && !isClosed;
    }

    private void wake() {
        wakeUps.incrementAndGet();
        wakeConsumers.run();
    }

    /** Null if there is no room for it, or the reader is closed. */
    private synchronized @Nullable Place placeOf(Question question) {
        Place place = places.get(question);
        if (place == null) {
            if (isClosed || !makeRoom()) {
                return null;
            }
            place = new Place(question);
            places.put(question, place);
        }
        place.askedNs = shared.clock().monotonicNs();
        if (expiry == null) {
            expiry = shared.scheduler().schedule(PLACE_LIFETIME.dividedBy(2), this::expire);
        }
        return place;
    }

    private boolean makeRoom() {
        if (places.size() >= MAX_PLACES) {
            places.values().stream()
                    .filter(place -> !place.isWaiting)
                    .findFirst()
                    .ifPresent(this::drop);
        }
        hasTurnedAway |= places.size() >= MAX_PLACES;
        return places.size() < MAX_PLACES;
    }

    private void drop(Place place) {
        places.remove(place.question, place);
        place.cursor.stopWaiting();
        place.isSequential = false;
        place.setWindow(0);
    }

    private void expire() {
        boolean wakes;
        synchronized (this) {
            wakes = hasTurnedAway && !isClosed;
            hasTurnedAway = false;
            for (Place place : List.copyOf(places.values())) {
                long idleNs = shared.clock().monotonicNs() - place.askedNs;
                wakes |= place.isWaiting && place.question.isRead() && idleNs >= PLACE_LIFETIME.toNanos() / 2;
                if (idleNs >= PLACE_LIFETIME.toNanos()) {
                    drop(place);
                }
            }
            expiry = places.isEmpty() ? null : shared.scheduler().schedule(PLACE_LIFETIME.dividedBy(2), this::expire);
        }
        cache.startLoads();
        if (wakes) {
            wake();
        }
    }

    /** Where consumers or searches are, or are expected next. */
    private final class Place implements Load.Waiter {
        private final Question question;
        private final Cursor cursor;
        private volatile long askedNs;
        private boolean isWaiting;
        private boolean hasMissed;
        private long missedNs;

        /** A read has ended here. */
        private boolean isSequential;

        /** How far loads run ahead; 0 until a reader has come back for more. */
        private long windowBytes;

        Place(Question question) {
            this.question = question;
            this.cursor = new Cursor(keys, cache, this, question.timestampMs(), question.offset());
        }

        /** It doubles whenever the reader has to wait, so it grows only to what the reader's speed and the store's latency need. */
        void widenWindow() {
            if (isSequential) {
                TierSettings.Sizes sizes = shared.sizes();
                setWindow(Math.min(sizes.readAheadBytes(), 2 * Math.max(windowBytes, sizes.blockBytes())));
            }
        }

        void setWindow(long bytes) {
            cache.countSequentialReaders(Long.signum(bytes) - Long.signum(windowBytes));
            windowBytes = bytes;
        }

        void readAhead(Manifest manifest) {
            if (windowBytes > 0) {
                ReadAhead.run(keys, cache, manifest, question.offset(), Math.min(windowBytes, cache.aheadShareBytes()));
            }
        }

        /** Counts from the last question: otherwise each cacheful of abandoned loads would hold up all readers for another whole pin. */
        @Override
        public long pinNs(long nowNs) {
            long idleNs = nowNs - askedNs;
            return question.isRead()
                    // A parked consumer asks again only when it is woken.
                    ? Math.max(LoadCache.PIN.toNanos() - idleNs, LoadCache.PIN_OF_REST.toNanos())
                    : SEARCH_PIN.toNanos() - idleNs;
        }

        @Override
        public void onLoaded() {
            synchronized (CachedReader.this) {
                events.incrementAndGet();
                if (!isWaiting || isClosed) {
                    return;
                }
            }
            resume(List.of(this));
        }

        @Override
        public void onPauseOver() {
            events.incrementAndGet();
            if (endWait(this)) {
                wake();
            }
        }
    }
}
