package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Credentials that the first release accepted stay the same, because the cluster's nodes belong to them. */
final class DigestFileTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UTF-8      | u:hunter2         | u:hunter2         | false
            UTF-16     | u:hunter2         | u:hunter2         | false
            UTF-16LE   | u:hunter2         | u:hunter2         | false
            UTF-8      | u:"hunter2"       | u:"hunter2"       | true
            UTF-8      | '\ufeffu:hunter2' | '\ufeffu:hunter2' | true
            ISO-8859-1 | u:hunter2\u00e9   | u:hunter2\ufffd   | true
            """)
    void shouldReadOrWarn(Charset charset, String line, String digest, boolean warns, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("digest"), line + "\r\n", charset);

        ZkSettings settings = ZkSettings.of("z:1/t", Duration.ofSeconds(1), Optional.of(file));

        assertThat(settings.digest()).isEqualTo(digest);
        assertThat(settings.digestWarning().stream())
                .hasSize(warns ? 1 : 0)
                .noneMatch(text -> text.contains("hunter2"));
    }
}
