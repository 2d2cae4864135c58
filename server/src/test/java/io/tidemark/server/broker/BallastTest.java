package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.DiskSpaceConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sweep.SweptRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BallastTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FILE = DIRECTORY.resolve(Ballast.FILE_NAME);
    private static final long FLOOR_BYTES = 1_000;

    private final SimDisk disk = new SimDisk();

    private void restore(long sizeBytes) throws IOException {
        disk.createDirectory(DIRECTORY);
        new Ballast(SweptRun.files(disk), new DiskSpaceConfig(FLOOR_BYTES, 1, sizeBytes), new SeededRandomness(1))
                .restore(DIRECTORY);
    }

    @Test
    void shouldGrowAndShrinkToItsSize() throws IOException {
        for (long sizeBytes : List.of(10L, 2_500_000L, 7L, 0L)) {
            restore(sizeBytes);
            assertThat(disk.size(FILE)).isEqualTo(sizeBytes);
        }
    }

    @Test
    void shouldLeaveTwiceTheFloorFree() throws IOException {
        disk.limitCapacity(2 * FLOOR_BYTES + 500);

        restore(501);
        assertThat(disk.exists(FILE)).isFalse();

        restore(500);
        assertThat(disk.size(FILE)).isEqualTo(500);
    }
}
