package io.tidemark.cli.tier;

import picocli.CommandLine.Command;

/** {@code tidemark tier}. */
@Command(
        name = "tier",
        description = {
            "Set up, inspect and restore from tiered storage.",
            "The brokers talk to the store, so these commands need no credentials for it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark tier init", "  tidemark tier status orders", "  tidemark tier restore orders --dry-run"},
        subcommands = {TierInit.class, TierStatus.class, TierList.class, TierVerify.class, TierRestore.class})
public final class TierCommand {}
