package io.tidemark.sim;

import java.nio.file.Path;

/**
 * A bit that turned over on a disk.
 *
 * @param position of its byte in the file
 * @param batchOffset behind the batch in front of the damaged one: where the log will be cut, also if a gap follows
 */
public record FlippedBit(Path file, int position, long batchOffset) {
    @Override
    public String toString() {
        return "byte " + position + " of " + file;
    }
}
