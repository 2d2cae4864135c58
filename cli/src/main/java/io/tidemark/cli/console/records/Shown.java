package io.tidemark.cli.console.records;

import io.tidemark.cli.serde.Decoded;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a key or a value: the start of its decoded form, or else of its bytes.
 *
 * @param preview null if the bytes are
 * @param storedBytes its size before decoding
 * @param format with the schema's name; empty unless it was decoded
 * @param problem why it could not be decoded; empty if it could, or did not need to be
 */
record Shown(@Nullable Preview preview, int storedBytes, String format, String problem) {
    private static final int MAX_FORMAT_LENGTH = 300;

    static Shown of(@Nullable ByteBuffer stored, Decoded decoded, int maxBytes) {
        return new Shown(
                Preview.of(decoded.shown(stored), maxBytes),
                stored == null ? 0 : stored.remaining(),
                decoded instanceof Decoded.Value value ? Preview.shortened(value.format(), MAX_FORMAT_LENGTH) : "",
                decoded instanceof Decoded.Failed failed ? failed.reason() : "");
    }
}
