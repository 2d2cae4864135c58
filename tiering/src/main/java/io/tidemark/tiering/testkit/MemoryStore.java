package io.tidemark.tiering.testkit;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** A bucket in memory, whose calls complete before they return. Thread-safe. */
public final class MemoryStore implements ObjectStore {
    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** The objects themselves, for a test to inspect or damage. */
    public NavigableMap<String, byte[]> objects() {
        return objects;
    }

    /** All bytes of a put; throws as a put fails. */
    public static byte[] bytesOf(Content content) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(content.sizeBytes()));
        try (Content.Chunks chunks = content.open()) {
            for (ByteBuffer chunk = chunks.next(); chunk != null; chunk = chunks.next()) {
                bytes.put(chunk);
            }
        } catch (IOException e) {
            throw new StoreException(Kind.CONTENT_GONE, String.valueOf(e.getMessage()), e);
        }
        return bytes.array();
    }

    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        return run(() -> objects.put(key, bytesOf(content)));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return CompletableFuture.supplyAsync(
                () -> {
                    byte[] bytes = find(key);
                    if (bytes.length > maxBytes) {
                        throw new StoreException(Kind.DAMAGED, key + " has more than " + maxBytes + " bytes");
                    }
                    return ByteBuffer.wrap(bytes.clone());
                },
                Runnable::run);
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return run(() -> {
            byte[] bytes = find(key);
            if (position + into.remaining() > bytes.length) {
                throw new StoreException(Kind.DAMAGED, key + " has only " + bytes.length + " bytes");
            }
            into.put(into.position(), bytes, (int) position, into.remaining());
        });
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        Set<String> tail = objects.tailMap(prefix.compareTo(after) > 0 ? prefix : after, true)
                .keySet();
        return CompletableFuture.completedFuture(tail.stream()
                .filter(key -> !key.equals(after))
                .takeWhile(key -> key.startsWith(prefix))
                .limit(limit)
                .toList());
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return run(() -> objects.remove(key));
    }

    private byte[] find(String key) {
        byte[] bytes = objects.get(key);
        if (bytes == null) {
            throw new StoreException(Kind.NOT_FOUND, "there is no object " + key);
        }
        return bytes;
    }

    private static CompletableFuture<Void> run(Runnable call) {
        return CompletableFuture.runAsync(call, Runnable::run);
    }
}
