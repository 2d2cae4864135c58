package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts are tried in the shells themselves. */
final class CompletionTest {
    /** Each completes the line in TYPED with the script in SCRIPT. Outside its line editor, zsh needs stand-ins for two functions. */
    private static final Map<String, List<String>> SHELLS = Map.of(
            "bash",
            List.of(
                    "bash",
                    "-c",
                    ". $SCRIPT; compopt() { echo FILES; }; COMP_LINE=$TYPED COMP_POINT=${#TYPED}; _tidemark; printf '%s\\n' \"${COMPREPLY[@]}\""),
            "zsh",
            List.of(
                    "zsh",
                    "-fc",
                    "compdef() {}; _describe() { print -rl -- ${${(P)2}%%:*} }; . $SCRIPT; words=(\"${(@s: :)TYPED}\"); CURRENT=$#words PREFIX=$words[-1]; _tidemark"),
            "fish",
            List.of("fish", "--no-config", "-c", "source $SCRIPT; complete -C $TYPED | cut -f1"));

    @TempDir
    private static Path scripts;

    @TempDir
    private Path directory;

    @BeforeAll
    static void writeScripts() throws IOException {
        for (String shell : SHELLS.keySet()) {
            StringWriter out = new StringWriter();
            assertThat(Tidemark.commandLine("completion")
                            .setOut(new PrintWriter(out))
                            .execute("completion", shell))
                    .isZero();
            Files.writeString(scripts.resolve(shell), out.toString());
        }
    }

    @BeforeEach
    void writePrograms() throws IOException {
        program("tidemark", "printf 'orders\\npayments\\n'; echo \"$*\" >>" + directory.resolve("calls"));
        // However long a busy machine takes for the response.
        program("timeout", "shift; exec \"$@\"");
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> complete(String shell, String typed) throws IOException {
        String path = System.getenv("PATH");
        assumeTrue(
                System.getenv("CI") != null
                        || Stream.of(path.split(":", -1)).anyMatch(each -> Files.isExecutable(Path.of(each, shell))),
                "skipped: " + shell + " is not installed");
        ProcessBuilder builder = new ProcessBuilder(SHELLS.get(shell)).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        directory.toString(),
                        "PATH",
                        directory + ":" + path,
                        "SCRIPT",
                        scripts.resolve(shell).toString(),
                        "TYPED",
                        "tidemark " + typed));
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "to, topic",
        "--profile topic dev st, start|status|stop",
        "topic create --part, --partitions",
        "topic list -o js, json|jsonl",
        "topic list --output=y, yaml",
        "partition elect u, unclean",
        "partition elect unclean o, orders",
        "'reassign apply -f ', FILES",
        "'produce orders < ', FILES",
        "txn list --state prep, prepare-commit|prepare-abort",
        "consume t --isolation read-c, read-committed",
        "completion z, zsh"
    })
    void shouldCompleteCommandsOptionsAndValues(String typed, String expected) throws IOException {
        assertThat(complete("bash", typed)).containsExactlyInAnyOrder(expected.split("\\|", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "topic delete --yes, topic list -o name",
        "group lag one, group list -o name",
        "consume t --group, group list -o name",
        "group seek g --topic, topic list -o name",
        "txn abort, txn list -o name",
        "mirror status, mirror status -o name",
        "broker drain, broker list -o name",
        "topic list --profile, profile list -o name",
        "--profile=prod consume -b h:1, topic list -o name --profile prod -b h:1"
    })
    void shouldAskTheSelectedClusterForNames(String typed, String call) throws IOException {
        assertThat(complete("bash", typed + " pay")).containsExactly("payments");
        assertThat(directory.resolve("calls")).hasContent(call);
    }

    @Test
    void shouldAskEachClusterOnceWithinThirtySeconds() throws IOException {
        complete("bash", "topic describe or");
        complete("bash", "topic delete pay");
        assertThat(Files.readAllLines(directory.resolve("calls"))).hasSize(1);

        Files.writeString(
                Files.createDirectories(directory.resolve(".config/tidemark")).resolve("current-profile"), "prod");
        complete("bash", "topic delete pay");
        assertThat(Files.readAllLines(directory.resolve("calls"))).hasSize(2);
    }

    // Fails if: a shell expands a name, as compgen -W does, or reads the quoted script differently from the others
    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void shouldCompleteInEachShellAndRunNothingThatABrokerSends(String shell) throws IOException {
        Path trace = directory.resolve("trace");
        program(
                "tidemark",
                "cat <<'END'\norders\norders$(touch " + trace + ")\n`touch " + trace + "`\n(touch " + trace
                        + ")\n*\nEND");

        assertThat(complete(shell, "topic cr")).containsExactly("create");
        assertThat(complete(shell, "topic create --replication")).containsExactly("--replication-factor");
        assertThat(complete(shell, "consume ")).containsExactly("orders");
        assertThat(trace).doesNotExist();
    }

    @Test
    void shouldOfferNothingWhenNobodyResponds() throws IOException {
        Files.delete(directory.resolve("timeout"));
        program("tidemark", "echo orders; exec sleep 600");

        assertThat(complete("bash", "topic describe or")).isEmpty();
    }
}
