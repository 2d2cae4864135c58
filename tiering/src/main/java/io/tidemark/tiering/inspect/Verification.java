package io.tidemark.tiering.inspect;

import io.tidemark.model.tier.TierCheck;
import io.tidemark.model.tier.TierCheck.Damage;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call's walk through the objects that a partition's head names. Retention may delete an object meanwhile, so one is missing only
 * if a head that was read afterwards still names it.
 */
public final class Verification {
    /** A call ends when it has found this much damage. */
    static final int MAX_DAMAGE = 100;

    /** How many trailers or blocks are read at a time. */
    private static final int WINDOW = 8;

    /** One block alone may be larger. */
    private static final long WINDOW_BYTES = 8 << 20;

    private final ObjectStore store;
    private final TierKeys keys;
    private final TierObjects objects;
    private final TierCheck.Range range;
    private final TimeBudget budget;
    private final List<Damage> damage = new ArrayList<>();
    private long offset;
    private int parts;
    private long bytesRead;
    private boolean hasAdvanced;

    /** The object that was not found before the current head was read. */
    private @Nullable DataName notFound;

    private Verification(ObjectStore store, TierCheck.Range range, TimeBudget budget) {
        this.store = store;
        this.keys = new TierKeys(range.topicId(), range.partition());
        this.objects = new TierObjects(store, keys);
        this.range = range;
        this.budget = budget;
        this.offset = range.fromOffset();
    }

    /** Verifies the range, or as much of its front as the budget allows. */
    public static TierCheck of(ObjectStore store, TierCheck.Range range, TimeBudget budget) {
        return new Verification(store, range, budget).run();
    }

    private TierCheck run() {
        Optional<Manifest> head = readHead();
        while (head.isPresent()) {
            offset = Math.max(offset, head.get().startOffset());
            if (offset >= Math.min(range.toOffset(), head.get().endOffset())) {
                break;
            }
            if (shouldReturn()) {
                return new TierCheck(parts, bytesRead, damage, offset);
            }
            if (!checkNext(head.get())) {
                head = readHead();
            }
        }
        return new TierCheck(parts, bytesRead, damage, TierCheck.DONE);
    }

    private boolean shouldReturn() {
        return hasAdvanced && (budget.isSpent() || damage.size() >= MAX_DAMAGE);
    }

    private Optional<Manifest> readHead() {
        Head head = budget.await(Head.read(store, keys));
        if (TierObjects.headOf(head.names()).isEmpty() && hasData()) {
            // A writer puts a manifest before its first part, so only a head that is read after the parts can be
            // missing.
            head = budget.await(Head.read(store, keys));
            if (TierObjects.headOf(head.names()).isEmpty()) {
                damage.add(new Damage(keys.metaPrefix(), "there are parts, but no manifest"));
            }
        }
        head.damage().ifPresent(damage::add);
        return head.manifest();
    }

    private boolean hasData() {
        return !keys.dataNames(budget.await(store.list(keys.dataPrefix(), "", TierObjects.LIST_LIMIT)))
                .isEmpty();
    }

    /** Checks a page's parts, or some of the head's own; false if the head must be read again. */
    private boolean checkNext(Manifest head) {
        Extent next = Extent.holding(head.extents(), offset).orElseThrow();
        List<Extent> extents = head.extents();
        if (next.isPage()) {
            try {
                extents = budget.await(objects.page(next)).parts();
            } catch (StoreException e) {
                return onFailure(next, e);
            }
            if (extents.isEmpty()
                    || extents.getFirst().baseOffset() > offset
                    || extents.stream().anyMatch(Extent::isPage)) {
                damaged(next, "its parts do not cover its offsets");
                return true;
            }
        }
        List<Extent> due = extents.stream()
                .dropWhile(extent -> extent.endOffset() <= offset)
                .takeWhile(extent -> !extent.isPage() && extent.baseOffset() < range.toOffset())
                .toList();
        for (int i = 0; i < due.size() && !shouldReturn(); i += WINDOW) {
            if (!checkParts(head, due.subList(i, Math.min(i + WINDOW, due.size())))) {
                return false;
            }
        }
        return true;
    }

    private boolean checkParts(Manifest head, List<Extent> window) {
        List<CompletableFuture<Trailer>> trailers =
                window.stream().map(objects::trailer).toList();
        for (int i = 0; i < window.size() && !shouldReturn(); i++) {
            Extent part = window.get(i);
            try {
                Trailer trailer = budget.await(trailers.get(i));
                if (range.quick()) {
                    advanceTo(part.endOffset());
                } else {
                    checkBlocks(new BlockCheck(head, part, trailer.blocks()), trailer.blockAt(offset));
                }
            } catch (StoreException e) {
                if (!onFailure(part, e)) {
                    return false;
                }
            }
            parts += offset == part.endOffset() ? 1 : 0;
        }
        return true;
    }

    /** Stops at the part's first bad block. */
    private void checkBlocks(BlockCheck check, int first) {
        int index = first;
        while (index < check.blocks().size() && !shouldReturn()) {
            for (CompletableFuture<ByteBuffer> load : load(check, index)) {
                ByteBuffer bytes = budget.await(load);
                bytesRead += bytes.remaining();
                Optional<String> problem = check.problem(index, bytes);
                if (problem.isPresent()) {
                    damaged(check.part(), problem.get());
                    return;
                }
                advanceTo(check.blocks().get(index).endOffset());
                index++;
            }
        }
    }

    private List<CompletableFuture<ByteBuffer>> load(BlockCheck check, int first) {
        List<CompletableFuture<ByteBuffer>> loads = new ArrayList<>();
        long sizeBytes = 0;
        // The window grows with what has arrived: blocks that share a thin link would all miss the call's time.
        long windowBytes = Math.min(WINDOW_BYTES, Math.max(1, bytesRead));
        for (int i = first; i < check.blocks().size() && loads.size() < WINDOW && sizeBytes < windowBytes; i++) {
            Trailer.Block block = check.blocks().get(i);
            ByteBuffer bytes = ByteBuffer.allocate(block.sizeBytes());
            loads.add(store.get(keys.of(check.part().name()), block.position(), bytes)
                    .thenApply(done -> bytes));
            sizeBytes += block.sizeBytes();
        }
        return loads;
    }

    /** Records the damage; false if a later head must first confirm it. */
    private boolean onFailure(Extent extent, StoreException failure) {
        if (!failure.kind().isAboutOneObject()) {
            throw failure;
        }
        if (failure.kind() != StoreException.Kind.NOT_FOUND) {
            damaged(extent, String.valueOf(failure.getMessage()));
            return true;
        }
        if (extent.name().equals(notFound)) {
            damaged(extent, "it is missing (offsets " + extent.baseOffset() + " to " + (extent.endOffset() - 1) + ")");
            return true;
        }
        notFound = extent.name();
        return false;
    }

    private void damaged(Extent extent, String problem) {
        damage.add(new Damage(keys.of(extent.name()), problem));
        advanceTo(extent.endOffset());
    }

    private void advanceTo(long end) {
        offset = end;
        hasAdvanced = true;
    }
}
