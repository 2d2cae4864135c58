package io.tidemark.cli.records;

import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.FieldFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code --grep} and {@code --where}: all of them must match. */
record RecordFilter(@Nullable String text, List<FieldFilter> fields) {
    boolean matches(DecodedRecord record) {
        for (FieldFilter field : fields) {
            if (!field.matches(record)) {
                return false;
            }
        }
        return text == null || record.contains(text);
    }

    /** Whether a field is looked for in a part that has neither a schema nor JSON. */
    boolean cannotRead(DecodedRecord record) {
        return fields.stream().anyMatch(field -> field.cannotRead(record));
    }
}
