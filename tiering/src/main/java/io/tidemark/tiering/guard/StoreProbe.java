package io.tidemark.tiering.guard;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests what tiered storage needs of a store: put, ranged get, a listing that shows a put at once and starts after a key, and delete. */
final class StoreProbe {
    private static final ByteBuffer BYTES = ByteBuffer.wrap(
                    "An object of tidemark tier init. It may be deleted.\n".getBytes(StandardCharsets.US_ASCII))
            .asReadOnlyBuffer();
    private static final int RANGE_POSITION = 13;
    private static final int RANGE_BYTES = 18;

    private final ObjectStore store;
    private final String prefix;
    private final String first;
    private final String second;

    /** @param prefix that no other key has */
    StoreProbe(ObjectStore store, String prefix) {
        this.store = store;
        this.prefix = prefix;
        first = prefix + "1";
        second = prefix + "2";
    }

    /** Leaves nothing behind, as far as the store deletes. */
    CompletableFuture<Void> run() {
        ByteBuffer range = ByteBuffer.allocate(RANGE_BYTES);
        CompletableFuture<Void> test = store.put(first, Content.of(BYTES))
                .thenCompose(done -> store.put(second, Content.of(BYTES)))
                .thenCompose(done -> expectListed("", List.of(first, second), "does not list new objects at once"))
                .thenCompose(done -> expectListed(first, List.of(second), "does not start a listing after a key"))
                .thenCompose(done -> store.get(first, RANGE_POSITION, range))
                .thenRun(() -> expect(range.equals(BYTES.slice(RANGE_POSITION, RANGE_BYTES)), "returns wrong bytes"));
        CompletableFuture<Void> deletion = test.handle((done, failure) -> true)
                .thenCompose(ended -> CompletableFuture.allOf(store.delete(first), store.delete(second)));
        return deletion.handle((done, failure) -> true)
                // The test's own failure comes first.
                .thenCompose(ended -> test)
                .thenCompose(done -> deletion)
                .thenCompose(done -> expectListed("", List.of(), "still lists deleted objects"));
    }

    private CompletableFuture<Void> expectListed(String after, List<String> keys, String otherwise) {
        return store.list(prefix, after, keys.size() + 1).thenAccept(found -> expect(found.equals(keys), otherwise));
    }

    private static void expect(boolean holds, String otherwise) {
        if (!holds) {
            throw new StoreException(
                    StoreException.Kind.DOWN, "the store " + otherwise + ", so it cannot hold tiered topics");
        }
    }
}
