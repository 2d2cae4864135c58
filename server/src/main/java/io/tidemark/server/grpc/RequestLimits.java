package io.tidemark.server.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.tidemark.server.api.Limit;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.QueueServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Checks each request before it is parsed: its size, the number of its entries, and the heap that it takes while it waits for its
 * response. Requests pass here as the streams that they come in; a refusal is thrown, and {@link UnreadableMessages} ends the call with it.
 */
final class RequestLimits implements ServerInterceptor {
    /** Partitions, topics, headers and the like in one request. */
    static final int MAX_ENTRIES = 100_000;

    /** Of a request that carries no records. */
    static final int MAX_BYTES_WITHOUT_RECORDS = 8 << 20;

    /** Of a request that gRPC has compressed: it is decompressed onto the heap. */
    static final int MAX_DECOMPRESSED_BYTES = 32 << 20;

    /** Estimates of the objects that stand for a request, and for each of its entries, until it is answered. */
    private static final int REQUEST_BYTES = 1 << 10;

    private static final int ENTRY_BYTES = 256;

    /** A call may always have one request of this size open, so that health checks and metadata work at the limit. */
    private static final int SMALL_BYTES = 4 << 10;

    private static final String PRODUCE = ProduceServiceGrpc.getProduceMethod().getFullMethodName();
    private static final Set<String> FETCHES = Set.of(
            FetchServiceGrpc.getFetchMethod().getFullMethodName(),
            QueueServiceGrpc.getQueueExchangeMethod().getFullMethodName());
    private static final Set<String> WITH_RECORDS = Set.of(
            PRODUCE,
            PlainServiceGrpc.getPublishMethod().getFullMethodName(),
            PlainServiceGrpc.getPublishStreamMethod().getFullMethodName());

    private final long maxMessageBytes;
    private final Limit requestBytes;

    RequestLimits(long maxMessageBytes, Limit requestBytes) {
        this.maxMessageBytes = maxMessageBytes;
        this.requestBytes = requestBytes;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!(call.getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
            return next.startCall(call, headers);
        }
        Call<Q, A> limited = new Call<>(call, schema.getMethodDescriptor().getInputType());
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(limited, headers)) {
            @Override
            @SuppressWarnings("unchecked") // Q is InputStream here
            public void onMessage(Q message) {
                super.onMessage((Q) limited.admit((InputStream) message));
            }

            @Override
            public void onComplete() {
                limited.releaseAll();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                limited.releaseAll();
                super.onCancel();
            }
        };
    }

    /** In gRPC's own words, by which clients recognise it. */
    private static StatusRuntimeException tooLarge(long maxBytes) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("gRPC message exceeds maximum size " + maxBytes + " of this request at this broker")
                .asRuntimeException();
    }

    /** The message as a stream that knows its size and can be read twice. */
    private static InputStream rewindable(InputStream message, long maxBytes) throws IOException {
        if (message instanceof KnownLength && message.markSupported()) {
            if (message.available() > maxBytes) {
                throw tooLarge(maxBytes);
            }
            return message;
        }
        int max = (int) Math.min(maxBytes, MAX_DECOMPRESSED_BYTES);
        byte[] bytes = message.readNBytes(max + 1);
        if (bytes.length > max) {
            throw tooLarge(max);
        }
        return new ByteArrayInputStream(bytes);
    }

    private final class Call<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final Descriptor type;
        private final long maxBytes;

        /**
         * Whether each request has one response, which releases its charge. Otherwise asking for the next request does: a publish stream
         * that finds no room in its own budget keeps the record that it had asked for before.
         */
        private final boolean answered;

        /** Which request a response belongs to is not known here. It releases the smallest charge, so the sum is never too low. */
        private final Queue<Long> charges = new PriorityQueue<>();

        Call(ServerCall<Q, A> call, Descriptor type) {
            super(call);
            String method = call.getMethodDescriptor().getFullMethodName();
            this.type = type;
            this.maxBytes = WITH_RECORDS.contains(method)
                    ? maxMessageBytes
                    : Math.min(maxMessageBytes, MAX_BYTES_WITHOUT_RECORDS);
            this.answered = call.getMethodDescriptor().getType().clientSendsOneMessage()
                    || method.equals(PRODUCE)
                    || FETCHES.contains(method);
        }

        InputStream admit(InputStream received) {
            try {
                InputStream message = rewindable(received, maxBytes);
                int sizeBytes = message.available();
                message.mark(sizeBytes);
                RequestShape shape = RequestShape.of(message, type, MAX_ENTRIES);
                message.reset();
                if (shape.entries() > MAX_ENTRIES) {
                    String why = "a request may name at most " + MAX_ENTRIES + " partitions, topics or other entries";
                    throw Errors.failed(
                            type.getName(), new MalformedRequestException(new IllegalArgumentException(why)));
                }
                // A request that waits for its response has handed its records over.
                long keptBytes = answered ? sizeBytes - shape.payloadBytes() : sizeBytes;
                charge(REQUEST_BYTES + (long) ENTRY_BYTES * shape.entries() + keptBytes);
                return message;
            } catch (IOException e) {
                // As the parser reports it.
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }

        private void charge(long bytes) {
            if (!tryCharge(bytes)) {
                throw Errors.throttled(requestBytes);
            }
        }

        private synchronized boolean tryCharge(long bytes) {
            if (bytes <= SMALL_BYTES && charges.isEmpty()) {
                requestBytes.add(bytes);
            } else if (!requestBytes.tryAdd(bytes)) {
                return false;
            }
            return charges.add(bytes);
        }

        @Override
        public void sendMessage(A response) {
            if (answered) {
                releaseOne();
            }
            super.sendMessage(response);
        }

        @Override
        public void request(int count) {
            if (!answered) {
                releaseOne();
            }
            super.request(count);
        }

        private synchronized void releaseOne() {
            Long bytes = charges.poll();
            if (bytes != null) {
                requestBytes.add(-bytes);
            }
        }

        synchronized void releaseAll() {
            charges.forEach(bytes -> requestBytes.add(-bytes));
            charges.clear();
        }
    }
}
