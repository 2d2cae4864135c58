package io.tidemark.core.log.offline;

import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.model.AbortedTxn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of an {@code .aborts} file.
 *
 * @param entries those in front of any damage
 */
public record AbortIndexFile(List<Entry> entries, boolean damaged) {
    /** See {@link AbortIndex.Entry}. */
    public record Entry(AbortedTxn txn, long stableOffset) {}

    static AbortIndexFile read(Files io, Path file, long base) throws IOException {
        List<Entry> entries = new ArrayList<>();
        AbortIndex.Content content =
                AbortIndex.read(io, file, base, each -> entries.add(new Entry(each.txn(), each.stableOffset())));
        return new AbortIndexFile(entries, content.damaged());
    }
}
