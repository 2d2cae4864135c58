package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.UncheckedBooleanSupplier;

/** Sizes a socket's reads as Netty does, except that the rest of a large frame is read at once, into the memory that is reserved for it. */
final class FrameReads extends AdaptiveRecvByteBufAllocator {
    /** Netty's default. */
    private static final int READS_PER_PASS = 16;

    /** What that many ordinary reads bring, so that large frames do not make the loop's other connections wait longer. */
    private static final int BYTES_PER_PASS = READS_PER_PASS * ChannelTransport.READ_BYTES;

    private final ChannelTransport transport;

    /** @param transport must be given each read as it is, so not through TLS */
    FrameReads(ChannelTransport transport) {
        this.transport = transport;
        maxMessagesPerRead(READS_PER_PASS);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new Reads((ExtendedHandle) super.newHandle());
    }

    private final class Reads extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle ordinary;
        private int leftBytes = BYTES_PER_PASS;

        Reads(ExtendedHandle ordinary) {
            super(ordinary);
            this.ordinary = ordinary;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf inPlace = transport.lendRestOfFrame(leftBytes);
            return inPlace == null ? super.allocate(allocator) : inPlace;
        }

        @Override
        public void lastBytesRead(int bytes) {
            leftBytes -= bytes;
            super.lastBytesRead(bytes);
        }

        @Override
        public boolean continueReading() {
            return leftBytes > 0 && super.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return leftBytes > 0 && ordinary.continueReading(mayHaveMore);
        }

        @Override
        public void readComplete() {
            leftBytes = BYTES_PER_PASS;
            super.readComplete();
        }
    }
}
