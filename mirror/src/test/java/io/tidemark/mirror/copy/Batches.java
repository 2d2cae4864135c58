package io.tidemark.mirror.copy;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.Codec;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Batches as a source has them. */
final class Batches {
    private static final int ATTRIBUTE_CONTROL = 0x20;

    private Batches() {}

    /** Its values are "v" and their offsets. */
    static ByteBuffer batch(long baseOffset, int records, int epoch) {
        return batch(baseOffset, records, epoch, "v");
    }

    static ByteBuffer batch(long baseOffset, int records, int epoch, String prefix) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 16);
        for (int i = 0; i < records; i++) {
            builder.tryAppend(1_000, null, StandardCharsets.UTF_8.encode(prefix + (baseOffset + i)), List.of());
        }
        return placed(builder.build(ProducerStamp.NONE), baseOffset, epoch);
    }

    static ByteBuffer inTransaction(long offset, int epoch, long producerId) {
        ByteBuffer bytes = batch(offset, 1, epoch);
        RecordBatch.at(bytes, 0).stampTransactional(new ProducerStamp(producerId, (short) 0, 0));
        return bytes;
    }

    static ByteBuffer marker(long offset, int epoch, long producerId) {
        TxnMarker commit = new TxnMarker(new ProducerIdAndEpoch(producerId, (short) 0), true, 0, TxnMarker.NO_NUMBER);
        return placed(MarkerBatch.of(commit, 1_000), offset, epoch);
    }

    /** A control batch that is no marker, like those of KRaft. */
    static ByteBuffer control(long offset, int epoch) {
        ByteBuffer bytes = batch(offset, 1, epoch);
        bytes.putShort(RecordBatch.ATTRIBUTES_AT, (short) ATTRIBUTE_CONTROL);
        RecordBatch.at(bytes, 0).stamp(ProducerStamp.NONE);
        return bytes;
    }

    /** A copy. */
    static ByteBuffer join(List<ByteBuffer> batches) {
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> all.put(batch.duplicate()));
        return all.flip();
    }

    /** Each as "first..last@epoch", and a placeholder with a "-" in front. */
    static List<String> describe(ByteBuffer batches) {
        List<String> all = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.of(batches)) {
            all.add((Placeholder.in(batch).isPresent() ? "-" : "") + batch.baseOffset() + ".." + batch.lastOffset()
                    + "@" + batch.partitionLeaderEpoch());
        }
        return all;
    }

    private static ByteBuffer placed(ByteBuffer built, long offset, int epoch) {
        ByteBuffer bytes = join(List.of(built));
        RecordBatch.at(bytes, 0).assign(offset, epoch);
        return bytes;
    }
}
