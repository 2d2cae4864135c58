package io.tidemark.cli.support;

import picocli.CommandLine;

/** What the root command offers to a command that runs others. */
public interface CommandLines {
    /** A new command line from the root, on which the command with this first word can be run. */
    CommandLine create(String firstWord);
}
