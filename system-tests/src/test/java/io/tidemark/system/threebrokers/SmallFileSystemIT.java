package io.tidemark.system.threebrokers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** The same on a real file system, where a write too many would fail and an open file would keep its space. Needs root. */
@Tag("netns")
final class SmallFileSystemIT extends DiskFloorsIT {
    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        Path logs = Files.createDirectory(directory.resolve("log-2"));
        execute("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tidemark-test", logs.toString());
        return super.newCluster(directory);
    }

    @Override
    void limitDisk() {
        // The kernel does.
    }

    @AfterAll
    void unmount() throws Exception {
        brokers.stop(2);
        execute("umount", "--lazy", root.resolve("log-2").toString());
    }

    private static void execute(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
