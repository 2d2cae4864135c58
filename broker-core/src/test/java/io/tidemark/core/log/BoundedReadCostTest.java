package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.SimDisk;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a read asks of the disk if its limit, such as the high watermark or the end of an uploaded block, lies in its own segment. */
final class BoundedReadCostTest {
    private static final int BATCH_BYTES = 16 << 10;

    @ParameterizedTest
    @CsvSource({"120, 64", "74, 64", "40, 30"})
    void shouldReadWhatLiesBeforeTheLimitWithOneCall(long limitOffset, int batches) {
        SimDisk disk = new SimDisk();
        FaultPlan plan = new FaultPlan();
        SegmentedLog log = new LogRig(
                        LogRig.CONFIG.withSegmentBytes(2 << 20), disk, new FaultFiles(disk, plan, pause -> {}))
                .leader();
        for (int i = 0; i <= 128; i++) {
            LogRig.append(log, 0, Batches.ofSize(BATCH_BYTES));
        }
        ReadRequest request = new ReadRequest(10, 1 << 20, limitOffset, ReadRequest.Minimum.ONE_BATCH);
        // Opens the segment's files.
        log.read(request);
        long before = plan.calls();

        ReadResult.Data read = (ReadResult.Data) log.read(request);

        assertThat(read.batches().remaining()).isEqualTo(batches * BATCH_BYTES);
        assertThat(plan.calls() - before)
                .as("a header, the batches, and a piece at the limit")
                .isLessThanOrEqualTo(3);
    }
}
