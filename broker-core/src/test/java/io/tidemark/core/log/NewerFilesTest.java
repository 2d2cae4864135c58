package io.tidemark.core.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.checkpoint.MetaPropertiesFile;
import io.tidemark.core.checkpoint.OffsetCheckpointFile;
import io.tidemark.core.checkpoint.StoredValue;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.StorageFormat;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start on files that a newer version has written. Segments hold three batches. */
final class NewerFilesTest {
    private static final int BATCH_BYTES = Batches.timed(1).remaining();

    private final LogRig rig = new LogRig(LogRig.CONFIG.withSegmentBytes(3 * BATCH_BYTES));

    private void fill(int batches) {
        SegmentedLog log = rig.leader();
        for (int i = 0; i < batches; i++) {
            LogRig.append(log, 0, Batches.timed(1));
        }
    }

    private Path file(String name) {
        return rig.partitionDirectory().resolve(name);
    }

    private Path segment(long base) {
        return file(SegmentFiles.name(base, SegmentFiles.LOG_SUFFIX));
    }

    private byte[] read(Path file) throws IOException {
        try (FileHandle handle = rig.io.openForRead(file)) {
            return handle.content(1 << 20);
        }
    }

    private void write(Path file, byte[] content) throws IOException {
        try (FileHandle handle = rig.io.openForAppend(file)) {
            handle.truncate(0);
            handle.append(ByteBuffer.wrap(content));
        }
    }

    private void raiseMagic(long base, int batch) throws IOException {
        rig.disk.corrupt(segment(base), (long) batch * BATCH_BYTES + RecordBatch.MAGIC_AT, 1);
    }

    private static int crc(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotStartOnBatchesOfANewerFormatAndLeaveThemAsTheyAre(boolean isCleanStop) throws Exception {
        fill(6);
        if (isCleanStop) {
            rig.directories.closeCleanly();
        }
        raiseMagic(3, 1);
        raiseMagic(3, 2);
        byte[] before = read(segment(3));

        assertThatThrownBy(rig::crash)
                .isInstanceOf(KafkaStorageException.class)
                .hasMessageContaining("batches of format 3 from offset 4");

        assertThat(read(segment(3))).isEqualTo(before);
    }

    @Test
    void shouldKeepAllBytesBehindOneBatchThatMayBeOfANewerFormat() throws Exception {
        fill(6);
        raiseMagic(0, 1);
        byte[] first = read(segment(0));
        byte[] second = read(segment(3));

        rig.crash();

        assertThat(LogRig.outline(rig.log())).containsExactly("0-0@0");
        assertThat(read(file(segment(0).getFileName() + ".1.unreadable")))
                .isEqualTo(Arrays.copyOfRange(first, BATCH_BYTES, first.length));
        assertThat(read(file(segment(3).getFileName() + ".1.unreadable"))).isEqualTo(second);
        rig.crash();
        assertThat(rig.filesWith(UnreadableTail.SUFFIX)).hasSize(2);
    }

    /** Bits that have no meaning yet. */
    @ParameterizedTest
    @ValueSource(shorts = {0x80, 0x100})
    void shouldNeitherTruncateNorCompactByABatchWithUnknownAttributes(short attributes) {
        rig.config = CleanerRig.compacted(80);
        ByteBuffer newer = Batches.join(CleanerRig.batch("k=aborted")).putShort(RecordBatch.ATTRIBUTES_AT, attributes);
        newer.putInt(RecordBatch.MAGIC_AT + 1, crc(newer.array(), RecordBatch.ATTRIBUTES_AT, newer.limit()));
        SegmentedLog log = rig.leader();
        CleanerRig.write(log, "k=committed");
        CleanerRig.write(log, newer);
        CleanerRig.write(log, "x=1");

        rig.crash();
        rig.log().committedBound(3);
        CleanerRig cleaner = new CleanerRig(rig);
        cleaner.tick();

        assertThat(CleanerRig.records(rig.log())).containsExactly("0:k=committed", "1:k=aborted", "2:x=1");
        assertThat(cleaner.cleaner.uncleanablePartitions()).isEqualTo(1);
    }

    @Test
    void shouldNotTakeAGapForAHoleBecauseItsSnapshotIsOfANewerVersion() throws Exception {
        fill(3);
        rig.log().becomeFollower(0);
        LogRig.copy(rig.log(), 0, Batches.at(10, 0, Batches.timed(1)));
        Path snapshot = file(SegmentFiles.name(10, ProducerSnapshots.SUFFIX));
        byte[] content = read(snapshot);
        ByteBuffer.wrap(content).putShort(0, (short) 3).putInt(content.length - 4, crc(content, 0, content.length - 4));
        write(snapshot, content);

        rig.crash();

        assertThat(LogRig.outline(rig.log())).containsExactly("0-0@0", "1-1@0", "2-2@0", "10-10@0");
    }

    @Test
    void shouldReadAroundUnknownLinesOfThePartitionsMetadataAndKeepThem() throws Exception {
        fill(1);
        Path metadata = file(PartitionMetadataFile.FILE_NAME);
        write(metadata, (new String(read(metadata), UTF_8) + "tier: cold\n").getBytes(UTF_8));
        assertThat(new PartitionMetadataFile(rig.io, rig.partitionDirectory()).denseFrom())
                .isZero();

        rig.crash();
        rig.log().becomeFollower(0);
        LogRig.copy(rig.log(), 0, Batches.at(10, 0, Batches.timed(1)));

        assertThat(new String(read(metadata), UTF_8)).contains("tier: cold\ndense_from: 10 ");
    }

    @Test
    void shouldSetAsideALogWhoseMetadataHasANewerVersion() throws Exception {
        fill(1);
        byte[] batches = read(segment(0));
        write(file(PartitionMetadataFile.FILE_NAME), "version: 1\n".getBytes(UTF_8));

        rig.crash();

        Path aside = LogRig.DIRECTORY.resolve(PartitionDirectoryName.stray(LogRig.PARTITION, "unknown-topic"));
        assertThat(read(aside.resolve(segment(0).getFileName()))).isEqualTo(batches);
    }

    @Test
    void shouldKeepAllRecordsAndUnknownFilesWhenNoCheckpointCanBeRead() throws Exception {
        fill(6);
        rig.directories.closeCleanly();
        byte[] newer = "2\nsomething else\n".getBytes(UTF_8);
        Path unknown = file(SegmentFiles.name(0, ".txnindex"));
        write(unknown, newer);
        write(LogRig.DIRECTORY.resolve("tiers"), newer);
        write(file(LeaderEpochCheckpoint.FILE_NAME), newer);
        for (OffsetCheckpointFile.Kind kind : OffsetCheckpointFile.Kind.values()) {
            write(LogRig.DIRECTORY.resolve(kind.fileName()), newer);
        }

        rig.start();

        assertThat(LogRig.outline(rig.log())).hasSize(6);
        assertThat(read(unknown)).isEqualTo(newer);
        assertThat(read(LogRig.DIRECTORY.resolve("tiers"))).isEqualTo(newer);
        assertThat(read(LogRig.DIRECTORY.resolve("recovery-point-offset-checkpoint.damaged-1")))
                .isEqualTo(newer);
    }

    @Test
    void shouldSkipUnknownKeysOfMetaPropertiesButNoNewerVersion() throws Exception {
        Path file = LogRig.DIRECTORY.resolve(MetaPropertiesFile.FILE_NAME);
        String rest = "\ncluster.id=c\nbroker.id=1\ndirectory.id=d\ntier=cold\n";
        MetaPropertiesFile meta = new MetaPropertiesFile(rig.io, LogRig.DIRECTORY);

        for (int format = 1; format <= StorageFormat.LATEST; format++) {
            write(file, ("version=" + format + rest).getBytes(UTF_8));
            assertThat(meta.read().value()).isPresent();
            assertThat(meta.format()).isEqualTo(format);
        }

        int newer = StorageFormat.LATEST + 1;
        write(file, ("version=" + newer + rest).getBytes(UTF_8));
        assertThat(meta.read())
                .isInstanceOfSatisfying(
                        StoredValue.Damaged.class,
                        damaged -> assertThat(damaged.reason()).contains("its version is " + newer));
    }
}
