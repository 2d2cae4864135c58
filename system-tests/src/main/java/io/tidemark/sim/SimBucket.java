package io.tidemark.sim;

import io.tidemark.tiering.testkit.MemoryStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The objects of a run, which one cluster or two reach through their {@link SimStore}. */
public final class SimBucket {
    private final MemoryStore memory = new MemoryStore();
    private final List<Observer> observers = new ArrayList<>();

    /** Only looked up, never walked. */
    private final Set<String> removed = new HashSet<>();

    /** Hears of each change after it was made. */
    public interface Observer {
        /** @param before null if there was no such object */
        void put(String key, byte @Nullable [] before);

        void deleted(String key);
    }

    public void observe(Observer observer) {
        observers.add(observer);
    }

    /** Only for reading: what changes through it is not observed. */
    public MemoryStore memory() {
        return memory;
    }

    /** The keys with that prefix, ascending. */
    public List<String> keys(String prefix) {
        return memory.list(prefix, "", Integer.MAX_VALUE).join();
    }

    public boolean has(String key) {
        return memory.objects().containsKey(key);
    }

    /** The object, which must exist. */
    public ByteBuffer get(String key) {
        return ByteBuffer.wrap(Objects.requireNonNull(memory.objects().get(key), key));
    }

    /** The objects with that prefix vanish, and no observer hears of it. */
    public void lose(String prefix) {
        List<String> lost = keys(prefix);
        lost.forEach(memory.objects()::remove);
        removed.addAll(lost);
    }

    /** Whether the object has been there ever since its first put. */
    boolean hasKept(String key) {
        return has(key) && !removed.contains(key);
    }

    void put(String key, byte[] bytes) {
        byte[] before = memory.objects().put(key, bytes);
        observers.forEach(observer -> observer.put(key, before));
    }

    void delete(String key) {
        if (memory.objects().remove(key) != null) {
            removed.add(key);
            observers.forEach(observer -> observer.deleted(key));
        }
    }
}
