package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects what a schema refers to, and enforces the limits before more is loaded. */
final class References {
    private final Set<String> names = new HashSet<>();
    private final List<SchemaText> inOrder = new ArrayList<>();
    private long length;

    References(SchemaText root) {
        length = root.text().length();
    }

    static void requireWithinLimit(int references) throws SchemaException {
        if (references > Limits.MAX_REFERENCES) {
            throw new SchemaException("the schema refers to more than " + Limits.MAX_REFERENCES + " others");
        }
    }

    /** True only the first time for each name. */
    boolean isNew(String name) throws SchemaException {
        boolean isNew = names.add(name);
        requireWithinLimit(names.size());
        return isNew;
    }

    /** So many more characters are held. */
    void count(int characters) throws SchemaException {
        length += characters;
        if (length > Limits.MAX_SCHEMA_BYTES) {
            throw new SchemaException(
                    "the schema and its references are larger than " + Limits.MAX_SCHEMA_BYTES + " bytes");
        }
    }

    /** Call it after the reference's own references are added. */
    void add(SchemaText reference) {
        inOrder.add(reference);
    }

    List<SchemaText> inOrder() {
        return inOrder;
    }
}
