package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.server.api.OpenConnections;
import io.tidemark.server.grpc.Admission;
import io.tidemark.server.grpc.Sockets;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/** A Netty channel as a {@link Transport}. Frames are slices of one pooled buffer, which is held only while it has bytes. */
final class ChannelTransport implements Transport {
    /** Netty's largest read. A reserved frame has room for the read that ends it and begins the next. */
    private static final int READ_BYTES = 64 << 10;

    /** Responses go out in pieces of this size, so that the progress of a slow reader shows. */
    private static final int WRITE_BYTES = 128 << 10;

    /** A smaller buffer costs less to copy than to write by itself. */
    private static final int MIN_UNCOPIED_BYTES = 8 << 10;

    private final Channel channel;
    private final String host;
    private final OpenConnections.Connection admitted;
    private final IntConsumer onSent;
    private final boolean sendsFiles;
    private final RangeWrites ranges;
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private boolean flushDue;
    private boolean hasInputEnded;

    ChannelTransport(Channel channel, IntConsumer onSent, IntConsumer onSentFromFile) {
        this.channel = channel;
        this.host = channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
        this.admitted = Admission.of(channel);
        this.onSent = onSent;
        this.sendsFiles = channel instanceof SocketChannel && channel.pipeline().get(SslHandler.class) == null;
        this.ranges = new RangeWrites(channel, onSentFromFile.andThen(onSent), rest -> sendCopy(List.of(rest)));
    }

    /** Takes over the buffer. */
    void append(ByteBuf bytes) {
        if (!input.isReadable()) {
            replaceInput(bytes);
            return;
        }
        try {
            if (input.writableBytes() < bytes.readableBytes()) {
                moveInput(2 * input.readableBytes() + bytes.readableBytes());
            }
            input.writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    void release() {
        replaceInput(Unpooled.EMPTY_BUFFER);
    }

    @Override
    public String client() {
        return String.valueOf(channel.remoteAddress());
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public boolean sendsFiles() {
        return sendsFiles;
    }

    @Override
    public ByteBuffer received() {
        return input.nioBuffer();
    }

    @Override
    public void reserve(int frameBytes) {
        if (input.readableBytes() < frameBytes) {
            moveInput(frameBytes + READ_BYTES);
        }
    }

    @Override
    public void consume(int bytes) {
        input.skipBytes(bytes);
        if (!input.isReadable()) {
            release();
        } else if (input.capacity() > 2 * READ_BYTES && input.readableBytes() < input.readerIndex()) {
            moveInput(input.readableBytes());
        }
    }

    @Override
    public int heldBytes() {
        return input.capacity();
    }

    @Override
    public void setBusy(boolean busy) {
        admitted.setBusy(busy);
    }

    /** The client has closed its side, and all that it sent has been appended. */
    void onInputEnded() {
        hasInputEnded = true;
    }

    @Override
    public void setReading(boolean reading) {
        // Netty has removed the socket from epoll then, and would fail the connection with its unprocessed requests.
        if (!hasInputEnded) {
            channel.config().setAutoRead(reading);
        }
    }

    @Override
    public void write(List<ByteBuffer> frame, ReadLease lease) {
        LeasedWrites leased = new LeasedWrites(lease);
        if (!lease.ranges().isEmpty() || !ranges.isIdle()) {
            ranges.add(frame, lease.ranges(), pieces -> sendBuffers(pieces, leased), leased::done);
            return;
        }
        try {
            sendBuffers(frame, leased);
        } finally {
            leased.done();
        }
    }

    private void sendBuffers(List<ByteBuffer> pieces, LeasedWrites leased) {
        int copiedFrom = 0;
        for (int i = 0; i < pieces.size(); i++) {
            ByteBuffer piece = pieces.get(i);
            if (piece.isDirect() && piece.remaining() >= MIN_UNCOPIED_BYTES) {
                sendCopy(pieces.subList(copiedFrom, i));
                leased.send(piece);
                copiedFrom = i + 1;
            }
        }
        sendCopy(pieces.subList(copiedFrom, pieces.size()));
    }

    /** Releases a lease when the socket has taken, or the channel has dropped, all that was written from it. */
    private final class LeasedWrites {
        private final ReadLease lease;

        /** The writes under way, and one until all have been started. */
        private int pending = 1;

        LeasedWrites(ReadLease lease) {
            this.lease = lease;
        }

        void send(ByteBuffer piece) {
            for (int at = piece.position(); at < piece.limit(); at += WRITE_BYTES) {
                ByteBuf slice = Unpooled.wrappedBuffer(piece.slice(at, Math.min(WRITE_BYTES, piece.limit() - at)));
                pending++;
                var _ = ChannelTransport.this.send(slice).addListener(written -> done());
            }
        }

        void done() {
            if (--pending == 0) {
                lease.release();
            }
        }
    }

    private void sendCopy(List<ByteBuffer> pieces) {
        long leftBytes = 0;
        for (ByteBuffer piece : pieces) {
            leftBytes += piece.remaining();
        }
        ByteBuf out = null;
        for (ByteBuffer piece : pieces) {
            for (int at = piece.position(); at < piece.limit(); ) {
                if (out == null) {
                    out = channel.alloc().ioBuffer((int) Math.min(leftBytes, WRITE_BYTES));
                }
                int length = Math.min(piece.limit() - at, out.writableBytes());
                out.writeBytes(piece.slice(at, length));
                at += length;
                leftBytes -= length;
                if (!out.isWritable()) {
                    var _ = send(out);
                    out = null;
                }
            }
        }
    }

    private ChannelFuture send(ByteBuf bytes) {
        int length = bytes.readableBytes();
        ChannelFuture write = channel.write(bytes).addListener(written -> {
            if (written.isSuccess()) {
                onSent.accept(length);
            } else {
                var unusedClose = channel.close();
            }
        });
        if (!flushDue) {
            flushDue = true;
            // As a task, so that the responses of one pass of the loop share a system call.
            channel.eventLoop().execute(() -> {
                flushDue = false;
                channel.flush();
            });
        }
        return write;
    }

    @Override
    public boolean hasDeliveredWithin(Duration time) {
        return Sockets.hasDeliveredWithin(channel, time);
    }

    @Override
    public void close() {
        // Netty reports the close only after its pass over all sockets, in which others reserve the memory again.
        release();
        var _ = channel.flush().close();
    }

    private void moveInput(int capacity) {
        replaceInput(channel.alloc().ioBuffer(capacity).writeBytes(input));
    }

    private void replaceInput(ByteBuf next) {
        input.release();
        input = next;
    }
}
