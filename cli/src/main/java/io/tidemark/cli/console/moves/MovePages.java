package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.site.Context;

/** The pages of reassignments. */
public final class MovePages {
    private MovePages() {}

    public static void addTo(Context context) {}
}
