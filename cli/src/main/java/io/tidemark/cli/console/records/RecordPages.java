package io.tidemark.cli.console.records;

import io.tidemark.cli.console.site.Context;

/** The pages of records. */
public final class RecordPages {
    private RecordPages() {}

    public static void addTo(Context context) {}
}
