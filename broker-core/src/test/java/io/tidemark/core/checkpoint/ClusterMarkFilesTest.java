package io.tidemark.core.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.io.SimDisk;
import io.tidemark.core.runtime.KafkaStorageException;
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
    void shouldRaiseTheCeilingUnderTheStoredMarkAndNeverLowerIt() {
        files.write(MARK);
        ClusterMarkFiles restarted = new ClusterMarkFiles(disk, DIRECTORIES);
        assertThat(restarted.read()).isEqualTo(MARK);
        assertThat(restarted.ceiling()).isEqualTo(-1);

        restarted.requireCeiling(900);
        assertThat(new ClusterMarkFiles(disk, DIRECTORIES).read()).isEqualTo(MARK);
        restarted.write(MARK.withCount(8), 56);

        assertThat(files.read()).isEqualTo(MARK.withCount(8));
        assertThat(files.ceiling()).isEqualTo(900);
    }

    @Test
    void shouldNeedOneDirectoryForTheCeilingAndReportTheOthers() throws IOException {
        Path first = Path.of("/c");
        ClusterMarkFiles failing = new ClusterMarkFiles(disk, List.of(first, Path.of("/d")));
        assertThatThrownBy(() -> failing.requireCeiling(5)).isInstanceOf(KafkaStorageException.class);
        assertThat(failing.ceiling()).isEqualTo(-1);

        disk.createDurableDirectory(first);
        failing.requireCeiling(5);

        assertThat(failing.ceiling()).isEqualTo(5);
        assertThat(failing.failures()).singleElement().asString().contains("/d/cluster-mark");
    }

    @Test
    void shouldReadTheOtherDirectoryWhenOneCopyIsDamaged() {
        files.write(MARK);
        new AtomicFile(disk, DIRECTORIES.get(0), ClusterMarkFiles.FILE_NAME)
                .write("version=1\nbrokers=x".getBytes(StandardCharsets.US_ASCII));

        assertThat(files.read()).isEqualTo(MARK);
    }
}
