package io.tidemark.cli.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The heap that a real JVM derives from the flags of {@code tidemark-server}. */
final class ServerHeapTest {
    @ParameterizedTest
    @CsvSource({
        "2g, '', '', 1024",
        "24g, '', '', 3072",
        "512g, '', '', 8192",
        "512g, -Xmx256m, '', 256",
        "512g, '', -Xmx512m, 512"
    })
    void shouldTakeAnEighthOfTheMemoryWithinBoundsUnlessTold(
            String memory, String heapFlags, String flags, long mebibytes, @TempDir Path logs) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "../deploy/src/main/dist/bin/tidemark-server");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("TIDEMARK_ARCHIVE", "off");
        builder.environment().put("TIDEMARK_LOG_DIR", logs.toString());
        builder.environment().put("TIDEMARK_HEAP_OPTS", heapFlags);
        builder.environment()
                .put("TIDEMARK_OPTS", flags + " -XX:MaxRAM=" + memory + " -XX:+PrintCommandLineFlags -version");

        Process process = builder.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .contains("-XX:MaxHeapSize=" + (mebibytes << 20) + " ");
        assertThat(process.waitFor()).isZero();
    }
}
