package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupRecord.Ownership;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members that may have missed an assignment that changed within their epoch. After a timeout librdkafka sends no full heartbeat, so
 * nothing shows that the response was lost. It would then keep a revoked partition, or never read a new one.
 */
final class UnconfirmedAssignments {
    /** By member id. A client does not confirm what it had already, so there must be an end. */
    private final Map<String, Long> untilMs = new TreeMap<>();

    void add(String id, long endMs) {
        untilMs.put(id, endMs);
    }

    void remove(String id) {
        untilMs.remove(id);
    }

    /** Whether the response must repeat the assignment. Tidemark's clients number their heartbeats, and send a full one after a failure. */
    boolean needsRepeat(String id, ConsumerHeartbeat request, Ownership held, long nowMs) {
        Long endMs = untilMs.get(id);
        if (endMs != null && (nowMs >= endMs || held.assigned().keySet().equals(request.owned()))) {
            untilMs.remove(id);
        }
        return request.sequence() == 0
                && (untilMs.containsKey(id) || !held.revoking().isEmpty());
    }
}
