package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.core.runtime.KafkaStorageException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rewrite of {@code partition.metadata} first reads the lines that it keeps. */
final class MetadataRewriteTest {
    @ParameterizedTest
    @EnumSource(names = {"OPEN_FOR_READ", "READ", "RENAME"})
    void shouldFenceTheLogWhicheverStepFails(FileOperation step) {
        FaultPlan plan = new FaultPlan();
        SimDisk disk = new SimDisk();
        SegmentedLog log = new LogRig(LogRig.CONFIG, disk, new FaultFiles(disk, plan, delay -> {})).leader();
        plan.add(FaultRule.failing(step, PartitionMetadataFile.FILE_NAME + "*").times(1));

        assertThatThrownBy(() -> log.deletions().recordRestart(new LogRestart(1, 0)))
                .isInstanceOf(KafkaStorageException.class);

        assertThatThrownBy(() -> log.becomeFollower(9)).isInstanceOf(KafkaStorageException.class);
    }
}
