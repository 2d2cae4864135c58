package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import io.tidemark.cli.support.Output;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The result of decoding a key or a value. */
public sealed interface Decoded {
    /** The whole of what is shown and searched. A decoded string, such as a UUID, has no quotation marks. */
    default @Nullable ByteBuffer shown(@Nullable ByteBuffer stored) {
        return stored;
    }

    /** @param format for people, such as {@code Avro shop.Order, schema 7} or {@code int64} */
    record Value(JsonElement json, String format) implements Decoded {
        @Override
        public ByteBuffer shown(@Nullable ByteBuffer stored) {
            String text = json.isJsonPrimitive() ? json.getAsString() : Output.Json.text(json);
            return ByteBuffer.wrap(text.getBytes(UTF_8));
        }
    }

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
