package io.tidemark.cli.serde;

import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The two parts of a record that can have a schema. */
public enum Part {
    KEY("key"),
    VALUE("value");

    private final String word;
    private final String schemaHeader;

    Part(String word) {
        this.word = word;
        this.schemaHeader = "__" + word + "_schema_id";
    }

    /** As in options, JSON keys and messages. */
    public String word() {
        return word;
    }

    /** Such as {@code --key-format}. */
    public String option(String suffix) {
        return "--" + word + "-" + suffix;
    }

    /** The header in which Confluent's newer serializers can name the schema, in place of a prefix. */
    public String schemaHeader() {
        return schemaHeader;
    }

    public @Nullable ByteBuffer of(LogRecord record) {
        return this == KEY ? record.key() : record.value();
    }
}
