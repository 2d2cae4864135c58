package io.tidemark.bench.compare;

import io.tidemark.bench.report.Figures;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and the directory of a command that starts clusters. After a failure their data and logs stay. */
public final class Sites {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--dir",
            required = true,
            showDefaultValue = Visibility.NEVER,
            description = "directory for data and results; the results are kept")
    private Path parent = Path.of(".");

    @Option(names = "--distribution", hidden = true, required = true)
    private Path distribution = Path.of(".");

    @Option(names = "--kafka-jars", hidden = true, required = true)
    private Path kafkaJars = Path.of(".");

    private final Clock clock = new SystemClock();
    private Path directory = Path.of(".");

    /** Creates the directory of this run. */
    public void begin() throws IOException {
        directory = Files.createTempDirectory(Files.createDirectories(parent).toRealPath(), command.name() + "-");
    }

    public Path directory() {
        return directory;
    }

    public Path distribution() {
        return distribution.toAbsolutePath();
    }

    public Path kafkaJars() {
        return kafkaJars;
    }

    /** Starts a cluster of that system, with these settings for its brokers. */
    public Site start(String system, List<String> settings) throws IOException, InterruptedException {
        Brokers.Setup setup = new Brokers.Setup(distribution.toAbsolutePath(), kafkaJars, "1g", settings);
        Path data = Files.createTempDirectory(directory, system + "-");
        return new Site(system, new Brokers(system, setup, data, clock), clock);
    }

    /** Prints and saves what has been measured. */
    public void report(Figures figures) throws IOException {
        Files.writeString(directory.resolve("tables.md"), figures.table().markdown());
        System.out.print(figures.table().text());
        System.err.println(command.name() + ": results in " + directory);
    }
}
