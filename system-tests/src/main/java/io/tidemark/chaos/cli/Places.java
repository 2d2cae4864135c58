package io.tidemark.chaos.cli;

import io.tidemark.chaos.model.RunFolder;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that say what is tested and where the results go. */
final class Places {
    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "The run's folder: new or empty. The brokers' data lies in it.")
    private Path out = Path.of("");

    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "The unpacked distribution to test (default: the one built from this repository).")
    private Path home = Path.of(System.getProperty("tidemark.home", ""));

    RunFolder folder() {
        return new RunFolder(out.toAbsolutePath().normalize());
    }

    Path home() {
        return home.toAbsolutePath().normalize();
    }
}
