package io.tidemark.cli.debug;

import picocli.CommandLine.Command;

/** {@code tidemark debug}. */
@Command(
        name = "debug",
        description = "Collect diagnostics for a bug report.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark debug bundle", "  tidemark debug bundle --logs /var/log/tidemark"},
        subcommands = BundleCommand.class)
public final class DebugCommand {}
