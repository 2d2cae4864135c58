package io.tidemark.cli.console.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.Tidemark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

final class InvocationTest {
    @TempDir
    private Path directory;

    static Stream<String> texts() {
        return Stream.of(
                "orders",
                "",
                "two words",
                "-x",
                "--",
                "-",
                "--yes=true",
                "@",
                "@@",
                "@pom.xml",
                "it's \"so\"",
                "$(echo x) `echo y` $HOME",
                "${sys:user.home}",
                "*",
                "~",
                "{a,b}",
                "#x",
                "a;b|c&d",
                "!!",
                "back\\slash",
                "a=b,c",
                "grüße 😀",
                "line\nfeed",
                "\tab\\n äb !! $(echo x)",
                "a" + (char) 0x202e + "'b");
    }

    @ParameterizedTest
    @MethodSource("texts")
    void shouldGiveAnArgumentToTheCommandAsItWasTyped(String text) {
        CommandSpec seek = parse(Invocation.of("group", "seek").argument(text).flag("--dry-run"));

        assertThat(seek.positionalParameters().get(0).<String>getValue()).isEqualTo(text);
        assertThat(seek.findOption("--dry-run").<Boolean>getValue()).isTrue();
        assertThat(seek.findOption("--yes").<Boolean>getValue()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "-1", "@pom.xml", "a=b", "'quoted'", "${sys:user.home}"})
    void shouldGiveAValueToItsOptionAsItWasTyped(String text) {
        CommandSpec seek = parse(Invocation.of("group", "seek")
                .argument("g")
                .option("--confirm-name", text)
                .flag("--dry-run"));

        assertThat(seek.findOption("--confirm-name").<String>getValue()).isEqualTo(text);
        assertThat(seek.findOption("--dry-run").<Boolean>getValue()).isTrue();
    }

    @Test
    void shouldRefuseAValueThatIsAnOptionRatherThanObeyIt() {
        assertThatThrownBy(
                        () -> parse(Invocation.of("group", "seek").argument("g").option("--to", "--yes")))
                .hasMessageContaining("Expected parameter for option '--to'");
    }

    @Test
    void shouldTakeAConfirmedNameThatIsAnOptionAsText() {
        CommandSpec seek = parse(Invocation.of("group", "seek").argument("g").option("--confirm-name", "--yes"));

        assertThat(seek.findOption("--confirm-name").<String>getValue()).isEqualTo("--yes");
        assertThat(seek.findOption("--yes").<Boolean>getValue()).isFalse();
    }

    private static CommandSpec parse(Invocation invocation) {
        return Tidemark.commandLine("group")
                .parseArgs(invocation.option("--to", "earliest").words().toArray(String[]::new))
                .subcommand()
                .subcommand()
                .commandSpec();
    }

    @ParameterizedTest
    @MethodSource("texts")
    void shouldShowALineFromWhichBashMakesTheSameWords(String text) throws IOException, InterruptedException {
        Invocation invocation = Invocation.of("group", "seek").argument(text).option("--topic", text);
        Path script = Files.writeString(
                directory.resolve("line.sh"), "tidemark() { printf '%s\\0' \"$@\"; }\n" + invocation.line() + "\n");

        Process bash = new ProcessBuilder("bash", script.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(String.join("\0", invocation.words()) + "\0");
        assertThat(bash.waitFor()).isZero();
        assertThat(invocation.line()).as("what a page would write out").doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
    }

    @Test
    void shouldKeepAValueOfSeveralLinesReadable() {
        assertThat(Invocation.of("produce")
                        .option("--value", "{\n \"id\": 7\n}")
                        .line())
                .isEqualTo("tidemark produce $'--value={\\n \"id\": 7\\n}'");
    }

    @Test
    void shouldQuoteNothingInAPlainLineAndLeaveOutBlankFields() {
        Invocation create = Invocation.of("topic", "create")
                .argument("orders")
                .optionIfGiven("--partitions", " 3 ")
                .optionIfGiven("--replication-factor", " ");

        assertThat(create.line()).isEqualTo("tidemark topic create orders --partitions=3");
    }
}
