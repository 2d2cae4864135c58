package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A command line that has only the called command behaves like one that has all. */
final class CalledCommandTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("TIDEMARK_PROFILE", "none");
    private static final Path NO_PROFILES = Path.of("/nonexistent");
    private static final CommandLine WHOLE = Tidemark.commandLine(ENVIRONMENT, NO_PROFILES);

    @ParameterizedTest
    @CsvSource({
        "topic list -o json, 3",
        "--profile dev --read-only topic list, 3",
        "--profile=a broker strays list, 4",
        "produce list, 2"
    })
    void shouldBuildOnlyTheCalledCommandAndItsGroups(String arguments, int count) {
        assertThat(all(called(arguments))).hasSize(count);
    }

    @Test
    void shouldGiveEachCommandTheSameHelp() {
        all(WHOLE).skip(1).forEach(command -> {
            String name = command.getCommandSpec().qualifiedName().substring("tidemark ".length());
            CommandLine found = called(name);
            for (String word : name.split(" ", -1)) {
                found = found.getSubcommands().get(word);
            }
            assertThat(found.getUsageMessage()).isEqualTo(command.getUsageMessage());
        });
    }

    @Test
    void shouldHaveNoGroupThatRequiresAnArgument() {
        assertThat(all(WHOLE).filter(command -> !command.getSubcommands().isEmpty()))
                .allSatisfy(group ->
                        assertThat(group.getCommandSpec().requiredArgs()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help topic list",
                "--profile",
                "--nonsense topic list",
                "topc list",
                "topic",
                "topic lst",
                "topic --help list",
                "topic list create",
                "topic list -V",
                "topic list --intern",
                "broker strays",
                "--read-only topic delete orders",
                "topic --read-only delete orders",
                "topic delete orders --read-only",
                "error NOT_CONTROLLER -o JSON"
            })
    void shouldPrintTheSame(String arguments) {
        assertThat(run(called(arguments), arguments))
                .isEqualTo(run(Tidemark.commandLine(ENVIRONMENT, NO_PROFILES), arguments));
    }

    private static CommandLine called(String arguments) {
        return Tidemark.commandLineFor(List.of(arguments.split(" ", -1)), ENVIRONMENT, NO_PROFILES);
    }

    private static Stream<CommandLine> all(CommandLine line) {
        return Stream.concat(
                Stream.of(line), line.getSubcommands().values().stream().flatMap(CalledCommandTest::all));
    }

    private static String run(CommandLine line, String arguments) {
        StringWriter text = new StringWriter();
        int code =
                line.setOut(new PrintWriter(text)).setErr(new PrintWriter(text)).execute(arguments.split(" ", -1));
        return code + ": " + text;
    }
}
