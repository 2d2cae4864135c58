package io.tidemark.traceability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Main sources and the manual cite neither documents that are not in the repository nor the requirement ids of tests. */
final class CitationsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MARK =
            Pattern.compile("\\b(?:DESIGN|KNOWN_BUGS|OPERATIONS|REQUIREMENTS|S\\d{1,2})\\b");

    @Test
    void shouldFindNoMarkInMainSourcesOrPages() throws IOException {
        List<Path> files = new ArrayList<>(filesBelow(ROOT.resolve("docs")));
        try (Stream<Path> modules = Files.list(ROOT)) {
            for (Path module : modules.toList()) {
                files.addAll(filesBelow(module.resolve("src/main")));
            }
        }
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            // Latin-1 decodes any file, and the marks are ASCII.
            marksIn(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .forEach(mark -> found.add(ROOT.relativize(file) + ": " + mark));
        }

        assertThat(files)
                .contains(
                        ROOT.resolve("docs/rules.md"),
                        ROOT.resolve("proto/src/main/java/io/tidemark/model/SafetyRule.java"));
        assertThat(found).isEmpty();
    }

    @Test
    void shouldRecogniseMarksOnlyAsWholeWords() {
        assertThat(marksIn("S5, DESIGN 3 (KNOWN_BUGS 44); OPERATIONS.md and REQUIREMENTS section 2"))
                .containsExactly("S5", "DESIGN", "KNOWN_BUGS", "OPERATIONS", "REQUIREMENTS");
        assertThat(marksIn("I12, KAFKA-7415, MAX_OPERATIONS, PKCS12, operations.md"))
                .isEmpty();
    }

    private static List<String> marksIn(String text) {
        return MARK.matcher(text).results().map(mark -> mark.group()).toList();
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
