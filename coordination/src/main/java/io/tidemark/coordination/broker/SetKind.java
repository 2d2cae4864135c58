package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.model.StorageFormat;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * What a {@link WatchedSet} holds, and how its entries are written. Pure.
 *
 * @param <K> identifies an entry
 * @param <V> immutable; an entry whose value is equal to the old one is not written again
 */
interface SetKind<K, V> {
    /**
     * @param noun the entries in an error message, such as "users"
     * @param maxInOneNode entries below storage format 3
     */
    record Spec(String path, String noun, int maxInOneNode, int max) {
        int limit(int format) {
            return format < StorageFormat.LARGE_TOPICS ? maxInOneNode : max;
        }
    }

    Spec spec();

    /** Reads the one node of a small set, or a chunk. The entries must keep their order, and include those that are not understood. */
    Decoded<Map<K, V>> decode(String text);

    /**
     * @param carry that of {@link #decode}
     * @param inChunk whether no broker below storage format 3 will read it
     */
    String encode(Collection<Map.Entry<K, V>> entries, String carry, boolean inChunk);

    /** The entry in words, if only a cluster of storage format 3 may store it. */
    Optional<String> needsFormat3(K key);

    /** Whether the entry counts against the limits. */
    default boolean counts(K key) {
        return true;
    }
}
