package io.tidemark.tiering.read;

import com.google.protobuf.ByteString;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Gets and checks items, and knows how much memory they take. Thread-safe. */
final class ItemLoader {
    /** The objects that keep track of an item. */
    static final int OVERHEAD_BYTES = 512;

    private static final int DECODED_PER_ENCODED = 3;
    private static final int TRAILER_ENTRY_BYTES = 56;
    private static final int EXTENT_BYTES = 200;

    private final ObjectStore store;
    private final BlockMemory memory;
    private final Scheduler scheduler;
    private final TaskFailureHandler failures;

    ItemLoader(ObjectStore store, BlockMemory memory, Scheduler scheduler, TaskFailureHandler failures) {
        this.store = store;
        this.memory = memory;
        this.scheduler = scheduler;
        this.failures = failures;
    }

    /** The memory to set aside for loading an item. */
    long bytesToLoad(Item item) {
        return OVERHEAD_BYTES
                + (item.block() == null
                        ? (long) DECODED_PER_ENCODED * item.sizeBytes()
                        : memory.footprint(item.sizeBytes()));
    }

    /** The memory that it takes afterwards; never more. */
    long bytesToKeep(Item item, Loaded loaded) {
        if (loaded instanceof Loaded.OfTrailer index) {
            long entries = (long) index.trailer().blocks().size()
                    + index.trailer().aborted().size();
            return Math.min(bytesToLoad(item), OVERHEAD_BYTES + entries * TRAILER_ENTRY_BYTES);
        }
        if (loaded instanceof Loaded.OfPage index) {
            return Math.min(
                    bytesToLoad(item), bytesOfExtents(index.page().parts().size()));
        }
        return loaded instanceof Loaded.Failed ? 0 : bytesToLoad(item);
    }

    /** The memory of a page or a manifest. */
    static long bytesOfExtents(int count) {
        return OVERHEAD_BYTES + (long) count * EXTENT_BYTES;
    }

    /**
     * Loads one item, or blocks that follow each other, with one get.
     *
     * @param done gets the result of each item, and its index
     */
    void load(List<Item> items, ObjIntConsumer<Loaded> done) {
        CompletableFuture<List<CompletableFuture<Loaded>>> started =
                CompletableFuture.completedFuture(items).thenApply(this::get);
        for (int i = 0; i < items.size(); i++) {
            int index = i;
            finish(items.get(i), started.thenCompose(all -> all.get(index)), result -> done.accept(result, index));
        }
    }

    /** What is damaged is fetched a second time, and alone: the damage may have happened on the way, or be that of another block. */
    private void finish(Item item, CompletableFuture<Loaded> first, Consumer<Loaded> done) {
        call(
                () -> first.exceptionallyCompose(failure -> StoreException.in(failure)
                                .filter(cause -> cause.kind() == Kind.DAMAGED)
                                .isPresent()
                        ? get(List.of(item)).getFirst()
                        : CompletableFuture.failedFuture(failure)),
                failure -> new Loaded.Failed(failure.kind(), String.valueOf(failure.getMessage())),
                done);
    }

    void free(Loaded loaded) {
        if (loaded instanceof Loaded.OfBlock block) {
            memory.giveBack(block.memory());
        }
    }

    /**
     * Calls the store. {@code done} never runs within this call, even if the store answers at once: the caller may be a fetch, which must
     * not find itself waking consumers.
     */
    <T> void call(Supplier<CompletableFuture<T>> call, Function<StoreException, T> ifFailed, Consumer<T> done) {
        AtomicBoolean hasReturned = new AtomicBoolean();
        var _ = CompletableFuture.completedFuture(call)
                .thenCompose(Supplier::get)
                .exceptionally(
                        failure -> ifFailed.apply(StoreException.in(failure).orElseGet(() -> bug(failure))))
                .thenAccept(result -> {
                    if (hasReturned.get()) {
                        done.accept(result);
                    } else {
                        scheduler.schedule(Duration.ZERO, () -> done.accept(result));
                    }
                })
                .exceptionally(failure -> {
                    failures.onTaskFailure("tier reads", failure);
                    return null;
                });
        hasReturned.set(true);
    }

    private StoreException bug(Throwable failure) {
        failures.onTaskFailure("tier reads", failure);
        return new StoreException(Kind.DOWN, failure.toString(), failure);
    }

    private List<CompletableFuture<Loaded>> get(List<Item> items) {
        Item first = items.getFirst();
        if (first.block() == null) {
            return List.of(getIndex(first));
        }
        return getBlocks(
                first.objectKey(),
                items.stream().map(item -> Objects.requireNonNull(item.block())).toList());
    }

    private CompletableFuture<Loaded> getIndex(Item item) {
        TierObjects objects = new TierObjects(store, item.keys());
        return item.extent().isPage()
                ? objects.page(item.extent()).thenApply(Loaded.OfPage::new)
                : objects.trailer(item.extent())
                        .thenApply(whole -> new Loaded.OfTrailer(
                                new Trailer(whole.blocks(), whole.aborted(), ByteString.EMPTY, List.of())));
    }

    private List<CompletableFuture<Loaded>> getBlocks(String key, List<Trailer.Block> blocks) {
        List<BlockMemory.Piece> pieces =
                blocks.stream().map(block -> memory.take(block.sizeBytes())).toList();
        CompletableFuture<Void> get = store.get(
                key,
                blocks.getFirst().position(),
                pieces.stream().map(piece -> piece.bytes().duplicate()).toList());
        return IntStream.range(0, blocks.size())
                .mapToObj(i -> check(get, key, blocks.get(i), pieces.get(i)))
                .toList();
    }

    private CompletableFuture<Loaded> check(
            CompletableFuture<Void> get, String key, Trailer.Block block, BlockMemory.Piece piece) {
        return get.<Loaded>thenApply(filled -> {
                    if (!block.matches(piece.bytes())) {
                        throw new StoreException(
                                Kind.DAMAGED,
                                "object " + key + " is damaged: the checksum of the block at position "
                                        + block.position() + " is wrong");
                    }
                    return new Loaded.OfBlock(piece);
                })
                .whenComplete((loaded, failure) -> {
                    if (failure != null) {
                        memory.giveBack(piece);
                    }
                });
    }
}
