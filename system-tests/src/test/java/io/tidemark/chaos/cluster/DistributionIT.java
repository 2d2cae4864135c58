package io.tidemark.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Tidemark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The options with which the harness starts JVMs from the built distribution. */
final class DistributionIT {
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));

    /** A JVM that refuses the archive says nothing and only starts more slowly. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldLoadClassesFromTheArchiveOfTheServers(@TempDir Path scratch) throws Exception {
        run(List.of(HOME.resolve("libexec/archive-classes.sh").toString(), "--server"));
        Path loaded = scratch.resolve("loaded");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(ClusterPlan.SMALL_JVM.split(" ")));
        command.addAll(new Distribution(HOME).classPathOptions(scratch.toString()));
        command.addAll(List.of("-Xlog:class+load:file=" + loaded + ":none", Tidemark.class.getName(), "--version"));

        run(command);

        assertThat(Files.readAllLines(loaded).stream().filter(line -> line.startsWith("io.tidemark.server.")))
                .isNotEmpty()
                .allMatch(line -> line.endsWith("source: shared objects file"));
    }

    private static void run(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as(output).isZero();
    }
}
