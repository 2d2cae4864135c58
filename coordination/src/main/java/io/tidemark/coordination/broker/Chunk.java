package io.tidemark.coordination.broker;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Some entries of a {@link WatchedSet}, as one node holds them. Nobody changes the node or the map.
 *
 * @param name of the node below the root; {@link #IN_ROOT} if the root itself holds the set
 * @param carry what a newer version has written beside the entries
 */
record Chunk<K, V>(String name, int bytes, Map<K, V> entries, String carry) {
    static final String IN_ROOT = "";

    static int bytesOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
