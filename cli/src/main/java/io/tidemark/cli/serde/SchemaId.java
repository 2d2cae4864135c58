package io.tidemark.cli.serde;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** How a record names its schema in the registry: by a number, or else by a GUID. */
record SchemaId(int number, @Nullable UUID guid) {
    static SchemaId of(int number) {
        return new SchemaId(number, null);
    }

    @Override
    public String toString() {
        return "schema " + (guid == null ? Integer.toString(number) : guid.toString());
    }
}
