package io.tidemark.cli.console.transactions;

import io.tidemark.cli.console.site.Context;

/** The page of open transactions. */
public final class TransactionPage {
    private TransactionPage() {}

    public static void addTo(Context context) {}
}
