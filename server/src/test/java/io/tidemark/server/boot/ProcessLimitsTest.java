package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a broker says of the kernel's limits at its start. */
final class ProcessLimitsTest {
    @TempDir
    private Path proc;

    private void limit(int openFiles, int mappings) throws IOException {
        Files.writeString(
                Files.createDirectories(proc.resolve("self")).resolve("limits"),
                "Max processes   10   10   processes\nMax open files   " + openFiles + "   524288   files\n");
        Files.writeString(Files.createDirectories(proc.resolve("sys/vm")).resolve("max_map_count"), mappings + "\n");
    }

    @Test
    void shouldWarnWithTheLimitAndItsRemedy() throws IOException {
        limit(1024, 65_530);

        assertThat(ProcessLimits.warnings(proc))
                .containsExactly(
                        "this process may open 1024 files: raise LimitNOFILE (ulimit -n) to at least 100000",
                        "this process may have 65530 memory mappings: raise vm.max_map_count to at least 262144");
    }

    @Test
    void shouldSayNothingOfLimitsThatAreUnknownOrSufficient() throws IOException {
        assertThat(ProcessLimits.warnings(proc)).isEmpty();
        limit(100_000, 262_144);
        assertThat(ProcessLimits.warnings(proc)).isEmpty();
    }
}
