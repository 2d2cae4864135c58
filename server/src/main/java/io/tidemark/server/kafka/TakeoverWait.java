package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.RequestHeader;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.server.metadata.PendingPush;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Holds back a connection's next request while the metadata names this broker as a leader that it needs, but the replica or coordinator is
 * not ready. Several clients do not repeat a refused ListOffsets, and others use up their retries. The frame stays unread, so it is not copied
 * and nothing overtakes it. Confined to the connection's loop.
 */
final class TakeoverWait {
    /** Below {@link KafkaLimits#STALL_TIMEOUT}, because the frame may hold memory that others wait for. */
    static final Duration MAX_WAIT = Duration.ofSeconds(4);

    private final KafkaConnection connection;
    private final Routes routes;
    /** A connection waits for each push at most once. */
    private PendingPush awaited = PendingPush.NONE;

    private boolean isWaiting;

    TakeoverWait(KafkaConnection connection, Routes routes) {
        this.connection = connection;
        this.routes = routes;
    }

    /** Whether the request must not start yet. If so, the connection gets an event when it may. */
    boolean holds(int apiKey, ByteBuffer frame) {
        PendingPush push = routes.pendingPush();
        if (!isWaiting
                && !push.isFinished()
                && push.takesOverAny()
                && !push.equals(awaited)
                && isNeeded(push, apiKey, frame)) {
            awaited = push;
            isWaiting = true;
            Runnable resume = () -> isWaiting &= !push.equals(awaited);
            connection.later(MAX_WAIT, resume);
            push.whenFinished(() -> connection.onLoop(resume));
        }
        return isWaiting;
    }

    /** Parses the request an extra time, but only during a takeover. */
    @SuppressWarnings("ReferenceEquality") // Each API has one instance.
    private boolean isNeeded(PendingPush push, int apiKey, ByteBuffer frame) {
        Route<?, ?> route = routes.find(apiKey);
        if (route == null || route.api() == ApiVersionsMessages.API) {
            return false;
        }
        ByteBuffer copy = frame.duplicate();
        int version = RequestHeader.read(copy).apiVersion();
        return route.needsAnyIn(push, copy, version);
    }
}
