package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.Response.MemberIdRequired;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The ids that a group gave out with MEMBER_ID_REQUIRED, and that have not joined yet. They are not stored. */
final class PendingIds {
    private final Group group;
    private final SortedSet<String> ids = new TreeSet<>();

    PendingIds(Group group) {
        this.group = group;
    }

    /** Replies to the join. */
    void giveOut(String id, Join request) {
        ids.add(id);
        group.shard.memory.charge(group.stored, Footprint.PENDING_MEMBER);
        group.shard.setIdle(group.stored, id, true);
        group.schedule(Timers.Kind.PENDING_MEMBER, id, request.sessionTimeoutMs());
        group.reply(request.token(), new MemberIdRequired(id));
    }

    boolean contains(Identity who) {
        return who.instanceId() == null && ids.contains(who.memberId());
    }

    boolean remove(String id) {
        boolean wasPending = ids.remove(id);
        if (wasPending) {
            group.cancel(Timers.Kind.PENDING_MEMBER, id);
            group.shard.memory.charge(group.stored, -Footprint.PENDING_MEMBER);
            group.shard.setIdle(group.stored, id, false);
        }
        return wasPending;
    }

    void clear() {
        List.copyOf(ids).forEach(this::remove);
    }

    int size() {
        return ids.size();
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }
}
