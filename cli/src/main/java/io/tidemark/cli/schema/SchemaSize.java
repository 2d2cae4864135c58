package io.tidemark.cli.schema;

import java.util.List;

/** Holds a schema and its references to the {@link Limits}, before a library gets them. Not thread-safe. */
public final class SchemaSize {
    private int declarations;

    public static void check(SchemaText schema, List<SchemaText> references) throws SchemaException {
        long referred =
                references.stream().mapToLong(each -> each.text().length()).sum();
        check(schema.text().length() + referred, references.size());
    }

    public static void check(long bytes, int references) throws SchemaException {
        if (bytes > Limits.MAX_SCHEMA_BYTES) {
            throw new SchemaException("the schema is larger than " + (Limits.MAX_SCHEMA_BYTES >> 20) + " MiB");
        }
        if (references > Limits.MAX_REFERENCES) {
            throw new SchemaException("the schema refers to more than " + Limits.MAX_REFERENCES + " others");
        }
    }

    public static void checkName(int length) throws SchemaException {
        if (length > Limits.MAX_NAME_LENGTH) {
            throw new SchemaException("a name is longer than " + Limits.MAX_NAME_LENGTH + " characters");
        }
    }

    public void addDeclaration() throws SchemaException {
        if (++declarations > Limits.MAX_DECLARATIONS) {
            throw new SchemaException("the schema has more than " + Limits.MAX_DECLARATIONS + " types and fields");
        }
    }
}
