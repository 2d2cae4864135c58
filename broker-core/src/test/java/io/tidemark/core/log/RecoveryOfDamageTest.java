package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FileHandle;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a recovery makes of bits that have turned in batches that were whole. */
final class RecoveryOfDamageTest {
    private static final int BATCH_BYTES = Batches.of("v").remaining();
    private static final int EPOCH_AT = RecordBatch.ENTRY_OVERHEAD_BYTES;

    private final LogRig rig = new LogRig();
    private final Path segment = rig.partitionDirectory().resolve("00000000000000000000.log");
    private final BrokerEpochFile stamp = new BrokerEpochFile(rig.io, LogRig.DIRECTORY);

    @BeforeEach
    void threeBatches() {
        Log log = rig.leader();
        for (int i = 0; i < 3; i++) {
            LogRig.append(log, 0, Batches.of("v"));
        }
        stamp.write(new BrokerEpochStamp(7, "directory", Optional.of("boot"), FlushMode.ASYNC));
    }

    // Fails if: LogRecovery.run makes no second pass
    @Test
    void shouldNotBelieveAnEpochThatTheNextBatchFallsBelow() throws IOException {
        rig.disk.corrupt(segment, BATCH_BYTES + EPOCH_AT, 1);

        rig.crash();

        assertThat(rig.log().end()).isEqualTo(new LogEnd(1, BATCH_BYTES, 0));
        assertThat(stamp.read().value()).isEmpty();
    }

    // Fails if: LogRecovery.check keeps the batch behind the gap
    @Test
    void shouldNotBelieveABaseOffsetThatTheNextBatchFallsBelow() throws IOException {
        rig.disk.corrupt(segment, BATCH_BYTES + Long.BYTES - 2, 1);

        rig.crash();

        assertThat(rig.log().end()).isEqualTo(new LogEnd(1, BATCH_BYTES, 0));
        assertThat(stamp.read().value()).isEmpty();
    }

    // Fails if: LogRecovery.check cuts the contradicting batch in the first pass
    @Test
    void shouldStillDistrustAnEpochAfterACrashAtAnyStepOfTheRecovery() throws IOException {
        boolean wasInterrupted = true;
        for (long call = 1; wasInterrupted; call++) {
            LogRig crashing = new LogRig();
            LogRig.append(crashing.leader(), 0, Batches.join(Batches.of("v"), Batches.of("v"), Batches.of("v")));
            crashing.disk.corrupt(segment, BATCH_BYTES + EPOCH_AT, 1);
            crashing.disk.processCrash();
            FaultPlan plan = FaultPlan.failCall(call);
            FaultFiles failing = new FaultFiles(crashing.disk, plan, delay -> {});
            Throwable failure = catchThrowable(() -> new LogRig(crashing.config, crashing.disk, failing));
            wasInterrupted = !plan.hits().isEmpty();
            if (!wasInterrupted && failure != null) {
                throw new AssertionError("a start without a fault", failure);
            }

            crashing.crash();

            assertThat(crashing.log().end()).as("after %s", plan.hits()).isEqualTo(new LogEnd(1, BATCH_BYTES, 0));
        }
    }

    // Fails if: LogRecovery.check leaves the stamp
    @Test
    void shouldVouchForNothingAfterItCutWholeBatches() throws IOException {
        rig.disk.corrupt(segment, 2 * BATCH_BYTES - 1, 1);

        rig.crash();

        assertThat(rig.log().end().offset()).isEqualTo(1);
        assertThat(stamp.read().value()).isEmpty();
    }

    // Fails if: LogRecovery.check removes the stamp with every cut
    @ParameterizedTest
    @EnumSource(FlushMode.class)
    void shouldKeepTheStampOfATornLastBatchInSyncModeOnly(FlushMode mode) throws IOException {
        rig.config = rig.config.with(rig.config.flush().withMode(mode));
        try (FileHandle file = rig.disk.openForAppend(segment)) {
            file.truncate(3L * BATCH_BYTES - 1);
        }

        rig.crash();

        assertThat(rig.log().end().offset()).isEqualTo(2);
        assertThat(stamp.read().value().isPresent()).isEqualTo(mode == FlushMode.SYNC);
    }

    // Fails if: LogRecovery.check does not look behind a header that ends its scan
    @ParameterizedTest
    @ValueSource(ints = {RecordBatch.LENGTH_AT - 1, RecordBatch.LENGTH_AT, EPOCH_AT - 1, RecordBatch.MAGIC_AT})
    void shouldNotTakeADamagedHeaderForATornTail(int inHeader) throws IOException {
        rig.disk.corrupt(segment, BATCH_BYTES + inHeader, 1);

        rig.crash();

        assertThat(rig.log().end().offset()).isEqualTo(1);
        assertThat(stamp.read().value()).isEmpty();
    }
}
