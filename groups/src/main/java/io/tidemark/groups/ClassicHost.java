package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.Response.Failed;

/** Serves the classic members of one group, whichever protocol the group has. A join and a sync get their replies from here. */
interface ClassicHost {
    Failed REJOIN = new Failed(GroupError.REBALANCE_IN_PROGRESS, "the group is rebalancing; join again");

    void join(Join request);

    void sync(Sync request);

    Response heartbeat(Heartbeat request);

    /** Forgets one of the {@link PendingIds}. */
    void dropPending(String id);
}
