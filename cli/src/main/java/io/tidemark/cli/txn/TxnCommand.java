package io.tidemark.cli.txn;

import picocli.CommandLine.Command;

/** {@code tidemark txn}. */
@Command(
        name = "txn",
        description = "Inspect and abort transactions.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark txn list --older-than 5m",
            "  tidemark txn describe --partition orders/0",
            "  tidemark txn abort billing-1 --dry-run"
        },
        subcommands = {TxnList.class, TxnDescribe.class, TxnAbort.class})
public final class TxnCommand {}
