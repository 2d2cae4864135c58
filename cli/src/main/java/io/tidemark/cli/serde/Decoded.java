package io.tidemark.cli.serde;

import com.google.gson.JsonElement;

/** The result of decoding a key or a value. */
public sealed interface Decoded {
    /** @param format for people, such as {@code Avro shop.Order, schema 7} or {@code int64} */
    record Value(JsonElement json, String format) implements Decoded {}

    /**
     * The bytes are shown as they are, with the reason.
     *
     * @param isTransient whether a later attempt may succeed, as when the registry is down
     */
    record Failed(String reason, boolean isTransient) implements Decoded {
        public Failed(String reason) {
            this(reason, false);
        }
    }

    /** There is nothing to decode: the bytes are null, or claim no schema. They are shown as they are. */
    record Raw() implements Decoded {}
}
