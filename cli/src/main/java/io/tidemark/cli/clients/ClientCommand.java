package io.tidemark.cli.clients;

import picocli.CommandLine.Command;

/** {@code tidemark client}. */
@Command(
        name = "client",
        description = "Show who uses the brokers, and who is throttled.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark client top", "  tidemark client top --throttled --watch"},
        subcommands = ClientTop.class)
public final class ClientCommand {
    private ClientCommand() {}
}
