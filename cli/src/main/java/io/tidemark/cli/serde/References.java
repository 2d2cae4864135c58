package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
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

    /** True only the first time for each name. */
    boolean isNew(String name) throws SchemaException {
        boolean isNew = names.add(name);
        SchemaSize.check(length, names.size());
        return isNew;
    }

    /** So many more characters are held. */
    void count(int characters) throws SchemaException {
        length += characters;
        SchemaSize.check(length, names.size());
    }

    /** Call it after the reference's own references are added. */
    void add(SchemaText reference) {
        inOrder.add(reference);
    }

    List<SchemaText> inOrder() {
        return inOrder;
    }
}
