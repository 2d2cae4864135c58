package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FrameReadsTest {
    private static final int FIRST_BYTES = 100;
    private static final int MIB = 1 << 20;

    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ChannelTransport transport = new ChannelTransport(channel, sent -> {}, sent -> {});
    private final ExtendedHandle reads = new FrameReads(transport).newHandle();
    private final ByteBuf stream = Unpooled.buffer();

    @AfterEach
    void releaseAll() {
        transport.release();
        assertThat(memory.metric().usedDirectMemory()).isZero();
    }

    private void beginFrame(int frameBytes) {
        channel.config().setAllocator(memory);
        for (int i = 0; i < MIB; i++) {
            stream.writeInt(i);
        }
        transport.append(stream.readRetainedSlice(FIRST_BYTES));
        transport.reserve(frameBytes);
    }

    /** Reads as a channel does in one pass of its loop, and returns the size of each read that brought something. */
    private List<Integer> pass(int arrivedBytes) {
        List<Integer> sizes = new ArrayList<>();
        int end = stream.readerIndex() + arrivedBytes;
        reads.reset(channel.config());
        do {
            ByteBuf target = reads.allocate(memory);
            int size = Math.min(target.writableBytes(), end - stream.readerIndex());
            reads.attemptedBytesRead(target.writableBytes());
            reads.lastBytesRead(size);
            if (size == 0) {
                target.release();
                break;
            }
            reads.incMessagesRead(1);
            sizes.add(size);
            transport.append(target.writeBytes(stream, size));
        } while (reads.continueReading());
        reads.readComplete();
        return sizes;
    }

    @Test
    void shouldReadTheRestOfAFrameAtOnceAndWhatFollowsApart() {
        beginFrame(FIRST_BYTES + 500_000);

        assertThat(pass(0)).isEmpty();
        assertThat(pass(7)).containsExactly(7);
        assertThat(pass(500_000)).containsExactly(499_993, 7);

        assertThat(transport.received()).isEqualTo(stream.nioBuffer(0, stream.readerIndex()));
    }

    @Test
    void shouldLeaveTheLoopToOthersAfterAMebibyte() {
        beginFrame(3 * MIB);

        assertThat(pass(2 * MIB)).containsExactly(MIB);
        assertThat(pass(2 * MIB)).containsExactly(MIB);
    }

    // A connection that is closing discards its input, also in the middle of a frame.
    @Test
    void shouldReadAsUsualOnceTheFrameIsDiscarded() {
        beginFrame(MIB);
        transport.consume(FIRST_BYTES);

        assertThat(pass(200_000)).allMatch(size -> size <= ChannelTransport.READ_BYTES);
        assertThat(transport.received()).isEqualTo(stream.nioBuffer(FIRST_BYTES, 200_000));
    }
}
