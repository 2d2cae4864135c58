package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The share sessions of one queue on this broker. Guarded by the queue's lock. */
final class ShareSessions {
    /** Beyond the lock duration. Only a member that is gone while its connection stays is idle for so long. */
    static final int IDLE_MS = 10 * 60_000;

    private final LedQueue queue;
    private final SessionConnections connections;
    private final ShareLimits limits;
    private final Map<String, ShareSession> byMember = new LinkedHashMap<>();

    ShareSessions(LedQueue queue, SessionConnections connections) {
        this.queue = queue;
        this.connections = connections;
        this.limits = queue.host().limits();
    }

    boolean isEmpty() {
        return byMember.isEmpty();
    }

    /** Null if the request is refused. */
    @Nullable
    ShareExchange start(Caller caller, SharePort.Request request, Consumer<SharePort.Result> callback) {
        SharePort.Member member = request.member();
        ShareSession known = byMember.get(member.id());
        PartError refusal = check(caller, request, known);
        if (refusal == null && request.epoch() == SharePort.OPEN) {
            refusal = open(caller, member, known);
        }
        if (refusal != null) {
            return refuse(refusal, callback);
        }
        ShareSession session = Objects.requireNonNull(byMember.get(member.id()));
        SharePort.Fetch fetch = request.fetch();
        List<PartitionId> added = List.of();
        if (request.epoch() == SharePort.CLOSE) {
            remove(session);
        } else if (fetch != null) {
            added = session.missing(fetch);
            PartError full = limits.resizeSession(session.growthBytes(added, fetch.forgotten()));
            if (full != null) {
                remove(session);
                return refuse(full, callback);
            }
            session.change(added, fetch.forgotten());
            bind(session, member);
        }
        ShareExchange exchange = new ShareExchange(queue, session, caller, member, callback);
        session.onRequest(exchange);
        exchange.start(request, added);
        return exchange;
    }

    private @Nullable ShareExchange refuse(PartError why, Consumer<SharePort.Result> callback) {
        queue.lock().afterwards(() -> callback.accept(SharePort.Result.failed(why.error(), why.message())));
        return null;
    }

    private static @Nullable PartError check(Caller caller, SharePort.Request request, @Nullable ShareSession known) {
        if (known != null && !known.principal().equals(caller.principal())) {
            return new PartError(
                    ErrorCode.AUTHORIZATION_FAILED,
                    caller.refuse("the member's share session belongs to another principal than " + caller.principal())
                            .orElseThrow());
        }
        if (request.epoch() == SharePort.OPEN) {
            return null;
        }
        // Tidemark's client has one stream for a share session, so a request on another is a late one.
        if (known == null
                || (request.member().isNative() && !isOn(known, request.member().connection()))) {
            return new PartError(
                    ErrorCode.FETCH_SESSION_ID_NOT_FOUND, "the member has no share session on this broker");
        }
        return request.epoch() == SharePort.CLOSE || request.epoch() == known.nextEpoch()
                ? null
                : new PartError(
                        ErrorCode.INVALID_FETCH_SESSION_EPOCH,
                        "the share session expects epoch " + known.nextEpoch() + ", not " + request.epoch());
    }

    /** The member keeps the records that it holds. */
    private @Nullable PartError open(Caller caller, SharePort.Member member, @Nullable ShareSession replaced) {
        if (replaced != null) {
            remove(replaced);
        }
        ShareSession session = new ShareSession(member, caller.principal());
        PartError full = limits.addSession(session.sizeBytes());
        if (full == null) {
            byMember.put(member.id(), session);
            connections.add(member);
        }
        return full;
    }

    private void bind(ShareSession session, SharePort.Member sender) {
        if (!isOn(session, sender.connection())) {
            connections.remove(session.member());
            session.moveTo(sender);
            connections.add(sender);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Connections are compared by identity.
    private static boolean isOn(ShareSession session, Object connection) {
        return session.member().connection() == connection;
    }

    /** Ends the member's share session, and returns true, unless it has moved to another connection (KAFKA-19950). */
    boolean onClosed(SharePort.Member member) {
        ShareSession session = byMember.get(member.id());
        if (session == null || !isOn(session, member.connection())) {
            return false;
        }
        remove(session);
        return true;
    }

    void expire() {
        long idleSinceMs = queue.nowMs() - IDLE_MS - queue.settings().lockMs();
        byMember.values().stream()
                .filter(session -> session.isIdleSince(idleSinceMs))
                .toList()
                .forEach(this::remove);
    }

    void removeAll() {
        List.copyOf(byMember.values()).forEach(this::remove);
    }

    private void remove(ShareSession session) {
        byMember.remove(session.member().id());
        connections.remove(session.member());
        limits.removeSession(session.sizeBytes());
        session.abandonRequests();
    }
}
