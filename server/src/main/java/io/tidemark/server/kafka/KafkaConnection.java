package io.tidemark.server.kafka;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.MalformedRequestException;
import io.tidemark.kafka.wire.RequestHeader;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.internal.QueuedAppends;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.kafka.Disconnects.Reason;
import io.tidemark.server.kafka.Disconnects.Violation;
import io.tidemark.server.quota.Throttle;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection: it starts requests in the order of their frames, and writes responses in the same order. Requests of
 * one pipelined API may be open together; any other request is open alone. Confined to its loop, except where noted.
 */
final class KafkaConnection {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final StreamBounds BOUNDS = StreamBounds.PRODUCE;
    private static final int NO_PIPELINE = -1;
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    private final KafkaContext context;
    private final KafkaLimits limits;
    private final Transport transport;
    private final EventLoop loop;
    private final Login login;
    private final Inbound inbound;
    private final Outbound outbound;
    private final RequestMemory memory;
    private final TakeoverWait takeover;
    private final ThrottleWait throttle;
    private final Cancellable ticks;
    private final long openedNs;
    private final Deque<Slot<?>> slots = new ArrayDeque<>();
    private final ConnectionState state = new ConnectionState();

    /** The API key of the open requests, if more of them may start. */
    private int pipelineKey = NO_PIPELINE;

    private volatile String clientId = "";
    private long lastActivityNs;
    /** Of all encoded responses, in slots or in the transport. */
    private long unsentBytes;

    /** Of batches that wait for a slow disk. */
    private long queuedAppendBytes;

    private boolean inputEnded;
    private boolean draining;
    private volatile boolean stopping;
    private volatile boolean open = true;

    KafkaConnection(KafkaContext context, Transport transport, EventLoop loop, Login login) {
        this.context = context;
        this.limits = context.limits();
        this.transport = transport;
        this.loop = loop;
        this.login = login;
        this.inbound = new Inbound(transport, limits, this::onLoop, this::roomFound);
        this.outbound = new Outbound(transport, limits.shared(), this::onLoop);
        this.memory = new RequestMemory(limits.shared().requestBytes(), context.clock());
        this.takeover = new TakeoverWait(this, context.routes());
        this.throttle = new ThrottleWait(this, context.routes(), limits.shared().throttling());
        this.openedNs = nowNs();
        this.lastActivityNs = openedNs;
        this.ticks = loop.scheduleEvery(TICK, () -> run(this::checkTimeouts));
    }

    /** The transport has more bytes. */
    void onReceived() {
        run(() -> inbound.received(nowNs()));
    }

    /** The socket has taken this many bytes of responses. */
    void onSent(int bytes) {
        run(() -> {
            releaseUnsent(bytes);
            lastActivityNs = nowNs();
            outbound.sent(bytes, lastActivityNs);
        });
    }

    /** The client has closed its side. Frames that it sent before still start: with acks=0 it does not wait for them. */
    void onInputEnded() {
        run(() -> inputEnded = true);
    }

    /** Starts no further request, and closes once the open ones have their responses. */
    void stop() {
        stopping = true;
        run(() -> draining = true);
    }

    /** Closes at once, and cancels what waits. Idempotent. */
    void close() {
        if (!open) {
            return;
        }
        open = false;
        ticks.cancel();
        inbound.close();
        outbound.close();
        releaseUnsent(unsentBytes);
        slots.forEach(slot -> limits.shared().requestBytes().add(-slot.requestBytes));
        transport.close();
        slots.forEach(Slot::abandon);
        slots.clear();
        state.close();
    }

    void abort(Reason reason, String detail, @Nullable Throwable cause) {
        if (open) {
            report(reason, detail, cause);
            close();
        }
    }

    void closeAfterResponses(Reason reason, String detail) {
        report(reason, detail, null);
        draining = true;
    }

    /** Thread-safe. */
    void warn(String api, String problem) {
        context.warnings()
                .warn(api, clientHost(), problem, api + " of the Kafka client " + client() + " failed: " + problem);
    }

    ConnectionState state() {
        return state;
    }

    /** Of the latest request. */
    String clientId() {
        return clientId;
    }

    /** The caller at this connection's address, with the client id of the latest request. */
    Caller identified(Caller caller) {
        return caller.from(transport.host()).withClientId(clientId);
    }

    boolean inLoop() {
        return loop.inLoop();
    }

    /** Thread-safe. */
    String clientHost() {
        return transport.host();
    }

    /** Thread-safe. */
    boolean sendsFiles() {
        return transport.sendsFiles();
    }

    /** Thread-safe. */
    boolean isOpen() {
        return open;
    }

    /** Thread-safe. */
    boolean isStopping() {
        return stopping;
    }

    /** Thread-safe; the task is dropped if the connection closes first. */
    void onLoop(Runnable task) {
        loop.execute(() -> run(task));
    }

    void chargeUntilAppended(QueuedAppends appends) {
        long bytes = appends.bytes();
        queuedAppendBytes += bytes;
        appends.whenAppended(() -> onLoop(() -> {
            queuedAppendBytes -= bytes;
            lastActivityNs = nowNs();
        }));
    }

    void later(Duration delay, Runnable task) {
        loop.schedule(delay, () -> run(task));
    }

    /**
     * Thread-safe. The response counts against the shared limit before it reaches the loop, because one pass of the loop can build a
     * response for every connection.
     *
     * @param encoded gives an empty frame if the request has no response
     * @param batches of a fetch, whose charge passes to this connection
     */
    void deliver(Slot<?> slot, Supplier<List<ByteBuffer>> encoded, ReadLease batches) {
        Limit shared = limits.shared().responseBytes();
        try {
            List<ByteBuffer> frame = encoded.get();
            long sizeBytes = slot.sizeOf(frame);
            // Fetches are exempt: they have been shrunk to the memory that is left.
            if (sizeBytes > KafkaLimits.ALWAYS_ALLOWED_BYTES && shared.isReserveFull() && !slot.isFetch()) {
                limits.shared().slowResponses().makeRoom();
                throw new Violation(Reason.LIMIT, shared.hit());
            }
            shared.add(sizeBytes - batches.takeCharge());
            loop.execute(() -> {
                if (open) {
                    unsentBytes += sizeBytes;
                    slot.frameBytes = sizeBytes;
                    run(() -> complete(slot, frame));
                } else {
                    shared.add(-sizeBytes);
                }
            });
        } catch (RuntimeException | Error e) {
            onLoop(() -> {
                throw e;
            });
        }
    }

    private void complete(Slot<?> slot, List<ByteBuffer> frame) {
        limits.shared().requestBytes().add(-slot.requestBytes);
        slot.requestBytes = 0;
        slot.frame = frame;
        lastActivityNs = nowNs();
        if (frame.isEmpty()) {
            slots.remove(slot);
        }
    }

    /** Every event passes here, so that a failure closes this connection and reaches nothing else. */
    private void run(Runnable event) {
        try {
            if (open) {
                event.run();
            }
            if (open) {
                advance();
            }
        } catch (Violation e) {
            abort(e.reason, String.valueOf(e.getMessage()), null);
        } catch (MalformedRequestException e) {
            abort(Reason.MALFORMED, "malformed request: " + e.getMessage(), null);
        } catch (RuntimeException | Error e) {
            // An Error too: the frame is not consumed yet, and must not be handled a second time.
            abort(Reason.INTERNAL_ERROR, "a request failed unexpectedly", e);
        }
    }

    private void advance() {
        writeResponses();
        boolean starved = false;
        if (draining) {
            // Unread input would turn the close into a reset, which can destroy the last responses.
            inbound.consume(transport.received().remaining());
        } else if (context.isReady().getAsBoolean()) {
            starved = startRequests();
        }
        inbound.settle();
        transport.setBusy(isBusy());
        boolean finished = slots.isEmpty() && unsentBytes == 0 && (draining || (inputEnded && starved));
        boolean isHeldBack = inbound.isWaitingForRoom() || queuedAppendBytes > 0 || throttle.isWaiting();
        boolean abandoned = inputEnded && !isHeldBack && hasPassed(lastActivityNs, TICK);
        if (finished || abandoned) {
            close();
        }
    }

    private void writeResponses() {
        for (Slot<?> head = slots.peek(); head != null && head.frame != null; head = slots.peek()) {
            List<ByteBuffer> frame = head.frame;
            if (context.storageFailed().getAsBoolean()) {
                throw new Violation(Reason.UNAVAILABLE, "the broker's storage has failed");
            }
            slots.remove();
            outbound.written(head.frameBytes, nowNs());
            transport.write(frame, head.takeLease());
        }
    }

    /** Returns whether only more bytes from the client would let another request start. */
    private boolean startRequests() {
        while (!draining) {
            // What follows a request that is open alone is not even checked: a login changes what is allowed.
            boolean blocked = (!slots.isEmpty() && pipelineKey == NO_PIPELINE)
                    || slots.size() >= BOUNDS.maxOpenRequests()
                    || queuedAppendBytes >= QueuedAppends.MAX_BYTES_OF_CONNECTION
                    || (unsentBytes >= BOUNDS.maxQueuedBytes() && !inbound.isCharged())
                    || memory.mustWait(slots.isEmpty(), inbound.isCharged());
            FrameCheck.Start start = blocked ? null : FrameCheck.check(transport.received(), login, context);
            if (blocked || (start != null && !slots.isEmpty() && start.apiKey() != pipelineKey)) {
                inbound.holdBack();
                return false;
            }
            if (start == null) {
                throttle.caughtUp();
                inbound.awaitBytes(nowNs());
                return true;
            }
            if (!inbound.isCharged() && throttle.holds(start, login.caller(), nowNs())) {
                inbound.holdBack();
                return false;
            }
            ByteBuffer frame = inbound.frame(start.frameBytes(), login.caller() != null, nowNs());
            if (frame == null) {
                return !inbound.isWaitingForRoom();
            }
            if (takeover.holds(start.apiKey(), frame)) {
                inbound.holdBack();
                return false;
            }
            pipelineKey = start.pipelined() ? start.apiKey() : NO_PIPELINE;
            dispatch(start.apiKey(), frame);
            if (memory.isWaiting()) {
                inbound.holdBack();
                return false;
            }
            inbound.consume(start.frameBytes());
            lastActivityNs = nowNs();
        }
        return false;
    }

    private void dispatch(int apiKey, ByteBuffer frame) {
        if (apiKey == FrameCheck.RAW_TOKEN) {
            byte[] token = new byte[frame.remaining()];
            frame.get(token);
            login.rawToken(
                    token, addSlot(SaslAuthenticateMessages.API, 0, (throttleMs, reply) -> Login.rawFrame(reply)));
            return;
        }
        if (login.isTooLateFor(apiKey, throttle.sentAtNs(nowNs()))) {
            closeAfterResponses(Reason.AUTHENTICATION, login.expiry());
            return;
        }
        RequestHeader header = RequestHeader.read(frame);
        clientId = prefix(header.clientId(), MAX_CLIENT_ID_LENGTH);
        Api<?, ?> versions = ApiVersionsMessages.API;
        Route<?, ?> route = context.routes().find(apiKey);
        if (apiKey == versions.key()
                && (header.apiVersion() < versions.minVersion() || header.apiVersion() > versions.maxVersion())) {
            // This is how clients find the version to use, so it does not count as an error.
            this.<Integer>addSlot(versions, 0, (throttleMs, id) -> ApiVersionsMessages.writeUnsupportedVersion(id))
                    .respond(header.correlationId(), ErrorCode.NONE);
        } else if (route != null) {
            start(route, header, frame);
        } else if (apiKey == SaslHandshakeMessages.API.key()) {
            start(SaslHandshakeMessages.API, login::handshake, header, frame);
        } else {
            start(SaslAuthenticateMessages.API, login::authenticate, header, frame);
        }
    }

    private <Q, R> void start(Route<Q, R> route, RequestHeader header, ByteBuffer frame) {
        start(route.api(), route.handler()::handle, header, frame);
    }

    private <Q, R> void start(Api<Q, R> api, BiConsumer<Q, Slot<R>> handler, RequestHeader header, ByteBuffer frame) {
        int version = header.apiVersion();
        int correlationId = header.correlationId();
        Q request = api.readRequest(frame, version);
        long heapBytes = RequestMemory.estimate(request, frame.limit());
        if (!memory.tryCharge(heapBytes)) {
            return;
        }
        Slot<R> slot = addSlot(
                api,
                version,
                (throttleMs, response) -> api.writeResponse(correlationId, version, throttleMs, response));
        slot.requestBytes = heapBytes;
        handler.accept(request, slot);
        slot.handled();
    }

    Throttle.Kind throttleKind(Api<?, ?> api) {
        return context.routes().throttleKind(api.key());
    }

    private <R> Slot<R> addSlot(Api<?, ?> api, int version, Slot.Encoder<R> encoder) {
        Caller known = login.caller();
        Caller caller = known == null
                ? null
                : throttle.charged(known)
                        .calling(api.name(), context.disconnects().auditor());
        Slot<R> slot =
                new Slot<>(this, api, version, caller, encoder, context.meters().of("Kafka" + api.name()));
        slots.add(slot);
        return slot;
    }

    private void roomFound() {
        inbound.roomFound();
        throttle.waitedForMemory();
    }

    private void checkTimeouts() {
        inbound.checkTimeouts(nowNs());
        outbound.check(nowNs());
        if (!context.isReady().getAsBoolean() && hasPassed(openedNs, KafkaLimits.READY_TIMEOUT)) {
            throw new Violation(Reason.UNAVAILABLE, "the broker has no metadata from a controller yet");
        }
        boolean awaitsClient = login.caller() == null && !login.isChecking() && !draining;
        if (awaitsClient && hasPassed(openedNs, KafkaLimits.AUTHENTICATION_TIMEOUT)) {
            throw new Violation(
                    Reason.AUTHENTICATION,
                    "not authenticated after " + KafkaLimits.AUTHENTICATION_TIMEOUT.toSeconds() + " s");
        }
        if (!isBusy() && hasPassed(lastActivityNs, limits.maxIdle())) {
            throw new Violation(Reason.IDLE, "idle for " + limits.maxIdle().toMillis() + " ms");
        }
    }

    private boolean isBusy() {
        return !slots.isEmpty() || unsentBytes > 0 || transport.heldBytes() > 0;
    }

    private void report(Reason reason, String detail, @Nullable Throwable cause) {
        context.disconnects().report(reason, client(), transport.host(), clientId, detail, cause);
    }

    private String client() {
        return transport.client() + (clientId.isEmpty() ? "" : " (client id " + prefix(clientId, 64) + ")");
    }

    private static String prefix(String text, int length) {
        return text.length() <= length
                ? text
                : text.substring(0, Character.isLowSurrogate(text.charAt(length)) ? length - 1 : length);
    }

    private void releaseUnsent(long bytes) {
        unsentBytes -= bytes;
        limits.shared().responseBytes().add(-bytes);
    }

    private boolean hasPassed(long sinceNs, Duration time) {
        return nowNs() - sinceNs >= time.toNanos();
    }

    private long nowNs() {
        return context.clock().monotonicNs();
    }
}
