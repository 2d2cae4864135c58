package io.tidemark.tiering.inspect;

import io.tidemark.record.BatchValidation;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.Trailer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Compares a part's bytes with its trailer and with the manifest. Pure. */
record BlockCheck(Manifest head, Extent part, List<Trailer.Block> blocks) {
    /** What is wrong with a block, if anything is. */
    Optional<String> problem(int index, ByteBuffer bytes) {
        Trailer.Block block = blocks.get(index);
        return (block.matches(bytes) ? problemOfBatches(index, bytes) : Optional.of("its checksum is wrong"))
                .map(what -> "the block at byte " + block.position() + " (offsets " + baseOffset(index) + " to "
                        + (block.endOffset() - 1) + "): " + what);
    }

    private long baseOffset(int index) {
        return index == 0 ? part.baseOffset() : blocks.get(index - 1).endOffset();
    }

    /** Offsets may have gaps, from a time when the topic was compacted. */
    private Optional<String> problemOfBatches(int index, ByteBuffer bytes) {
        // A part's first batch may begin below its base offset.
        BatchValidation validation =
                BatchValidator.validateReplicated(bytes, index == 0 ? 0 : baseOffset(index), Integer.MAX_VALUE);
        if (!validation.isValid()) {
            return Optional.of(validation.message());
        }
        long end = baseOffset(index);
        for (RecordBatch batch : RecordBatches.of(bytes)) {
            if (batch.nextOffset() <= end) {
                return Optional.of("the batch at offset " + batch.baseOffset() + " lies before the block");
            }
            end = batch.nextOffset();
            if (end > head.startOffset() && batch.partitionLeaderEpoch() != head.epochAt(batch.lastOffset())) {
                return Optional.of("the batch at offset " + batch.baseOffset() + " has leader epoch "
                        + batch.partitionLeaderEpoch() + ", but the manifest says " + head.epochAt(batch.lastOffset()));
            }
        }
        return end == blocks.get(index).endOffset()
                ? Optional.empty()
                : Optional.of("its last batch ends at offset " + (end - 1));
    }
}
