package io.tidemark.tiering.write;

import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.tiering.TierEnvironment;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.TierEnds;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commits of one writer: its opening, and then one manifest after the other. One attempt runs at a time, and the next resumes it. */
final class Committer {
    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

    private final Writers writers;
    private final TierKeys keys;
    private final Writer writer;
    private final LocalLog log;
    private final BooleanSupplier isActive;
    private final ObjectStore store;
    private final ObjectStore uploads;
    private final TierObjects objects;
    private final Fence fence;
    private final Consumer<Commit> beforePut;

    /** Built for the confirmed tier end. They stay through failed attempts, so that an outage costs no further pass over the log. */
    private final List<Part> staged = new ArrayList<>();

    private final Set<DataName> stored = new HashSet<>();
    private @Nullable Commit unconfirmed;
    private @Nullable DataName unreadablePage;
    private long nextNumber;

    /**
     * A manifest, and the log's state at its end.
     *
     * @param endPosition in the leader's log; -1 if it is not known
     * @param firstLiveNumber as in {@link Garbage}
     */
    record Commit(Manifest manifest, RestartPoint end, long endPosition, long firstLiveNumber) {
        Commit at(long position) {
            return new Commit(manifest, end, position, firstLiveNumber);
        }
    }

    /** @param beforePut sees each commit before it is confirmed */
    Committer(
            Writers writers,
            TierKeys keys,
            Writer writer,
            LocalLog log,
            BooleanSupplier isActive,
            Consumer<Commit> beforePut) {
        this.writers = writers;
        this.keys = keys;
        this.writer = writer;
        this.log = log;
        this.isActive = isActive;
        this.store = new LoopedStore(writers.environment.bucket().manifests(), writers.loop, isActive);
        this.uploads = new LoopedStore(writers.environment.bucket().uploads(), writers.loop, isActive);
        this.objects = new TierObjects(store, keys);
        this.fence = new Fence(store, keys, writer, writers.environment.rules());
        this.beforePut = beforePut;
    }

    /** Whether an attempt has left something to finish. */
    boolean isUnfinished() {
        return unconfirmed != null;
    }

    /** Gives up the parts that no manifest names. Returns whether it takes another commit until they are swept. */
    boolean abandonParts(Commit last) {
        unstage();
        return last.firstLiveNumber() < nextNumber;
    }

    /** Whether the manifest begins with a page that the next commit unpacks. */
    boolean wouldUnpack(Manifest manifest) {
        return !manifest.extents().isEmpty() && isUnpackable(manifest.extents().getFirst());
    }

    /**
     * Claims the tier, reads its head and commits a copy.
     *
     * @param leastStart the copy starts there or higher
     * @param newStart where the tier begins if the bucket has none; throws if it must have one
     * @param onEnd is told where the stored tier ends, before anything else is asked of the store; 0 if it has no manifest
     */
    CompletableFuture<Commit> open(Manifest.Source source, long leastStart, LongSupplier newStart, LongConsumer onEnd) {
        if (unconfirmed != null) {
            return publish(unconfirmed);
        }
        MetaName first = MetaName.claim(writer).next();
        return fence.claim()
                .thenCompose(names -> TierObjects.headOf(names)
                        .map(objects::manifest)
                        .orElseGet(() -> {
                            onEnd.accept(0);
                            return requireNoData(first, source, newStart);
                        }))
                .thenCompose(head -> {
                    onEnd.accept(head.closed() ? 0 : head.endOffset());
                    ManifestDraft copy = new ManifestDraft(
                            head.closed() ? Manifest.empty(first, newStart.getAsLong(), source) : head);
                    copy.startAt(leastStart);
                    return publishWithStoredEnd(copy.build(first, source));
                });
    }

    /** Puts this writer's claim again, which the bucket has lost. */
    CompletableFuture<?> reclaim() {
        return fence.claim();
    }

    /** What the bucket lacks of this writer's confirmed manifest. */
    CompletableFuture<Losses> inventory(Manifest own) {
        return new Inventory(store, keys, own)
                .take()
                .thenCompose(losses -> check(own).thenApply(done -> losses));
    }

    /** Commits a tier that ends earlier, so that what the bucket has lost is uploaded again. */
    CompletableFuture<Commit> cutBack(Commit last, long startOffset, long endOffset, Manifest.Source source) {
        unstage();
        ManifestDraft draft = new ManifestDraft(last.manifest());
        draft.startAt(startOffset);
        draft.endAt(endOffset);
        return publishWithStoredEnd(draft.build(last.manifest().name().next(), source));
    }

    private CompletableFuture<Commit> publishWithStoredEnd(Manifest manifest) {
        return TierEnds.last(objects, manifest).thenCompose(end -> publish(new Commit(manifest, end, -1, nextNumber)));
    }

    /** As {@link Fence#check}. */
    CompletableFuture<?> check(Manifest own) {
        return fence.check(own.name());
    }

    /** Puts the plan's parts, reading the log on that slot's thread. The next {@link #commit} adds them. */
    CompletableFuture<Void> upload(Commit last, CommitPlan plan, int slot) {
        if (!isActive.getAsBoolean()) {
            // The term has ended while the upload waited for its turn.
            return CompletableFuture.failedFuture(new LoopedStore.Stopped());
        }
        CompletableFuture<Void> built =
                staged.isEmpty() ? build(last, plan, slot) : CompletableFuture.completedFuture(null);
        return built.thenCompose(done -> writers.admit(
                        unstored().mapToLong(part -> part.extent().sizeBytes()).sum()))
                .thenCompose(done -> LoopedStore.all(
                        unstored().toList().stream().map(this::put).toList()))
                .whenComplete((done, failure) -> {
                    if (failure != null && StoreException.isAboutOneObject(failure)) {
                        unstage();
                    }
                });
    }

    /** Commits the start offset, and the parts if all of them are stored. */
    CompletableFuture<Commit> commit(Commit last, long startOffset, Manifest.Source source) {
        if (unconfirmed != null) {
            return publish(unconfirmed);
        }
        ManifestDraft draft = new ManifestDraft(last.manifest());
        draft.startAt(startOffset);
        boolean movesEnd = startOffset > last.manifest().endOffset();
        if (movesEnd) {
            unstage();
        }
        List<Part> parts = unstored().findAny().isEmpty() ? List.copyOf(staged) : List.of();
        parts.forEach(part -> draft.add(part.extent(), part.epochs()));
        return unpack(draft).thenCompose(done -> pack(draft)).thenCompose(done -> {
            Manifest next = draft.build(last.manifest().name().next(), source);
            if (!parts.isEmpty()) {
                unstage();
                Part newest = parts.getLast();
                return publish(new Commit(
                        next,
                        newest.trailer().restartPoint(next.endOffset(), next.lastEpoch()),
                        newest.endPosition(),
                        nextNumber));
            }
            long firstLive = staged.isEmpty()
                    ? nextNumber
                    : staged.getFirst().extent().name().number();
            return publish(
                    movesEnd
                            ? new Commit(next, RestartPoint.withoutProducers(next.endOffset(), -1), -1, firstLive)
                            : new Commit(next, last.end(), last.endPosition(), firstLive));
        });
    }

    private CompletableFuture<Commit> publish(Commit next) {
        unconfirmed = next;
        beforePut.accept(next);
        return fence.commit(next.manifest()).thenApply(done -> {
            unconfirmed = null;
            return next;
        });
    }

    /** Every writer commits a manifest before its first part, so parts without one are history whose manifest was lost. */
    private CompletableFuture<Manifest> requireNoData(MetaName first, Manifest.Source source, LongSupplier newStart) {
        return store.list(keys.dataPrefix(), "", TierObjects.LIST_LIMIT).thenApply(listed -> {
            if (!keys.dataNames(listed).isEmpty()) {
                throw new StoreException(
                        StoreException.Kind.DAMAGED,
                        "the bucket has parts below " + keys.dataPrefix()
                                + ", but no manifest; put it back, or else disable tiering for the topic");
            }
            return Manifest.empty(first, newStart.getAsLong(), source);
        });
    }

    private CompletableFuture<Void> build(Commit last, CommitPlan plan, int slot) {
        long firstNumber = nextNumber;
        nextNumber += plan.parts();
        LogTime now = writers.retentionClock.now();
        TierEnvironment environment = writers.environment;
        return writers.read(
                        slot,
                        () -> new PartBuilder(
                                        log,
                                        environment.settings().sizes(),
                                        environment.rules(),
                                        last.end(),
                                        plan.limitOffset())
                                .build(plan.parts(), writer, firstNumber, now.isChecked() ? now.wallMs() : -1))
                .thenAccept(staged::addAll);
    }

    private CompletableFuture<Void> put(Part part) {
        DataName name = part.extent().name();
        return uploads.put(keys.of(name), new PartContent(log, part)).thenRun(() -> stored.add(name));
    }

    private Stream<Part> unstored() {
        return staged.stream().filter(part -> !stored.contains(part.extent().name()));
    }

    private void unstage() {
        staged.clear();
        stored.clear();
    }

    private boolean isUnpackable(Extent extent) {
        return extent.isPage() && !extent.name().equals(unreadablePage);
    }

    /** A page that cannot be read stays, until retention drops it whole. */
    private CompletableFuture<Void> unpack(ManifestDraft draft) {
        Extent page = draft.firstPage().filter(this::isUnpackable).orElse(null);
        if (page == null) {
            return CompletableFuture.completedFuture(null);
        }
        return objects.page(page).thenAccept(draft::unpackFirst).exceptionallyCompose(failure -> {
            if (!StoreException.isAboutOneObject(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            LOG.error(
                    "retention of {} drops the parts of a page together, because {}",
                    log.log().partition(),
                    failure.getMessage());
            unreadablePage = page.name();
            return CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> pack(ManifestDraft draft) {
        Page page =
                draft.toPack(writers.environment.settings().sizes().pageParts()).orElse(null);
        if (page == null) {
            return CompletableFuture.completedFuture(null);
        }
        DataName name = new DataName(page.parts().getFirst().baseOffset(), writer, nextNumber++, true);
        return store.put(keys.of(name), Content.of(page.encode())).thenRun(() -> draft.pack(page, page.extent(name)));
    }
}
