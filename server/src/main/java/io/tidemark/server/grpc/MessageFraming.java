package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** Follows the messages of one gRPC stream through its bytes: each is a flag, a length of four bytes, and that many bytes. */
final class MessageFraming {
    private static final int PREFIX_BYTES = 5;

    private long receivedBytes;
    private long lengthBytes;

    /** Bytes of the last message, if it is not complete. */
    long incompleteBytes() {
        return receivedBytes;
    }

    /** Passes the readable bytes without consuming them. */
    void pass(ByteBuf data) {
        int at = data.readerIndex();
        while (at < data.writerIndex()) {
            int step = 1;
            if (receivedBytes >= PREFIX_BYTES) {
                step = (int) Math.min(data.writerIndex() - at, PREFIX_BYTES + lengthBytes - receivedBytes);
            } else if (receivedBytes > 0) {
                lengthBytes = (lengthBytes << Byte.SIZE) | data.getUnsignedByte(at);
            }
            at += step;
            receivedBytes += step;
            if (receivedBytes == PREFIX_BYTES + lengthBytes) {
                receivedBytes = 0;
                lengthBytes = 0;
            }
        }
    }
}
