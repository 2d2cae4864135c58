package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileBytes;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery keeps what is right in the index files, and nothing else. */
final class RecoveredIndexesTest {

    private final SimDisk disk = new SimDisk();
    private final FaultPlan faults = new FaultPlan();
    private final LogRig rig =
            new LogRig(LogRig.CONFIG.withIndex(1, 1 << 20), disk, new FaultFiles(disk, faults, pause -> {}));

    private void fillAndRecover(int batches) {
        SegmentedLog log = rig.leader();
        for (int i = 0; i < batches; i++) {
            LogRig.append(log, 0, Batches.ofSize(100));
        }
        rig.crash();
    }

    // Fails if: IndexRebuild empties the files first
    @Test
    void shouldNotWriteAgainWhatTheFilesHold() {
        fillAndRecover(5);
        faults.add(FaultRule.failing(FileOperation.APPEND, "*index"));

        rig.crash();

        assertThat(faults.hits()).isEmpty();
    }

    /** The entries of 600 batches take two writes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5, 600})
    void shouldLeaveTheSameFilesWhateverTheyHeld(int batches) throws IOException {
        fillAndRecover(batches);
        SegmentFiles files = new SegmentFiles(rig.partitionDirectory(), 0);
        for (Path file : List.of(files.index(), files.timeIndex())) {
            byte[] right = FileBytes.content(disk, file);
            byte[] longer = Arrays.copyOf(right, right.length + 24);
            byte[] flipped = Arrays.copyOf(right, Math.max(1, right.length));
            flipped[right.length / 3] ^= 1;

            for (byte[] old : List.of(right, longer, flipped, Arrays.copyOf(right, right.length / 3))) {
                FileBytes.write(disk, file, old);
                rig.crash();

                assertThat(FileBytes.content(disk, file)).isEqualTo(right);
            }
        }
    }
}
