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

/**
 * Main sources and the manual cite neither documents that are not in the repository nor the requirement ids of tests.
 * No source or page cites an issue by its number alone, since a reader cannot look it up.
 */
final class CitationsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MARK =
            Pattern.compile("\\b(?:DESIGN|KNOWN_BUGS|OPERATIONS|REQUIREMENTS|S(?!3\\b)\\d{1,2}|[Ss]cenario \\d+)\\b");
    /** An issue of another project, named with its owner, is a valid citation. */
    private static final Pattern ISSUE_MARK = Pattern.compile("(?i)(?<!'s )\\b(?:issue|must show) #?\\d+");

    @Test
    void shouldFindNoMarkInMainSourcesOrPages() throws IOException {
        List<Path> files = pagesAndFilesOfModules("src/main");

        assertThat(files)
                .contains(
                        ROOT.resolve("docs/rules.md"),
                        ROOT.resolve("proto/src/main/java/io/tidemark/model/SafetyRule.java"));
        assertThat(marksIn(files, MARK)).isEmpty();
    }

    @Test
    void shouldFindNoIssueNumberInSourcesOrPages() throws IOException {
        List<Path> files = pagesAndFilesOfModules("src");

        assertThat(files).contains(ROOT.resolve("client/src/test/java/io/tidemark/client/admin/AdminTest.java"));
        assertThat(marksIn(files, ISSUE_MARK)).isEmpty();
    }

    @Test
    void shouldRecogniseIssueNumbersWithoutAnOwner() {
        // Formatted, so that the scan finds no mark in this file.
        assertThat(marksIn("// Issue %d (must show %d); given: issue #%d".formatted(5, 3, 4), ISSUE_MARK))
                .hasSize(3);
        assertThat(marksIn("Redpanda's issue 4900, scenario 9, a hole must show as damage, reissue 2", ISSUE_MARK))
                .isEmpty();
    }

    @Test
    void shouldRecogniseMarksOnlyAsWholeWords() {
        assertThat(marksIn("S5, DESIGN 3 (KNOWN_BUGS 44); OPERATIONS.md and REQUIREMENTS section 2", MARK))
                .containsExactly("S5", "DESIGN", "KNOWN_BUGS", "OPERATIONS", "REQUIREMENTS");
        assertThat(marksIn("I12, KAFKA-7415, MAX_OPERATIONS, PKCS12, Amazon S3, operations.md", MARK))
                .isEmpty();
    }

    private static List<String> marksIn(List<Path> files, Pattern pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            // Compressed bytes are no text, and spell short marks by chance.
            if (file.toString().endsWith(".png")) {
                continue;
            }
            // Latin-1 decodes any file, and the marks are ASCII.
            marksIn(Files.readString(file, StandardCharsets.ISO_8859_1), pattern)
                    .forEach(mark -> found.add(ROOT.relativize(file) + ": " + mark));
        }
        return found;
    }

    private static List<String> marksIn(String text, Pattern pattern) {
        return pattern.matcher(text).results().map(mark -> mark.group()).toList();
    }

    private static List<Path> pagesAndFilesOfModules(String directory) throws IOException {
        List<Path> files = new ArrayList<>(filesBelow(ROOT.resolve("docs")));
        try (Stream<Path> modules = Files.list(ROOT)) {
            for (Path module : modules.toList()) {
                files.addAll(filesBelow(module.resolve(directory)));
            }
        }
        return files;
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
