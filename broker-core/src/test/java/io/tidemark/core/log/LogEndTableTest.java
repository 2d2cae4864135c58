package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A killed broker keeps its proof exactly if its logs reach as far as they did. Each test begins with three batches that are not forced. */
final class LogEndTableTest {
    private static final int BATCH_BYTES = Batches.of("a").remaining();
    private static final Path FILE = LogRig.DIRECTORY.resolve(LogEndTable.FILE_NAME);

    private final SimDisk disk = new SimDisk();
    private final FaultPlan faults = new FaultPlan();
    private final LogRig rig = new LogRig(LogRig.CONFIG, disk, new FaultFiles(disk, faults, delay -> {}));
    private final BrokerEpochFile stamp = new BrokerEpochFile(disk, LogRig.DIRECTORY);
    private final Path segment = new SegmentFiles(rig.partitionDirectory(), 0).log();

    @BeforeEach
    void write() {
        rig.bootId = Optional.of("boot");
        rig.crash();
        for (int i = 0; i < 3; i++) {
            LogRig.append(rig.leader(), 0, Batches.of("a"));
        }
        register();
    }

    @Test
    void shouldKeepTheProofOfAWholeLog() {
        assertThat(provesAfterAKill()).isTrue();
    }

    @Test
    void shouldMissALastBatchOnce() throws IOException {
        cut(segment, 2 * BATCH_BYTES);
        assertThat(provesAfterAKill()).isFalse();

        register();
        assertThat(provesAfterAKill()).isTrue();
    }

    @Test
    void shouldMissABatchThatOnlyAStartHasSeen() throws IOException {
        try (FileHandle file = disk.openForAppend(segment)) {
            file.append(Batches.at(3, 0, Batches.of("a")));
        }
        assertThat(provesAfterAKill()).isTrue();

        cut(segment, 3 * BATCH_BYTES);
        assertThat(provesAfterAKill()).isFalse();
    }

    @Test
    void shouldMissAWholeLogOnce() throws IOException {
        disk.rename(rig.partitionDirectory(), Path.of("/elsewhere"));
        assertThat(provesAfterAKill()).isFalse();

        register();
        assertThat(provesAfterAKill()).isTrue();
    }

    @Test
    void shouldNotMissWhatWasTruncatedOnPurpose() {
        rig.log().truncateTo(2);
        assertThat(provesAfterAKill()).isTrue();

        rig.log().truncateFullyAndStartAt(1);
        assertThat(provesAfterAKill()).isTrue();
    }

    @Test
    void shouldReuseTheSlotOfALogThatWasDeletedOrSetAside() throws IOException {
        rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
        LogRig.append(rig.leader(), 0, Batches.of("a"));
        rig.directories.open(LogRig.PARTITION, new TopicId(8, 9), rig.config);

        assertThat(provesAfterAKill()).isTrue();
        assertThat(disk.size(FILE)).isEqualTo(64);
    }

    @Test
    void shouldNotMissUnforcedBatchesOnAnotherBoot() throws IOException {
        cut(segment, BATCH_BYTES);
        rig.bootId = Optional.of("next boot");

        assertThat(provesAfterAKill()).isTrue();
    }

    @Test
    void shouldMendItsOwnFile() throws IOException {
        cut(FILE, 30);
        assertThat(provesAfterAKill()).isTrue();

        cut(segment, BATCH_BYTES);
        assertThat(provesAfterAKill()).isFalse();
    }

    @Test
    void shouldShowNobodyAnEndThatItCouldNotRecord() {
        Log log = rig.leader();
        faults.add(FaultRule.parse("overwrite:*"));

        assertThatThrownBy(() -> LogRig.append(log, 0, Batches.of("a"))).isInstanceOf(KafkaStorageException.class);
        assertThat(log.end().offset()).isEqualTo(3);
    }

    private void register() {
        stamp.write(new BrokerEpochStamp(7, "directory", rig.bootId, FlushMode.SYNC));
    }

    private boolean provesAfterAKill() {
        rig.crash();
        return stamp.read().value().isPresent();
    }

    private void cut(Path path, int sizeBytes) throws IOException {
        try (FileHandle file = disk.openForAppend(path)) {
            file.truncate(sizeBytes);
        }
    }
}
