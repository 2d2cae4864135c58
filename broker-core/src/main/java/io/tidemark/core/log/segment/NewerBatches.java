package io.tidemark.core.log.segment;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Recognises batches of a newer format by what all formats share: offset, length and magic. No CRC covers the magic, so a single such
 * batch may as well be a flipped bit. Two in a row are not.
 */
public final class NewerBatches {
    private static final int FRAME_BYTES = RecordBatch.MAGIC_AT + 1;

    private NewerBatches() {}

    private record Frame(long baseOffset, byte magic, long end) {}

    /** Whether a whole batch with a newer magic starts at the position, with a base offset of at least {@code minOffset}. */
    public static boolean startsAt(FileHandle file, int position, long minOffset) throws IOException {
        return frameAt(file, position, minOffset) != null;
    }

    /** @throws KafkaStorageException if two such batches of the same format start at the position */
    public static void requireNoRunAt(FileHandle file, int position, long minOffset, Path name) throws IOException {
        Frame first = frameAt(file, position, minOffset);
        Frame second = first == null ? null : frameAt(file, first.end(), first.baseOffset() + 1);
        if (first != null && second != null && first.magic() == second.magic()) {
            throw new KafkaStorageException(name + " holds batches of format " + first.magic() + " from offset "
                    + first.baseOffset() + " on, and this version reads only format " + RecordBatch.MAGIC
                    + "; run the version that wrote them, or move the partition's directory away");
        }
    }

    private static @Nullable Frame frameAt(FileHandle file, long position, long minOffset) throws IOException {
        long sizeBytes = file.size();
        if (sizeBytes - position < FRAME_BYTES) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(FRAME_BYTES);
        file.read(bytes, position);
        long end = position + RecordBatch.ENTRY_OVERHEAD_BYTES + bytes.getInt(RecordBatch.LENGTH_AT);
        Frame frame = new Frame(bytes.getLong(0), bytes.get(RecordBatch.MAGIC_AT), end);
        boolean isWhole = end >= position + FRAME_BYTES && end <= sizeBytes;
        return isWhole && frame.magic() > RecordBatch.MAGIC && frame.baseOffset() >= minOffset ? frame : null;
    }
}
