package io.tidemark.cli.schema;

/**
 * A schema that is not parsed yet.
 *
 * @param name by which other schemas refer to it: an Avro type's full name, the path of an import, or the target of a {@code $ref}
 */
public record SchemaText(String name, String text) {}
