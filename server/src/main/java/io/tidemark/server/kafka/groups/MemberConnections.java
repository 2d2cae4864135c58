package io.tidemark.server.kafka.groups;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The newest connection on which each KIP-848 member got an assignment. Kafka's heartbeats have no sequence, but a connection keeps their
 * order, so a late one arrives on a connection that its client has given up. Thread-safe.
 */
final class MemberConnections {
    static final int MAX_MEMBERS = 10_000;

    /** The member whose last assignment is oldest comes first. */
    private final Map<Long, Long> newest = new LinkedHashMap<>();

    synchronized void onAssigned(String group, String memberId, long connection) {
        long key = key(group, memberId);
        Long before = newest.remove(key);
        newest.put(key, before == null ? connection : Math.max(before, connection));
        if (newest.size() > MAX_MEMBERS) {
            newest.remove(newest.keySet().iterator().next());
        }
    }

    synchronized boolean isReplaced(String group, String memberId, long connection) {
        return connection < newest.getOrDefault(key(group, memberId), connection);
    }

    /** Ids can be long. A collision only makes a client reconnect. */
    private static long key(String group, String memberId) {
        return ((long) group.hashCode() << Integer.SIZE) | Integer.toUnsignedLong(memberId.hashCode());
    }
}
