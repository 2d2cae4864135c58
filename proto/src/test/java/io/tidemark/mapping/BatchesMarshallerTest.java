package io.tidemark.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.sun.management.ThreadMXBean;
import io.grpc.Detachable;
import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.ProduceRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class BatchesMarshallerTest {
    private static final long SEED = Long.getLong("tidemark.seed", 3_204);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final BatchesMarshaller<ProduceRequest> marshaller = new BatchesMarshaller<>(
            ProduceRequest.parser(), ProduceRequest.PARTITIONS_FIELD_NUMBER, PartitionProduce.BATCHES_FIELD_NUMBER);

    @Test
    void shouldAgreeWithTheParserOnWholeAndDamagedMessages() {
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = request(random.nextInt(4), i % 2 == 0 ? 4 : 300).toByteArray();
            for (int damage = random.nextInt(3); damage > 0; damage--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(i % 3 == 0 ? 256 : 48);
            }
            byte[] sent = i % 7 == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
            Frames frames = new Frames(sent, 1 + random.nextInt(200));
            try {
                ProduceRequest expected = ProduceRequest.parseFrom(sent);
                try (Received<ProduceRequest> received = marshaller.parse(frames)) {
                    assertThat(whole(received))
                            .as("case %d of seed %d", i, SEED)
                            .isEqualTo(expected);
                }
            } catch (InvalidProtocolBufferException e) {
                refused++;
                assertThatThrownBy(() -> marshaller.parse(frames), "case %d of seed %d", i, SEED)
                        .isInstanceOf(StatusRuntimeException.class);
            }
        }
        assertThat(refused).isBetween(500, 4_000);
        try (Received<ProduceRequest> received = receive(request(1, 10))) {
            assertThat(received.batches(0).isDirect())
                    .as("refusals release the memory")
                    .isTrue();
        }
    }

    @Test
    void shouldAllocateNothingPerByte() {
        byte[] bytes = request(4, 256 << 10).toByteArray();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        marshaller.parse(new Frames(bytes, 16 << 10)).close();
        long before = threads.getCurrentThreadAllocatedBytes();
        marshaller.parse(new Frames(bytes, 16 << 10)).close();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(bytes.length / 50);
    }

    @Test
    void shouldKeepOneViewForEachPartition() throws IOException {
        ProduceRequest.Builder request = ProduceRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            request.addPartitionsBuilder().setTopic("t").setBatches(ByteString.copyFromUtf8("batch"));
        }
        ByteBuffer message = ByteBuffer.wrap(request.build().toByteArray());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (Received<ProduceRequest> received = receive(request.build())) {
            assertThat(whole(received)).isEqualTo(request.build());
        }

        long before = threads.getCurrentThreadAllocatedBytes();
        BatchesSplitter.split(message, ProduceRequest.PARTITIONS_FIELD_NUMBER, PartitionProduce.BATCHES_FIELD_NUMBER);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1_000 * 150);
    }

    @Test
    void shouldNotReallocateOftenForEmptyPartitions() throws IOException {
        int partitions = 100_000;
        ProduceRequest request = ProduceRequest.newBuilder()
                .addAllPartitions(Collections.nCopies(partitions, PartitionProduce.getDefaultInstance()))
                .build();
        ByteBuffer message = ByteBuffer.wrap(request.toByteArray());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        BatchesSplitter.split(message, ProduceRequest.PARTITIONS_FIELD_NUMBER, PartitionProduce.BATCHES_FIELD_NUMBER);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(partitions * 150L);
    }

    @Test
    void shouldLeaveAMessageIntactWhileItsHandlerReceivesAnother() {
        ProduceRequest outer = request(2, 500);
        ProduceRequest inner = request(2, 500);
        try (Received<ProduceRequest> first = receive(outer)) {
            try (Received<ProduceRequest> second = receive(inner)) {
                assertThat(whole(second)).isEqualTo(inner);
            }
            receive(inner).close();
            assertThat(whole(first)).isEqualTo(outer);
        }
    }

    @Test
    void shouldExposeAReaderThatComesAfterTheRelease() {
        Received<ProduceRequest> received = receive(request(1, 100));
        ByteBuffer kept = received.batches(0).put(0, (byte) 1);
        received.close();
        assertThat(kept.get(0)).isEqualTo((byte) 0xdb);
        assertThatThrownBy(() -> received.batches(0)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shouldUseTheHeapForDecompressedAndVeryLargeMessages() {
        ProduceRequest small = request(2, 100);
        assertThat(whole(marshaller.parse(new ByteArrayInputStream(small.toByteArray()))))
                .isEqualTo(small);
        try (Received<ProduceRequest> large = receive(request(1, ReceiveMemory.MAX_BYTES))) {
            assertThat(large.batches(0).isDirect()).isFalse();
            assertThat(large.batchesBytes()).isEqualTo(ReceiveMemory.MAX_BYTES);
        }
    }

    @Test
    void shouldViewAMessageInOneBufferAndKeepThatUntilItIsClosed() {
        ProduceRequest request = request(3, 500);
        Frames frame = new Frames(request.toByteArray(), Integer.MAX_VALUE);

        try (Received<ProduceRequest> received = marshaller.inPlace().parse(frame)) {
            assertThat(whole(received)).isEqualTo(request);
            assertThat(received.batches(1).array())
                    .isSameAs(frame.getByteBuffer().array());
            assertThat(frame.detached).isOne();
        }

        assertThat(frame.detached).isZero();
    }

    @Test
    void shouldCopyAMessageInSeveralBuffersEvenIfItMayStayInPlace() {
        ProduceRequest request = request(3, 500);
        Frames frames = new Frames(request.toByteArray(), request.getSerializedSize() - 1);

        try (Received<ProduceRequest> received = marshaller.inPlace().parse(frames)) {
            assertThat(whole(received)).isEqualTo(request);
            assertThat(frames.detached).isZero();
        }
    }

    @Test
    void shouldReleaseTheBufferOfAMalformedMessage() {
        Frames frame = new Frames(Arrays.copyOf(request(1, 500).toByteArray(), 100), Integer.MAX_VALUE);

        assertThatThrownBy(() -> marshaller.inPlace().parse(frame)).isInstanceOf(StatusRuntimeException.class);

        assertThat(frame.detached).isZero();
    }

    private Received<ProduceRequest> receive(ProduceRequest request) {
        return marshaller.parse(new Frames(request.toByteArray(), 16 << 10));
    }

    private ProduceRequest request(int partitions, int batchesBytes) {
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setCorrelationId(7);
        for (int i = 0; i < partitions; i++) {
            byte[] batches = new byte[i == 2 ? 0 : batchesBytes];
            random.nextBytes(batches);
            request.addPartitionsBuilder()
                    .setTopic("t".repeat(1 + i * 60))
                    .setBatches(ByteString.copyFrom(batches))
                    .setTopicId("id");
        }
        return request.build();
    }

    private static ProduceRequest whole(Received<ProduceRequest> received) {
        ProduceRequest.Builder whole = received.message().toBuilder();
        for (int i = 0; i < whole.getPartitionsCount(); i++) {
            whole.getPartitionsBuilder(i).setBatches(ByteString.copyFrom(received.batches(i)));
        }
        return whole.build();
    }

    /** A message as the transport presents it. */
    private static final class Frames extends ByteArrayInputStream implements KnownLength, HasByteBuffer, Detachable {
        private final int frameBytes;
        private int detached;

        Frames(byte[] bytes, int frameBytes) {
            super(bytes);
            this.frameBytes = frameBytes;
        }

        @Override
        public InputStream detach() {
            detached++;
            return this;
        }

        @Override
        public void close() {
            detached--;
        }

        @Override
        public boolean byteBufferSupported() {
            return true;
        }

        @Override
        public ByteBuffer getByteBuffer() {
            return ByteBuffer.wrap(buf, pos, Math.min(frameBytes, count - pos));
        }
    }
}
