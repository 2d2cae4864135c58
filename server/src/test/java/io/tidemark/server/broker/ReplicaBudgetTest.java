package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.checkpoint.MetaProperties;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.OutOfDescriptorsException;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.SeededRandomness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** What a broker derives from the limits of its process, and what it does when descriptors run out all the same. */
final class ReplicaBudgetTest {
    private static final long GIB = 1L << 30;

    @Test
    void shouldLeaveAQuarterOfTheDescriptorsToConnections() {
        assertThat(ReplicaBudget.of(512, 65_530, GIB, 0)).isEqualTo(new ReplicaBudget(96, 65_536, 96, 32, 4_000, GIB));
        assertThat(ReplicaBudget.of(20_000, 65_530, GIB, 0).maxReplicas()).isEqualTo(13_744);
    }

    @Test
    void shouldLeaveFurtherLoopsTheirDescriptors() {
        assertThat(ReplicaBudget.of(20_000, 600, 65_530, GIB, 0).activeFiles()).isEqualTo(13_144);
    }

    @Test
    void shouldTakeSecondDescriptorsFromSealedSegmentsOnlyIfNoneAreSpare() {
        assertThat(ReplicaBudget.of(20_000, 65_530, GIB, 0))
                .returns(125, ReplicaBudget::appendFiles)
                .returns(875, ReplicaBudget::sealedFiles);
        assertThat(ReplicaBudget.of(100_000, 65_530, GIB, 0))
                .returns(8_208, ReplicaBudget::appendFiles)
                .returns(1_000, ReplicaBudget::sealedFiles);
        assertThat(ReplicaBudget.of(16, 65_530, GIB, 0))
                .returns(0, ReplicaBudget::appendFiles)
                .returns(1, ReplicaBudget::sealedFiles);
    }

    @Test
    void shouldBeBoundByHeapAndMemoryMapsToo() {
        ReplicaBudget budget = ReplicaBudget.of(Long.MAX_VALUE, 2_000, GIB, 0);

        assertThat(budget.maxReplicas()).isEqualTo(32_768);
        assertThat(budget.mappings()).isEqualTo(500);
    }

    @Test
    void shouldTakeTheSettingWithoutOpeningMoreFilesForIt() {
        assertThat(ReplicaBudget.of(256, 65_530, GIB, 100_000))
                .isEqualTo(new ReplicaBudget(100_000, 200_000, 0, 16, 4_000, GIB));
    }

    @Test
    void shouldNotTakeALackOfDescriptorsForAFailedDisk() throws IOException {
        SimDisk disk = new SimDisk();
        Path directory = Path.of("/data");
        disk.createDirectory(directory);
        BrokerEpochFile proof = new BrokerEpochFile(disk, directory);
        proof.write(new BrokerEpochStamp(
                7, MetaProperties.newDirectoryId(new SeededRandomness(1)), Optional.empty(), FlushMode.SYNC));
        List<Integer> statuses = new ArrayList<>();
        StorageHalt halt = new StorageHalt(new ProcessExit() {
            @Override
            public void halt(int status, String reason) {
                statuses.add(status);
            }

            @Override
            public void haltAfter(BooleanSupplier send, Duration limit, int status, String reason) {
                statuses.add(status);
            }
        });
        halt.guard(List.of(proof));

        halt.latch()
                .onStorageFailure(new KafkaStorageException(
                        "roll",
                        directory,
                        new OutOfDescriptorsException(directory, new IOException("Too many open files"))));

        assertThat(statuses).containsExactly(ExitStatus.FAILED);
        assertThat(proof.read().value()).isPresent();
    }
}
