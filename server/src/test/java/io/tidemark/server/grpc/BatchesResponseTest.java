package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.grpc.Drainable;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BatchesResponseTest {
    private static final FetchResponse HEAD =
            FetchResponse.newBuilder().setCorrelationId(7).build();
    private static final FetchPartitionResult FIELDS =
            FetchPartitionResult.newBuilder().setTopic("t").setHighWatermark(9).build();

    private static BatchesResponse twice(ByteBuffer batches) {
        var part = new BatchesResponse.Part<>(FIELDS, batches);
        return new BatchesResponse(
                HEAD,
                FetchResponse.RESULTS_FIELD_NUMBER,
                FetchPartitionResult.BATCHES_FIELD_NUMBER,
                List.of(part, part));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "127, false", "128, true", "20000, false", "20000, true"})
    void shouldHaveTheBytesOfTheGeneratedMessage(int sizeBytes, boolean direct) throws IOException {
        ByteBuffer memory = direct ? ByteBuffer.allocateDirect(sizeBytes + 9) : ByteBuffer.allocate(sizeBytes + 9);
        while (memory.hasRemaining()) {
            memory.put((byte) (memory.position() % 251));
        }
        ByteBuffer batches = memory.slice(2, sizeBytes + 3).position(3);
        var result = FIELDS.toBuilder().setBatches(ByteString.copyFrom(batches.duplicate()));
        byte[] expected =
                HEAD.toBuilder().addResults(result).addResults(result).build().toByteArray();
        InputStream stream = twice(batches).stream();
        ByteArrayOutputStream drained = new ByteArrayOutputStream();

        assertThat(stream.available()).isEqualTo(expected.length);
        assertThat(((Drainable) stream).drainTo(drained)).isEqualTo(expected.length);

        assertThat(drained.toByteArray()).isEqualTo(expected);
        assertThat(stream.read()).isEqualTo(-1);
        assertThat(twice(batches).stream().readAllBytes()).isEqualTo(expected);
    }

    @Test
    void shouldDrainDirectBuffersWithoutGarbage() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer batches = ByteBuffer.allocateDirect(1 << 20);
        ((Drainable) twice(batches).stream()).drainTo(OutputStream.nullOutputStream());

        long before = threads.getCurrentThreadAllocatedBytes();
        ((Drainable) twice(batches).stream()).drainTo(OutputStream.nullOutputStream());

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2 << 10);
    }
}
