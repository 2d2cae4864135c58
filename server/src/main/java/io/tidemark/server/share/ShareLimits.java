package io.tidemark.server.share;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.PartError;
import io.tidemark.server.health.HealthChecks;
import io.tidemark.server.metrics.LimitMeters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the queues of one broker may use together. Thread-safe.
 *
 * @param stateBytes heap for share partitions
 * @param sessionBytes the part of {@code request_bytes} that share sessions may take, so that they cannot keep producers out
 */
record ShareLimits(Limit stateBytes, Limit sessions, Limit sessionBytes, Limit requestBytes, Limit responseBytes) {
    private static final int HEAP_SHARE = 16;
    private static final int SESSION_SHARE = 4;

    static ShareLimits of(long heapBytes, int maxSessions, ClientBudgets budgets, Clock clock) {
        return new ShareLimits(
                new Limit("share_state_bytes", heapBytes / HEAP_SHARE, clock),
                new Limit("share_sessions", maxSessions, clock),
                new Limit("share_session_bytes", budgets.requestBytes().max() / SESSION_SHARE, clock),
                budgets.requestBytes(),
                budgets.responseBytes());
    }

    /** Makes the limits show in the metrics, and their refusals in {@code cluster health}. */
    void publish(MeterRegistry registry, HealthChecks health) {
        String moreHeap = "give the broker more heap (TIDEMARK_HEAP_OPTS)";
        stateBytes.onRefusal(
                health.budget(stateBytes.resource(), "lower share.partition.max.record.locks, or " + moreHeap));
        sessions.onRefusal(health.budget(sessions.resource(), "raise group.share.max.share.sessions"));
        sessionBytes.onRefusal(health.budget(sessionBytes.resource(), moreHeap));
        for (Limit limit : List.of(stateBytes, sessions, sessionBytes)) {
            LimitMeters.register(registry, limit.resource(), limit.max(), limit, Limit::used, Limit::hits);
        }
    }

    /** Null if it was admitted. */
    @Nullable
    PartError addSession(long sizeBytes) {
        if (!sessions.tryAdd(1)) {
            return new PartError(ErrorCode.THROTTLED, sessions.hit());
        }
        PartError refusal = resizeSession(sizeBytes);
        if (refusal != null) {
            sessions.add(-1);
        }
        return refusal;
    }

    /** Null if it was admitted. */
    @Nullable
    PartError resizeSession(long growthBytes) {
        if (growthBytes <= 0) {
            sessionBytes.add(growthBytes);
        } else if (!sessionBytes.tryAdd(growthBytes)) {
            return new PartError(ErrorCode.THROTTLED, sessionBytes.hit());
        }
        requestBytes.add(growthBytes);
        return null;
    }

    void removeSession(long sizeBytes) {
        sessions.add(-1);
        sessionBytes.add(-sizeBytes);
        requestBytes.add(-sizeBytes);
    }

    /** Null if a share partition may be added. Queues that are already served have a reserve, for the partitions of a failed broker. */
    @Nullable
    PartError refusalOfPartition(boolean isFirstOfQueue) {
        boolean isFull = isFirstOfQueue ? stateBytes.isFull() : stateBytes.isReserveFull();
        return isFull ? new PartError(ErrorCode.REQUEST_TIMED_OUT, stateBytes.hit()) : null;
    }

    /** Full memory slows every queue down, even if nothing is refused. */
    void reportIfFull() {
        if (stateBytes.isFull()) {
            stateBytes.hit();
        }
    }

    boolean areResponsesCrowded() {
        return responseBytes.isCrowded();
    }
}
