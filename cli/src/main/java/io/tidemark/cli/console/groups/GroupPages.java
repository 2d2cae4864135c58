package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.site.Context;

/** The pages of consumer groups. */
public final class GroupPages {
    private GroupPages() {}

    public static void addTo(Context context) {}
}
