package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledDirectByteBuf;
import java.nio.ByteBuffer;

/** A Netty buffer over direct memory of one of our pools. Netty counts its references, and never frees the memory. */
public final class BorrowedBuffer extends UnpooledDirectByteBuf {
    private final Runnable giveBack;

    /**
     * @param memory direct and writable; its remaining bytes become the readable ones
     * @param giveBack runs once, on the thread that releases the last reference
     */
    public BorrowedBuffer(ByteBufAllocator allocator, ByteBuffer memory, Runnable giveBack) {
        super(allocator, memory, memory.remaining());
        this.giveBack = giveBack;
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        giveBack.run();
    }
}
