package io.tidemark.cli.serde;

import io.tidemark.record.LogRecord;

/** Decodes either the keys or the values of records. Thread-safe. */
public interface Decoder {
    Decoder NONE = record -> new Decoded.Raw();

    /** Takes the whole record, because a header can name the schema. May wait for a registry, for a bounded time. Throws nothing. */
    Decoded decode(LogRecord record);

    /** False if {@link #decode} would now wait for a registry; the lookup has then started. Never waits itself. */
    default boolean isReady(LogRecord record) {
        return true;
    }
}
