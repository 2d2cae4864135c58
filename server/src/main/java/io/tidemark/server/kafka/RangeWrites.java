package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.DefaultFileRegion;
import io.tidemark.core.buffer.internal.FileRange;
import io.tidemark.core.buffer.internal.FileRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Writes the frames of one channel that have file ranges, and those behind them, in order. Confined to the channel's loop.
 *
 * <p>Netty gets a region only for one flush; what the socket does not take then is withdrawn, and offered again when it has room. So each
 * transfer is timed, and is made only while its range is still valid.
 *
 * <p>A failed transfer closes the connection, since the frame's length has been sent. It does not say whether the socket or the disk has
 * failed (KAFKA-16304); the client's next fetch reads the file, and finds out.
 */
final class RangeWrites {
    private final Channel channel;
    private final IntConsumer onSent;
    private final Consumer<ByteBuffer> copy;
    private final Deque<Frame> frames = new ArrayDeque<>();

    /** @param copy writes bytes from the heap */
    RangeWrites(Channel channel, IntConsumer onSent, Consumer<ByteBuffer> copy) {
        this.channel = channel;
        this.onSent = onSent;
        this.copy = copy;
    }

    boolean isIdle() {
        return frames.isEmpty();
    }

    /**
     * @param buffers writes the pieces between two ranges
     * @param done runs once, when the ranges are needed no more
     */
    void add(List<ByteBuffer> pieces, FileRanges ranges, Consumer<List<ByteBuffer>> buffers, Runnable done) {
        frames.add(new Frame(pieces, ranges, buffers, done));
        if (frames.size() == 1) {
            resume();
        }
    }

    /** As a task, because Netty ignores a flush from the listener of a write. */
    private void resume() {
        if (channel.isActive()) {
            channel.eventLoop().execute(this::writeFrames);
        } else {
            writeFrames();
        }
    }

    private void writeFrames() {
        for (Frame frame = frames.peek(); frame != null; frame = frames.peek()) {
            try {
                if (!frame.write()) {
                    return;
                }
            } catch (IOException | RuntimeException | Error e) {
                channel.pipeline().fireExceptionCaught(e);
                var _ = channel.close();
            }
            frames.remove().done.run();
        }
    }

    private final class Frame {
        private final List<ByteBuffer> pieces;
        private final FileRanges ranges;
        private final Consumer<List<ByteBuffer>> buffers;
        private final Runnable done;

        /** The first piece that is not wholly written. */
        private int next;

        /** Of that piece, if it is a range. */
        private int sentBytes;

        Frame(List<ByteBuffer> pieces, FileRanges ranges, Consumer<List<ByteBuffer>> buffers, Runnable done) {
            this.pieces = pieces;
            this.ranges = ranges;
            this.buffers = buffers;
            this.done = done;
        }

        /** False if it waits for the socket. */
        boolean write() throws IOException {
            while (next < pieces.size() && channel.isActive()) {
                FileRange range = ranges.of(pieces.get(next));
                if (range == null) {
                    writeBuffers();
                    continue;
                }
                ChannelFuture drained = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
                if (!drained.isDone()) {
                    var _ = drained.addListener(written -> resume());
                    return false;
                }
                if (!drained.isSuccess()) {
                    throw new IOException("the connection has failed", drained.cause());
                }
                writeSome(range);
            }
            return true;
        }

        private void writeBuffers() {
            int from = next;
            while (next < pieces.size() && ranges.of(pieces.get(next)) == null) {
                next++;
            }
            buffers.accept(pieces.subList(from, next));
        }

        private void writeSome(FileRange range) throws IOException {
            if (range.isCheckExpired()) {
                copy.accept(range.readAgain().position(sentBytes));
                sentBytes = range.sizeBytes();
            } else {
                int takenBytes = range.transfer(sentBytes, RangeWrites.this::send);
                sentBytes += takenBytes;
                if (takenBytes > 0) {
                    onSent.accept(takenBytes);
                }
            }
            if (sentBytes == range.sizeBytes()) {
                next++;
                sentBytes = 0;
            }
        }
    }

    private int send(FileChannel file, long position, int countBytes) {
        Region region = new Region(file, position, countBytes);
        if (channel.writeAndFlush(region).cause() != null) {
            var _ = channel.close();
        }
        region.withdrawn = true;
        return (int) region.transferred();
    }

    /** Netty's epoll transport copies any region that is not of this class. */
    private static final class Region extends DefaultFileRegion {
        private boolean withdrawn;

        Region(FileChannel file, long position, int countBytes) {
            super(file, position, countBytes);
        }

        /** Netty drops a region that has reached its count, without touching the file. */
        @Override
        public long count() {
            return withdrawn ? transferred() : super.count();
        }

        @Override
        protected void deallocate() {
            // The file is the log's, and stays open.
        }
    }
}
