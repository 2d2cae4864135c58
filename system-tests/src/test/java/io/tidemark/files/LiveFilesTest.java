package io.tidemark.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LiveFilesTest {
    @TempDir
    private Path directory;

    @Test
    void shouldGoOnWhenAListedFileVanishes() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        List<Path> temporary =
                List.of(Files.createFile(data.resolve("a.tmp")), Files.createFile(data.resolve("b.tmp")));
        Path log = Files.createFile(directory.resolve("out.log"));

        List<Path> found = LiveFiles.named(directory, name -> {
            if (name.endsWith(".tmp")) {
                temporary.forEach(file -> assertThat(file.toFile().delete()).isTrue());
            }
            return name.endsWith(".log");
        });

        assertThat(found).containsExactly(log);
    }

    @Test
    void shouldFailIfTheDirectoryItselfIsMissing() {
        assertThatThrownBy(() -> LiveFiles.named(directory.resolve("missing"), name -> true))
                .isInstanceOf(NoSuchFileException.class);
    }
}
