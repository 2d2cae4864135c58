package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** What a leader refuses whatever the topic's settings are. */
final class ProducedBatchLimitsTest {
    private static final ProducedLimits LIMITS = new ProducedLimits(
            Integer.MAX_VALUE, ProducedLimits.ANY_TIMESTAMP, ProducedLimits.Keys.OPTIONAL, DecodeLimits.PRODUCED);

    private static ByteBuffer batch(Codec codec, int records, int valueBytes, int headers) {
        int maxBytes = RecordBatchBuilder.MAX_BATCH_BYTES;
        RecordBatchBuilder builder = new RecordBatchBuilder(codec, maxBytes, maxBytes);
        for (int i = 0; i < records; i++) {
            builder.tryAppend(
                    1, null, ByteBuffer.allocate(valueBytes), Collections.nCopies(headers, new Header("", null)));
        }
        return builder.build(ProducerStamp.NONE);
    }

    private static void assertRefused(ByteBuffer batches, ErrorCode error, long limit) {
        BatchValidation validation = BatchValidator.validateProduced(batches, LIMITS);
        assertThat(validation.error()).isEqualTo(error);
        assertThat(validation.message()).contains(Long.toString(limit));
    }

    @Test
    void shouldRefuseABatchThatSomeClientsCannotReadButStillReadAStoredOne() {
        ByteBuffer batch = batch(Codec.NONE, 1, ProducedLimits.MAX_BATCH_BYTES, 0);

        assertRefused(batch, ErrorCode.MESSAGE_TOO_LARGE, ProducedLimits.MAX_BATCH_BYTES);
        assertThat(BatchValidator.validateReplicated(batch, 0, 0).error()).isNotEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(RecordBatch.at(batch, 0).records()).hasSize(1);
    }

    @Test
    void shouldAdmitNoMoreByCompression() {
        ByteBuffer batch = batch(Codec.ZSTD, 64, 1 << 20, 0);

        assertRefused(batch, ErrorCode.INVALID_RECORD, ProducedLimits.MAX_BATCH_BYTES);
        assertThat(RecordBatch.at(batch, 0).records()).hasSize(64);
    }

    @Test
    void shouldBoundRecordsAndHeaders() {
        int max = DecodeLimits.PRODUCED.maxRecords();

        assertThat(BatchValidator.validateProduced(batch(Codec.NONE, max, 0, 1), LIMITS)
                        .isValid())
                .isTrue();
        assertRefused(batch(Codec.NONE, max + 1, 0, 0), ErrorCode.INVALID_RECORD, max);
        assertRefused(batch(Codec.NONE, max / 100 + 1, 0, 100), ErrorCode.INVALID_RECORD, max);
        assertRefused(batch(Codec.ZSTD, 1, 0, max + 1), ErrorCode.INVALID_RECORD, max);
    }

    @Test
    void shouldRefuseASnappyBlockBeforeAllocatingIt() {
        // A bare block that announces 64 MiB, and is long enough to hold them.
        ByteBuffer header = batch(Codec.NONE, 1, 4 << 20, 0);
        ByteBuffer batch = ByteBuffer.allocate(header.remaining()).put(header).flip();
        batch.putShort(RecordBatch.ATTRIBUTES_AT, (short) Codec.SNAPPY.id());
        batch.putInt(RecordBatch.HEADER_BYTES, 0x80808020);
        RecordBatch.at(batch, 0).updateCrc();

        assertRefused(batch, ErrorCode.INVALID_RECORD, ProducedLimits.MAX_BATCH_BYTES);
    }
}
