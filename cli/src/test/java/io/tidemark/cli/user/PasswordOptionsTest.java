package io.tidemark.cli.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class PasswordOptionsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"pä ss", "pä ss\n", "pä ss\r\n", "\ufeffpä ss", "\ufeffpä ss\r\n", "\npä ss\n\n"})
    void shouldDropTheByteOrderMarkAndTheLineEnding(String content) throws IOException {
        assertPassword(content.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-32"})
    void shouldReadUnicode(String charset) throws IOException {
        assertPassword("pä ss\r\n".getBytes(charset));
    }

    private void assertPassword(byte[] content) throws IOException {
        List<ScramCredential> credentials = hash(content, "--mechanism=scram-sha-256");

        assertThat(credentials).hasSize(1);
        byte[] salt = credentials.get(0).salt();
        byte[] salted = ScramMechanism.SCRAM_SHA_256.saltedPassword("pä ss".toCharArray(), salt, 4096);
        assertThat(credentials.get(0).storedKey())
                .isEqualTo(ScramCredential.ofSaltedPassword(ScramMechanism.SCRAM_SHA_256, 4096, salt, salted)
                        .storedKey());
    }

    @Test
    void shouldRefuseWhatIsNotOneShortLine() {
        for (String content : List.of("", "\n", "a\nb", "a".repeat(1025), "\ufeff" + "a".repeat(1024) + "\r\nb")) {
            assertThatThrownBy(() -> hash(content, "--iterations=4096"))
                    .hasMessageContaining("one line of 1 to 1024 bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a \n", " a", "a\t", "a\u00a0", "a\032", "a\ufeff"})
    void shouldRefuseInvisibleCharacters(String content) {
        assertThatThrownBy(() -> hash(content, "--iterations=4096"))
                .hasMessageContaining("white space, or contain control");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "IBM850"})
    void shouldNotGuessACharset(String charset) {
        assertThatThrownBy(() -> hash("pä ss\r\n".getBytes(charset), "--iterations=4096"))
                .hasMessageContaining("save it as UTF-8")
                .hasMessageNotContaining(" ss");
    }

    @ParameterizedTest
    @CsvSource({
        "--iterations=4095,from 4096 to 16384",
        "--mechanism=PLAIN,--mechanism must be",
        "--password-stdin,cannot be combined"
    })
    void shouldRefuseAWrongOption(String option, String message) {
        assertThatThrownBy(() -> hash("secret", option))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
    }

    private List<ScramCredential> hash(String content, String option) throws IOException {
        return hash(content.getBytes(StandardCharsets.UTF_8), option);
    }

    private List<ScramCredential> hash(byte[] content, String option) throws IOException {
        Path file = Files.write(directory.resolve("password"), content);
        return CommandLine.populateCommand(new PasswordOptions(), "--password-file=" + file, option)
                .credentials(new SystemRandomness());
    }
}
