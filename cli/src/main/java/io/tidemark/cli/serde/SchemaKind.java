package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Schema;

/** The schema languages, by the registry's names for them. */
enum SchemaKind {
    AVRO("Avro"),
    PROTOBUF("Protobuf"),
    JSON("JSON Schema");

    private final String title;

    SchemaKind(String title) {
        this.title = title;
    }

    /** Such as {@code Avro shop.Order}. */
    String describe(Schema type) {
        return (title + " " + type.name()).strip();
    }
}
