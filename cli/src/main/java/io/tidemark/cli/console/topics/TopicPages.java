package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.site.Context;

/** The pages of topics. */
public final class TopicPages {
    private TopicPages() {}

    public static void addTo(Context context) {}
}
