package io.tidemark.core.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.SimDisk;
import io.tidemark.model.ClusterMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ClusterMarkFilesTest {
    private static final List<Path> DIRECTORIES = List.of(Path.of("/a"), Path.of("/b"));
    private static final ClusterMark MARK = new ClusterMark(7, 3, 40, 9_000, new TreeSet<>(List.of(1, 4)));

    private final SimDisk disk = new SimDisk();
    private final ClusterMarkFiles files = new ClusterMarkFiles(disk, DIRECTORIES);

    @BeforeEach
    void makeDirectories() throws IOException {
        for (Path directory : DIRECTORIES) {
            disk.createDurableDirectory(directory);
        }
    }

    @Test
    void shouldKeepTheLatestMarkWhenWritesOvertakeEachOther() {
        assertThat(files.read()).isEqualTo(ClusterMark.NONE);

        files.write(MARK);
        files.write(ClusterMark.NONE.withCount(6));

        assertThat(files.read()).isEqualTo(MARK);
    }

    @Test
    void shouldReadTheOtherDirectoryWhenOneCopyIsDamaged() {
        files.write(MARK);
        new AtomicFile(disk, DIRECTORIES.get(0), ClusterMarkFiles.FILE_NAME)
                .write("version=1\nbrokers=x".getBytes(StandardCharsets.US_ASCII));

        assertThat(files.read()).isEqualTo(MARK);
    }
}
