package io.tidemark.core.log.segment;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Copies the start of a segment's file, for a truncation that must leave the file itself unchanged. */
final class PrefixCopy {
    private static final int PIECE_BYTES = 1 << 20;

    /** One fsync of a whole segment would hold up the disk's other writes. */
    private static final int FORCE_BYTES = 16 * PIECE_BYTES;

    private PrefixCopy() {}

    /** Returns a durable temporary file with the first {@code sizeBytes}, or with all bytes of a shorter file. */
    static Path of(Files io, Path file, int sizeBytes) throws IOException {
        Path copy = file.resolveSibling(file.getFileName() + SegmentFiles.TEMPORARY_SUFFIX);
        io.deleteIfThere(copy);
        try (FileHandle source = io.openForRead(file);
                FileHandle target = io.openForAppend(copy)) {
            ByteBuffer piece = ByteBuffer.allocate(Math.min(PIECE_BYTES, sizeBytes));
            for (long at = 0; at < sizeBytes; at += PIECE_BYTES) {
                source.read(piece.clear().limit((int) Math.min(PIECE_BYTES, sizeBytes - at)), at);
                target.append(piece.flip());
                if (at > 0 && at % FORCE_BYTES == 0) {
                    target.force();
                }
            }
            target.force();
        }
        return copy;
    }
}
