package io.tidemark.cli.start;

import io.tidemark.cli.Tidemark;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Runs the commands that people wait for, against a {@link StubBroker} in this process, so that a JVM started with {@code
 * -XX:DumpLoadedClassList} lists the classes that they need. Prints nothing; ends by itself.
 */
public final class ArchiveTraining {
    private static final List<String> COMMANDS = List.of(
            "--help",
            "help topic create",
            "topic list",
            "topic list -o json",
            "topic list -o name",
            "topic describe " + StubBroker.TOPIC,
            "topic describe " + StubBroker.TOPIC + " -o json",
            "broker list",
            "cluster info",
            "group list",
            "group lag",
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
        try (StubBroker broker = new StubBroker()) {
            for (String command : COMMANDS) {
                Tidemark.execute((command + bootstrap(command, broker)).split(" ", -1));
            }
        }
    }

    private static String bootstrap(String command, StubBroker broker) {
        boolean asks = command.matches("(topic|broker|cluster|group) .*");
        // The archive must not depend on the profile of whoever builds it.
        return asks ? " --profile none -b " + broker.address() : "";
    }
}
