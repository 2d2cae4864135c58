package io.tidemark.cli.records;

import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.FieldFilter;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.TextFilter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code --grep} and {@code --where}: all of them must match. */
record RecordFilter(@Nullable TextFilter text, List<FieldFilter> fields) {
    boolean matches(DecodedRecord record) {
        for (FieldFilter field : fields) {
            if (!field.matches(record)) {
                return false;
            }
        }
        return text == null || text.matches(record);
    }

    /** Whether the record could match once the registry responds. */
    boolean mayMatchLater(DecodedRecord record) {
        return Stream.of(Part.values()).anyMatch(record::mayDecodeLater)
                && fields.stream().allMatch(field -> record.mayDecodeLater(field.part()) || field.matches(record));
    }

    /** Whether a field is looked for in a part that has neither a schema nor JSON. */
    boolean cannotRead(DecodedRecord record) {
        return fields.stream().anyMatch(field -> field.cannotRead(record));
    }
}
