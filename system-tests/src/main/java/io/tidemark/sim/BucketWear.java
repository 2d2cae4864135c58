package io.tidemark.sim;

import io.tidemark.tiering.format.Marker;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Notes the calls that wear a versioned bucket out: needless puts, and listings that pass over all deleted keys. */
public final class BucketWear {
    private final SimBucket bucket;
    private final SortedMap<String, Integer> listingsFromStart = new TreeMap<>();
    private Optional<String> needlessPut = Optional.empty();

    BucketWear(SimBucket bucket) {
        this.bucket = bucket;
    }

    /** The key of an object that a process has put although it knew that the bucket has those bytes. */
    public Optional<String> needlessPut() {
        return needlessPut;
    }

    public int listingsFromStart(String prefix) {
        return listingsFromStart.getOrDefault(prefix, 0);
    }

    /** The store of one process, which passes all calls on. */
    ObjectStore watching(ObjectStore store) {
        return new Watched(store);
    }

    private final class Watched implements ObjectStore {
        private final ObjectStore store;
        private final SortedSet<String> stored = new TreeSet<>();

        Watched(ObjectStore store) {
            this.store = store;
        }

        @Override
        public CompletableFuture<Void> put(String key, Content content) {
            // Only markers change.
            if (!key.startsWith(Marker.PREFIX) && stored.contains(key) && bucket.hasKept(key)) {
                needlessPut = Optional.of(key);
            }
            return store.put(key, content).thenRun(() -> stored.add(key));
        }

        @Override
        public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
            if (after.isEmpty()) {
                listingsFromStart.merge(prefix, 1, Integer::sum);
            }
            return store.list(prefix, after, limit);
        }

        @Override
        public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
            return store.get(key, maxBytes);
        }

        @Override
        public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
            return store.get(key, position, into);
        }

        @Override
        public CompletableFuture<Void> delete(String key) {
            return store.delete(key);
        }
    }
}
