package io.tidemark.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.runtime.internal.SharedBuffers;
import io.tidemark.server.grpc.MessageLimits;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameAssemblerTest {
    private static final long SEED = Long.getLong("tidemark.seed", 7_540);
    private static final int HEADER_BYTES = 9;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final SharedBuffers memory = new SharedBuffers(0, 1, MessageLimits.PEER_FRAME_BYTES);
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final FrameAssembler assembler = new FrameAssembler(memory);
    private final EmbeddedChannel channel = new EmbeddedChannel(assembler);

    @BeforeEach
    void countMemory() {
        channel.config().setAllocator(allocator);
    }

    @AfterEach
    void checkThatNothingIsHeld() {
        channel.finishAndReleaseAll();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(memory.acquire(1)).isNotNull();
    }

    /** The pool has one buffer, and all frames are held to the end, so most large ones get the allocator's memory. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPassTheSameBytesWithEachPayloadInOneBuffer(boolean readsInPlace) {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        TreeMap<Integer, Integer> payloads = new TreeMap<>();
        for (int i = 0; i < 200; i++) {
            int length = random.nextInt(i % 4 == 0 ? 100_000 : 12);
            payloads.put(sent.size() + HEADER_BYTES, length);
            sent.writeBytes(frame(length));
        }

        ByteBuffer socket = ByteBuffer.wrap(sent.toByteArray());
        while (socket.hasRemaining()) {
            ByteBuf buffer = readsInPlace ? nextReadBuffer() : allocator.directBuffer(50_000);
            read(socket, buffer, 1 + random.nextInt(random.nextBoolean() ? 10 : 50_000));
        }

        ByteArrayOutputStream passed = new ByteArrayOutputStream();
        TreeSet<Integer> ends = new TreeSet<>();
        for (Object buffer : channel.inboundMessages()) {
            passed.writeBytes(ByteBufUtil.getBytes((ByteBuf) buffer));
            ends.add(passed.size());
        }
        assertThat(Arrays.mismatch(passed.toByteArray(), sent.toByteArray()))
                .as("seed %d", SEED)
                .isEqualTo(-1);
        payloads.forEach((start, length) -> assertThat(ends.subSet(start, false, start + length, false))
                .as("seed %d", SEED)
                .isEmpty());
    }

    @Test
    void shouldPassOnTheBufferThatTheSocketHasReadInto() {
        ByteBuffer socket = ByteBuffer.wrap(frame(1_000_000));
        read(socket, nextReadBuffer(), Integer.MAX_VALUE);
        ByteBuf rest = nextReadBuffer();

        read(socket, rest, Integer.MAX_VALUE);

        assertThat(socket.remaining()).isZero();
        assertThat(channel.inboundMessages()).hasSize(2).last().isSameAs(rest);
        assertThat(memory.acquire(1)).as("in use").isNull();
    }

    @Test
    void shouldReleaseAnIncompletePayloadWithTheConnection() {
        read(ByteBuffer.wrap(frame(100_000)), nextReadBuffer(), 100);
        assertThat(memory.acquire(1)).as("in use").isNull();

        channel.close().syncUninterruptibly();

        memory.acquire(1).release();
    }

    @Test
    void shouldAllocateNothingForAFrameAboveTheLimit() {
        read(ByteBuffer.wrap(frame(MessageLimits.PEER_FRAME_BYTES + 1)), nextReadBuffer(), 100);

        assertThat(((ByteBuf) channel.inboundMessages().peek()).readableBytes()).isEqualTo(100);
        assertThat(allocator.metric().usedDirectMemory()).isEqualTo(FrameAssembler.FIRST_READ_BYTES);
    }

    private ByteBuf nextReadBuffer() {
        return assembler.socketReads().newHandle().allocate(allocator);
    }

    private void read(ByteBuffer socket, ByteBuf buffer, int maxBytes) {
        int length = Math.min(maxBytes, Math.min(socket.remaining(), buffer.writableBytes()));
        buffer.writeBytes(socket.array(), socket.position(), length);
        socket.position(socket.position() + length);
        channel.writeInbound(buffer);
    }

    private byte[] frame(int length) {
        byte[] frame = new byte[HEADER_BYTES + length];
        random.nextBytes(frame);
        Unpooled.wrappedBuffer(frame).setMedium(0, length);
        return frame;
    }
}
