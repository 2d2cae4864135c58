package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** docs/client.md against examples/java, which this module compiles and runs. */
final class ClientPageTest {
    private static final Path EXAMPLE = Path.of("..", "examples", "java");
    private static final Pattern CODE = Pattern.compile("(?s)([^\n]*)\n\n```(?:java|xml)\n(.*?)```");

    @Test
    void shouldShowTheFilesOfTheExampleAndNoOtherCode() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "client.md"));
        List<MatchResult> blocks = CODE.matcher(page).results().toList();

        assertThat(blocks).hasSize(4);
        for (MatchResult block : blocks) {
            assertThat(EXAMPLE.resolve(block.group(1).replaceAll("[`:]", ""))).hasContent(block.group(2));
        }
    }

    @Test
    void shouldNameOnlyVersionsThatThisBuildUses() throws IOException {
        List<String> versions = Pattern.compile("(?<=version)>\\d+\\.\\d+\\.[^<]+<")
                .matcher(Files.readString(EXAMPLE.resolve("pom.xml")))
                .results()
                .map(MatchResult::group)
                .toList();

        assertThat(versions).hasSize(5);
        assertThat(Path.of("..", "pom.xml")).content().contains(versions);
    }
}
