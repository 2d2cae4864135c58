package io.tidemark.cli.console.clients;

import io.tidemark.cli.console.site.Context;

/** The page of who uses the cluster. */
public final class ClientPage {
    private ClientPage() {}

    public static void addTo(Context context) {}
}
