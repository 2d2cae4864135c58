package io.tidemark.sim.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A request as one broker process received it, and its response. A request that arrives twice is two of these. */
final class Exchange {
    static final Set<GroupError> UNKNOWN_OUTCOME =
            EnumSet.of(GroupError.NOT_COORDINATOR, GroupError.COORDINATOR_NOT_AVAILABLE);

    final GroupEvent.Request request;

    /** The index of the group's latest committed image when the request arrived. */
    final int since;

    /** Whether the process that received it still runs. */
    final BooleanSupplier isServerAlive;

    @Nullable
    Response response;

    Exchange(GroupEvent.Request request, int since, BooleanSupplier isServerAlive) {
        this.request = request;
        this.since = since;
        this.isServerAlive = isServerAlive;
    }

    /** Whether the response says that the request has no effect, now or later. */
    boolean isRefused() {
        return response instanceof Failed failed && !UNKNOWN_OUTCOME.contains(failed.error());
    }

    @Override
    public String toString() {
        return request + " -> " + response;
    }
}
