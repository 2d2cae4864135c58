package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The worker of docs/queues.md is no whole file, so it is compiled from the page. */
final class QueuePageTest {
    private static final Pattern CODE = Pattern.compile("(?s)```java\n(.*?)```");
    private static final String FRAME = """
            import io.tidemark.client.Tidemark;
            import io.tidemark.client.typed.Serdes;
            import java.time.Duration;

            abstract class Mailer {
                abstract boolean trySend(String email);

                void work() {
                    WORKER
                }
            }
            """;

    @Test
    void shouldShowAWorkerThatCompiles(@TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "queues.md"));
        List<MatchResult> blocks = CODE.matcher(page).results().toList();
        assertThat(blocks).hasSize(1);
        Path source = Files.writeString(
                directory.resolve("Mailer.java"),
                FRAME.replace("WORKER", blocks.get(0).group(1)));
        var messages = new ByteArrayOutputStream();

        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, messages, messages, "-proc:none", "-d", directory.toString(), source.toString());

        assertThat(status).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    }
}
