package io.tidemark.cli.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.records.EncodingOption;
import io.tidemark.cli.support.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class PayloadsTest {
    @TempDir
    private Path directory;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void shouldTakeEachLineAsItIs() throws IOException {
        // given
        Path file = directory.resolve("payload");
        Files.write(file, new byte[] {'a', (byte) 0xff, '\n', '\n', 'b', 'c', '\n'});

        // when
        ByteBuffer[] lines = Payloads.linesOf(file, new EncodingOption(), warnings::add);

        // then
        assertThat(lines)
                .containsExactly(
                        ByteBuffer.wrap(new byte[] {'a', (byte) 0xff}),
                        ByteBuffer.allocate(0),
                        ByteBuffer.wrap(new byte[] {'b', 'c'}));
        assertThat(warnings).singleElement().asString().contains("line 1 is not UTF-8");
    }

    @Test
    void shouldConvertWhenAsked() throws IOException {
        Path file = Files.writeString(directory.resolve("payload"), "a\r\n", StandardCharsets.UTF_16);
        EncodingOption auto = CommandLine.populateCommand(new EncodingOption(), "--encoding=auto");

        assertThat(Payloads.linesOf(file, auto, warnings::add)).containsExactly(ByteBuffer.wrap(new byte[] {'a'}));
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldNameTheFileThatIsEmptyOrMissing() throws IOException {
        // given
        Path empty = Files.createFile(directory.resolve("empty"));
        Path missing = directory.resolve("missing");

        // then
        assertThatThrownBy(() -> Payloads.linesOf(empty, new EncodingOption(), warnings::add))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(empty.toString());
        assertThatThrownBy(() -> Payloads.linesOf(missing, new EncodingOption(), warnings::add))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(missing.toString());
    }

    @Test
    void shouldMakeDifferentValuesThatAreTheSameInEachRun() {
        // when
        ByteBuffer[] first = Payloads.made(100);

        // then
        assertThat(first).hasSize(1_000).isEqualTo(Payloads.made(100));
        assertThat(Set.of(first)).hasSize(1_000);
        assertThat(first).allSatisfy(value -> assertThat(value.remaining()).isEqualTo(100));
    }
}
