package io.tidemark.server.grpc;

import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.core.buffer.internal.TransferProgress;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.SlowTransfers;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.QueueServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of open calls, and the large responses that the transport holds for clients that read slowly or not at all.
 * Responses pass here as the streams that {@link UnreadableMessages} makes of them.
 *
 * <p>While the memory for responses and its reserve are full, a large response ends its call instead, and {@link SlowTransfers} may close
 * the slowest connections. Fetches are exempt from the first: {@code LimitedFetches} refuses them without ending their stream.
 */
final class CallLimits implements ServerInterceptor {
    /** gRPC calls a stream ready while it holds less than this. Smaller responses are bounded by the number of calls. */
    private static final int LARGE_BYTES = 32 << 10;

    /** A connection with fewer calls may take from the last quarter of the limit, so one that leaks streams locks nobody out. */
    static final int FEW_CALLS = 16;

    private static final Set<String> FETCHES = Set.of(
            FetchServiceGrpc.getFetchMethod().getFullMethodName(),
            QueueServiceGrpc.getQueueExchangeMethod().getFullMethodName());

    private final Limit calls;
    private final Limit responseBytes;
    private final SlowTransfers sending;
    private final Clock clock;

    CallLimits(Limit calls, Limit responseBytes, SlowTransfers sending, Clock clock) {
        this.calls = calls;
        this.responseBytes = responseBytes;
        this.sending = sending;
        this.clock = clock;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClientChannel channel = ClientChannel.of(call.getAttributes());
        boolean hasMany = channel != null && channel.openCalls() >= FEW_CALLS;
        if ((hasMany && calls.isCrowded()) || !calls.tryAdd(1)) {
            refuse(call, Errors.throttled(calls));
            return new ServerCall.Listener<>() {};
        }
        Call<Q, A> limited = new Call<>(call, channel);
        limited.countInChannel(1);
        try {
            return new Events<>(limited, next.startCall(limited, headers));
        } catch (RuntimeException e) {
            limited.ended();
            throw e;
        }
    }

    private static void refuse(ServerCall<?, ?> call, StatusRuntimeException why) {
        call.close(why.getStatus(), why.getTrailers());
    }

    private static int sizeOf(Object response) {
        try {
            return ((InputStream) response).available();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot get the size of an in-memory response", e);
        }
    }

    /** Sent to by one thread at a time; its events come on the transport's. */
    private final class Call<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A>
            implements SlowTransfers.Transfer {
        private final @Nullable ClientChannel channel;
        private final AtomicLong unsentBytes = new AtomicLong();
        private volatile long unsentSinceNs;
        private volatile long writtenAtStart;
        private volatile LongSupplier queuedBytes = () -> 0;
        private volatile boolean refused;
        private volatile boolean ended;

        Call(ServerCall<Q, A> call, @Nullable ClientChannel channel) {
            super(call);
            this.channel = channel;
        }

        void countInChannel(int change) {
            if (channel != null) {
                channel.addCalls(change);
            }
        }

        @Override
        public void sendMessage(A response) {
            if (refused) {
                return;
            }
            int sizeBytes = sizeOf(response);
            if (sizeBytes < LARGE_BYTES) {
                super.sendMessage(response);
            } else if (responseBytes.isReserveFull()
                    && !FETCHES.contains(getMethodDescriptor().getFullMethodName())) {
                refused = true;
                refuse(delegate(), Errors.throttled(responseBytes));
                sending.makeRoom();
            } else {
                sendLarge(response, sizeBytes);
            }
        }

        private void sendLarge(A response, int sizeBytes) {
            // Before the copy into the transport's buffers, during which other threads decide about their responses.
            responseBytes.add(sizeBytes - BatchesResponse.takeChargeOf(response));
            queuedBytes = BatchesResponse.queuedBehind(response);
            writtenAtStart = channel == null ? 0 : channel.writtenBytes();
            try {
                super.sendMessage(response);
            } finally {
                unsentSinceNs = clock.monotonicNs();
                sending.add(this);
                unsentBytes.addAndGet(sizeBytes);
                // The event that would release it may have come already.
                releaseIfSent();
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!refused) {
                super.close(status, trailers);
            }
        }

        /** The pace is the connection's, since the transport does not say whose bytes it has written. */
        @Override
        public @Nullable TransferProgress progress() {
            long sizeBytes = unsentBytes.get();
            if (channel == null || sizeBytes == 0) {
                return null;
            }
            long heldBytes = sizeBytes + queuedBytes.getAsLong();
            long movedBytes = channel.writtenBytes() - writtenAtStart;
            // A response that is still there after its connection has written as much is not being read.
            return movedBytes < sizeBytes
                    ? new TransferProgress(
                            heldBytes, heldBytes - movedBytes, movedBytes, unsentSinceNs, channel.isDelivering())
                    : new TransferProgress(heldBytes, heldBytes, 0, unsentSinceNs, false);
        }

        @Override
        public void evict() {
            if (channel != null) {
                channel.disconnect();
            }
        }

        void releaseIfSent() {
            // A lone response is not flushed before its call is closed, so readiness says nothing about it.
            boolean streaming = !getMethodDescriptor().getType().serverSendsOneMessage();
            if (unsentBytes.get() > 0 && (ended || (streaming && isReady()))) {
                sending.remove(this);
                responseBytes.add(-unsentBytes.getAndSet(0));
            }
        }

        void ended() {
            ended = true;
            calls.add(-1);
            countInChannel(-1);
            releaseIfSent();
        }
    }

    /** Exactly one of onComplete and onCancel comes, when the transport holds nothing of the call any more. */
    private static final class Events<Q> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final Call<Q, ?> call;

        Events(Call<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onReady() {
            call.releaseIfSent();
            super.onReady();
        }

        @Override
        public void onComplete() {
            call.ended();
            if (call.refused) {
                // The service did not end the call, and releases what it holds as for any client that has gone.
                super.onCancel();
            } else {
                super.onComplete();
            }
        }

        @Override
        public void onCancel() {
            call.ended();
            super.onCancel();
        }
    }
}
