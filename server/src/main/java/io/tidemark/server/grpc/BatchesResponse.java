package io.tidemark.server.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.CompositeByteBuf;
import io.grpc.netty.shaded.io.netty.util.AbstractReferenceCounted;
import io.grpc.netty.shaded.io.netty.util.ReferenceCounted;
import io.tidemark.core.buffer.ReadLease;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A fetch response whose batches stay in their buffers. Its wire format is that of the generated message, which cannot be used here
 * because protobuf would copy a direct buffer to the heap.
 *
 * <p>Large batches in a lease go to the socket from there, by way of {@link FramerAllocator}. All others are copied into gRPC's frames.
 */
public final class BatchesResponse {
    /** gRPC accepts only arrays. One of this size stays in the processor's L1 cache. */
    private static final int CHUNK_BYTES = 8 << 10;

    /** gRPC's framer copies what it is given and only queues its frames, so a thread writes one response at a time. */
    private static final ThreadLocal<byte[]> CHUNK = ThreadLocal.withInitial(() -> new byte[CHUNK_BYTES]);

    /** Buffered for each partition's other fields. */
    private static final int FIELDS_BYTES = 64;

    /** For a response, a copy of less is cheaper than a composite buffer. */
    private static final int MIN_BORROWED_BYTES = 32 << 10;

    /** For a partition, a copy of less is cheaper than a buffer of its own. */
    private static final int MIN_PART_BYTES = 8 << 10;

    /** Netty visits all buffers of a response for each frame, and copies them if there are more than one system call takes. */
    private static final int MAX_BORROWED_PARTS = 256;

    /** Everything that is not borrowed goes into one buffer, and gRPC's own are no larger than this. */
    private static final int MAX_REST_BYTES = 1 << 20;

    private final MessageLite head;
    private final int partsField;
    private final int batchesField;
    private final List<? extends Part<?>> parts;
    private final int sizeBytes;

    /** Used by the thread that sends the response. */
    private boolean chargeTaken;

    /** Null while nothing says how long the batches stay valid. */
    private @Nullable ReadLease lease;

    private LongSupplier queuedBytes = () -> 0;

    /** One partition's result without its batches, and those batches. */
    public record Part<M extends MessageLite>(M fields, ByteBuffer batches) {}

    /** Another way for a partition's batches than through protobuf's stream. */
    private interface Bypass {
        /** Is asked when they are next; true if it has taken care of them. */
        boolean takes(ByteBuffer batches) throws IOException;
    }

    /**
     * @param head the response without its results
     * @param partsField the field number of the results in the response
     * @param batchesField the field number of the batches in a result
     */
    public BatchesResponse(MessageLite head, int partsField, int batchesField, List<? extends Part<?>> parts) {
        this.head = head;
        this.partsField = partsField;
        this.batchesField = batchesField;
        this.parts = parts;
        int size = head.getSerializedSize();
        for (Part<?> part : parts) {
            size += fieldBytes(partsField, sizeOf(part));
        }
        this.sizeBytes = size;
    }

    /** The generated method, with this class as its response type. */
    public static <Q> MethodDescriptor<Q, BatchesResponse> method(MethodDescriptor<Q, ?> generated) {
        return generated.toBuilder(generated.getRequestMarshaller(), new Marshaller())
                .build();
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /**
     * {@link ResponseStream} charges the response's size when it queues it. The first caller of this method gets that
     * charge, and must release it; later ones get 0.
     */
    int takeCharge() {
        int charged = chargeTaken ? 0 : sizeBytes;
        chargeTaken = true;
        return charged;
    }

    /** {@link #takeCharge} for a serialized message; 0 if it is of another kind. */
    static int takeChargeOf(Object serialized) {
        return serialized instanceof Stream stream ? stream.response().takeCharge() : 0;
    }

    /** Names the bytes that wait in its stream, which a client that is slow with this response holds too. */
    void followedBy(LongSupplier queued) {
        queuedBytes = queued;
    }

    /** What {@link #followedBy} has named for a serialized message; 0 if it is of another kind. */
    static LongSupplier queuedBehind(Object serialized) {
        return serialized instanceof Stream stream ? stream.response().queuedBytes : () -> 0;
    }

    /** Names the lease of the batches. A transport that borrows them takes the memory out of it, and releases that when it is done. */
    void heldBy(ReadLease lease) {
        this.lease = lease;
    }

    /** The serialized message; valid as long as the batches are. */
    public InputStream stream() {
        return new Stream();
    }

    private int sizeOf(Part<?> part) {
        int batchesBytes = part.batches.remaining();
        return part.fields.getSerializedSize() + (batchesBytes == 0 ? 0 : fieldBytes(batchesField, batchesBytes));
    }

    private static int fieldBytes(int field, int lengthBytes) {
        return CodedOutputStream.computeTagSize(field)
                + CodedOutputStream.computeUInt32SizeNoTag(lengthBytes)
                + lengthBytes;
    }

    private void writeTo(OutputStream target) throws IOException {
        int bufferBytes = Math.min(parts.size(), CHUNK_BYTES / FIELDS_BYTES) * FIELDS_BYTES;
        CodedOutputStream out = CodedOutputStream.newInstance(target, bufferBytes);
        writeTo(out, batches -> {
            if (batches.hasArray()) {
                return false;
            }
            out.flush();
            copy(batches, target);
            return true;
        });
    }

    private static void copy(ByteBuffer batches, OutputStream target) throws IOException {
        byte[] chunk = CHUNK.get();
        int at = batches.position();
        while (at < batches.limit()) {
            int length = Math.min(chunk.length, batches.limit() - at);
            batches.get(at, chunk, 0, length);
            target.write(chunk, 0, length);
            at += length;
        }
    }

    private void writeTo(CodedOutputStream out, Bypass bypass) throws IOException {
        head.writeTo(out);
        for (Part<?> part : parts) {
            ByteBuffer batches = part.batches;
            startField(out, partsField, sizeOf(part));
            part.fields.writeTo(out);
            if (!batches.hasRemaining()) {
                continue;
            }
            startField(out, batchesField, batches.remaining());
            if (bypass.takes(batches)) {
                continue;
            }
            if (batches.hasArray()) {
                out.writeRawBytes(batches.array(), batches.arrayOffset() + batches.position(), batches.remaining());
            } else {
                out.write(batches.duplicate());
            }
        }
        out.flush();
    }

    private boolean isBorrowed(ByteBuffer batches) {
        return batches.isDirect()
                && !batches.isReadOnly()
                && batches.remaining() >= Math.max(MIN_PART_BYTES, sizeBytes / MAX_BORROWED_PARTS);
    }

    private int restBytes() {
        int rest = sizeBytes;
        for (Part<?> part : parts) {
            rest -= isBorrowed(part.batches) ? part.batches.remaining() : 0;
        }
        return rest;
    }

    /** The last of the borrowed buffers to be released returns the lease's memory. */
    private void appendTo(CompositeByteBuf frames, ReadLease memory) throws IOException {
        int restBytes = restBytes();
        ByteBuf rest = frames.alloc().directBuffer(restBytes, restBytes).writerIndex(restBytes);
        ReferenceCounted shared = new SharedLease(memory.transfer());
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(rest.nioBuffer());
            frames.capacity(frames.writerIndex());
            writeTo(out, batches -> {
                if (!isBorrowed(batches)) {
                    return false;
                }
                frames.addComponent(true, rest.readRetainedSlice(out.getTotalBytesWritten() - rest.readerIndex()));
                frames.addComponent(true, new BorrowedBuffer(frames.alloc(), batches, shared.retain()::release));
                return true;
            });
            if (rest.isReadable()) {
                frames.addComponent(true, rest.readRetainedSlice(rest.readableBytes()));
            }
        } finally {
            rest.release();
            shared.release();
        }
    }

    private static void startField(CodedOutputStream out, int field, int lengthBytes) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(lengthBytes);
    }

    private static final class Marshaller implements MethodDescriptor.Marshaller<BatchesResponse> {
        @Override
        public InputStream stream(BatchesResponse response) {
            return response.stream();
        }

        @Override
        public BatchesResponse parse(InputStream stream) {
            throw new UnsupportedOperationException("a server does not parse its responses");
        }
    }

    private static final class SharedLease extends AbstractReferenceCounted {
        private final ReadLease lease;

        SharedLease(ReadLease lease) {
            this.lease = lease;
        }

        @Override
        protected void deallocate() {
            lease.release();
        }

        @Override
        public ReferenceCounted touch(Object hint) {
            return this;
        }
    }

    /** gRPC drains it; any other reader gets a copy. */
    private final class Stream extends InputStream implements KnownLength, Drainable, FramerAllocator.Message {
        /** Null until the first read or drain. */
        private @Nullable InputStream rest;

        private @Nullable CompositeByteBuf frames;

        BatchesResponse response() {
            return BatchesResponse.this;
        }

        @Override
        public boolean prefersAppending() {
            int restBytes = restBytes();
            return lease != null && sizeBytes - restBytes >= MIN_BORROWED_BYTES && restBytes <= MAX_REST_BYTES;
        }

        @Override
        public void framedIn(CompositeByteBuf buffer) {
            frames = buffer;
        }

        @Override
        public int available() throws IOException {
            return rest == null ? sizeBytes : rest.available();
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (rest != null) {
                return (int) rest.transferTo(target);
            }
            rest = InputStream.nullInputStream();
            if (frames != null && lease != null && FramerAllocator.endsAfterPrefix(frames, sizeBytes)) {
                appendTo(frames, lease);
            } else {
                writeTo(target);
            }
            return sizeBytes;
        }

        @Override
        public int read() throws IOException {
            return copied().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return copied().read(target, offset, length);
        }

        private InputStream copied() throws IOException {
            if (rest == null) {
                ByteArrayOutputStream copy = new ByteArrayOutputStream(sizeBytes);
                writeTo(copy);
                rest = new ByteArrayInputStream(copy.toByteArray());
            }
            return rest;
        }
    }
}
