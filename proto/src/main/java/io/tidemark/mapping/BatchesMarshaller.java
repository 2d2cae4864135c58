package io.tidemark.mapping;

import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Detachable;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.tidemark.runtime.internal.ReusedBuffer;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Receives messages that have a list of partitions, each with a field of batches. A message is copied once, from the transport's frames
 * into direct memory that is reused, so its batches are contiguous and can be written to a file as they are. A message that gRPC
 * has compressed, or that {@link ReceiveMemory} has no room for, goes to the heap instead.
 *
 * <p>Each {@link Received} must be closed, or its memory is lost to later messages.
 */
public final class BatchesMarshaller<T> implements MethodDescriptor.Marshaller<Received<T>> {
    /** Closes each {@link Received} response of a channel's calls when {@code onNext} returns. */
    public static final ClientInterceptor CLOSE_RESPONSES = new CloseResponses();

    private final Parser<T> parser;
    private final int partitionsField;
    private final int batchesField;
    private final Memory target;

    /** Where a message goes, if it can. */
    private enum Memory {
        TRANSPORT,
        REUSED,
        HEAP
    }

    /**
     * @param partitionsField number of the message's repeated field
     * @param batchesField number of the {@code bytes} field in each of its elements
     */
    public BatchesMarshaller(Parser<T> parser, int partitionsField, int batchesField) {
        this(parser, partitionsField, batchesField, Memory.REUSED);
    }

    private BatchesMarshaller(Parser<T> parser, int partitionsField, int batchesField, Memory target) {
        this.parser = parser;
        this.partitionsField = partitionsField;
        this.batchesField = batchesField;
        this.target = target;
    }

    /** For receivers that keep the batches: the one copy goes to a new array, and nothing needs to be closed. */
    public BatchesMarshaller<T> withoutReuse() {
        return new BatchesMarshaller<>(parser, partitionsField, batchesField, Memory.HEAP);
    }

    /** A message that the transport has in one buffer is not copied at all, and keeps that buffer until it is closed. */
    public BatchesMarshaller<T> inPlace() {
        return new BatchesMarshaller<>(parser, partitionsField, batchesField, Memory.TRANSPORT);
    }

    /** Closes each request when {@code onNext} returns. No interceptor between the parser and this handler may drop a request. */
    public static <Q, A> ServerCallHandler<Received<Q>, A> closingRequests(ServerCallHandler<Received<Q>, A> handler) {
        return (call, headers) -> new SimpleForwardingServerCallListener<>(handler.startCall(call, headers)) {
            @Override
            public void onMessage(Received<Q> request) {
                try (request) {
                    super.onMessage(request);
                }
            }
        };
    }

    @Override
    public InputStream stream(Received<T> message) {
        throw new UnsupportedOperationException("this marshaller only receives");
    }

    @Override
    public Received<T> parse(InputStream stream) {
        try {
            boolean frames = stream instanceof KnownLength
                    && stream instanceof HasByteBuffer buffers
                    && buffers.byteBufferSupported();
            if (target == Memory.TRANSPORT && frames && stream instanceof Detachable whole && isOneBuffer(stream)) {
                return view(whole.detach());
            }
            ReusedBuffer memory = target != Memory.HEAP && frames ? ReceiveMemory.acquire(stream.available()) : null;
            if (memory == null) {
                return split(ByteBuffer.wrap(toArray(stream)), () -> {});
            }
            try {
                return split(copy(stream, memory.bytes()), () -> ReceiveMemory.release(memory));
            } catch (IOException | RuntimeException | Error e) {
                ReceiveMemory.release(memory);
                throw e;
            }
        } catch (IOException e) {
            throw malformed(e);
        }
    }

    private static boolean isOneBuffer(InputStream stream) throws IOException {
        ByteBuffer first = ((HasByteBuffer) stream).getByteBuffer();
        return first != null && !first.isReadOnly() && first.remaining() == stream.available();
    }

    private Received<T> view(InputStream detached) throws IOException {
        try {
            ByteBuffer message = Objects.requireNonNull(((HasByteBuffer) detached).getByteBuffer())
                    .slice();
            return split(message, () -> release(message, detached));
        } catch (IOException | RuntimeException | Error e) {
            detached.close();
            throw e;
        }
    }

    private static void release(ByteBuffer message, InputStream detached) {
        ReceiveMemory.poison(message);
        try {
            detached.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release the buffer of a message", e);
        }
    }

    private Received<T> split(ByteBuffer message, Runnable release) throws IOException {
        BatchesSplitter.Split split = BatchesSplitter.split(message, partitionsField, batchesField);
        return new Received<>(parser.parseFrom(split.rest()), split.batches(), release);
    }

    private static ByteBuffer copy(InputStream stream, ByteBuffer target) throws IOException {
        while (target.hasRemaining()) {
            ByteBuffer frame = Objects.requireNonNull(((HasByteBuffer) stream).getByteBuffer());
            int length = frame.remaining();
            if (length > 0) {
                target.put(frame);
                stream.skipNBytes(length);
            } else {
                // Only a read moves on from an empty frame.
                target.put((byte) stream.read());
            }
        }
        return target.flip();
    }

    private static byte[] toArray(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            return stream.readAllBytes();
        }
        byte[] bytes = new byte[stream.available()];
        if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new EOFException("the message is shorter than its length");
        }
        return bytes;
    }

    /** The error that gRPC's own marshaller reports for a malformed message. */
    private static RuntimeException malformed(IOException cause) {
        return Status.INTERNAL
                .withDescription("Invalid protobuf byte sequence")
                .withCause(cause)
                .asRuntimeException();
    }

    private static final class CloseResponses implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(closing(listener), headers);
                }
            };
        }

        private static <A> ClientCall.Listener<A> closing(ClientCall.Listener<A> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                    try {
                        super.onMessage(message);
                    } finally {
                        if (message instanceof Received<?> received) {
                            received.close();
                        }
                    }
                }
            };
        }
    }
}
