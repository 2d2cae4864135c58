package io.tidemark.cli.start;

import io.tidemark.cli.Tidemark;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs the commands that people wait for, against a {@link StubBroker} in this process, so that a JVM started with {@code
 * -XX:DumpLoadedClassList} lists the classes that they need. Prints nothing; ends by itself.
 */
public final class ArchiveTraining {
    private static final List<String> COMMANDS = List.of(
            "--help",
            "topic create --help",
            "topic list",
            "topic list -o json",
            "topic list -o name",
            "topic describe " + StubBroker.TOPIC,
            "topic describe " + StubBroker.TOPIC + " -o json",
            "broker list",
            "cluster info",
            "group list",
            "group lag",
            "partition list",
            // The stub refuses these, by when most of their classes are loaded.
            "topic create new --dry-run",
            "cluster health",
            "acl list",
            "error NOT_CONTROLLER",
            "completion bash",
            "dev status --dir /nonexistent",
            "log dump /nonexistent.log",
            "nonsense");

    private ArchiveTraining() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) throws IOException {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        System.setOut(nowhere);
        System.setErr(nowhere);
        Path profiles = Files.createTempFile("tidemark-training", ".yaml");
        try (StubBroker broker = new StubBroker()) {
            for (String command : COMMANDS) {
                run(command, broker, profiles);
            }
        } finally {
            Files.delete(profiles);
        }
    }

    /** With a profile of its own: users' commands read one too, and the archive must not depend on that of whoever builds it. */
    static int run(String command, StubBroker broker, Path profiles) throws IOException {
        Files.writeString(
                profiles, "profiles:\n  stub:\n    bootstrap: '" + broker.address() + "'\n    clusterId: training\n");
        String[] words = ("--profile stub " + command).split(" ", -1);
        return Tidemark.commandLineFor(List.of(words), Map.of("TIDEMARK_CONFIG", profiles.toString()), profiles)
                .execute(words);
    }
}
