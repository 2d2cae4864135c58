package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupRecord.Ownership;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members that may have missed an assignment that changed within their epoch. After a timeout librdkafka sends no full heartbeat, so
 * nothing shows that the response was lost. It would then keep a revoked partition, or never read a new one.
 */
final class UnconfirmedAssignments {
    /** By member id. A client does not confirm what it had already, so there must be an end. */
    private final Map<String, Long> untilMs = new TreeMap<>();

    /** The members that have not reported their partitions since they were given further ones. */
    private final Set<String> granted = new TreeSet<>();

    void add(String id, long endMs) {
        untilMs.put(id, endMs);
    }

    void remove(String id) {
        untilMs.remove(id);
        granted.remove(id);
    }

    /** The response to that heartbeat takes the member from one ownership to the next. */
    void onResponse(String id, ConsumerHeartbeat request, Ownership before, Ownership next, long endMs) {
        Set<PartitionId> owned = request.owned();
        Set<PartitionId> had = before.assigned().keySet();
        if (owned != null) {
            granted.remove(id);
        }
        if (request.epoch() != next.epoch()) {
            return;
        }
        if (!had.equals(next.assigned().keySet())) {
            add(id, endMs);
        }
        if (!(owned == null ? had : owned).containsAll(next.assigned().keySet())) {
            granted.add(id);
        }
    }

    /**
     * Whether a revocation must wait. To a member that has missed a grant, taking it back looks like no change, so it would never confirm
     * that, and the partition would be unread for its rebalance timeout.
     */
    boolean defersRevocation(String id, ConsumerHeartbeat request, long nowMs) {
        return request.sequence() == 0
                && request.owned() == null
                && granted.contains(id)
                && nowMs < untilMs.getOrDefault(id, nowMs);
    }

    /** Whether the response must repeat the assignment. Tidemark's clients number their heartbeats, and send a full one after a failure. */
    boolean needsRepeat(String id, ConsumerHeartbeat request, Ownership held, long nowMs) {
        Long endMs = untilMs.get(id);
        if (endMs != null && (nowMs >= endMs || held.assigned().keySet().equals(request.owned()))) {
            remove(id);
        }
        return request.sequence() == 0
                && (untilMs.containsKey(id) || !held.revoking().isEmpty());
    }
}
