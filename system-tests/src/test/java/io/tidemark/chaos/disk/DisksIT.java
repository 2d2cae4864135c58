package io.tidemark.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Host;
import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.io.FileHandle;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DisksIT {
    private static final Host HOST = new Host(Host.Role.BROKER, 1);

    @TempDir
    private Path run;

    @Test
    void shouldDamageSegmentsOfTheOneHost() throws IOException {
        Random random = new Random(1);
        Disks disks = Disks.injected(run);
        Path other = segment(disks, new Host(Host.Role.BROKER, 2));
        assertThat(disks.flipBit(HOST, random)).isEmpty();
        Path segment = segment(disks, HOST);

        assertThat(disks.flipBit(HOST, random).orElseThrow()).endsWith("data/broker-1/events-0/0.log");
        assertThat(BitSet.valueOf(Files.readAllBytes(segment)).cardinality()).isOne();
        assertThat(disks.truncate(HOST, random)).isPresent();
        assertThat(Files.size(segment)).isLessThan(100);
        disks.wipe(HOST);

        assertThat(disks.logDirectory(HOST).toFile().list()).containsExactly("new-log-directory");
        assertThat(other).hasBinaryContent(new byte[100]);
    }

    @Test
    void shouldAimAtASealedRecordAndAtWholeLastBatches() throws IOException {
        Disks disks = Disks.injected(run);
        TopicPartition partition = new TopicPartition("events", 0);
        ByteBuffer batches = ByteBuffer.allocate(300);
        for (int start = 0; start < 300; start += 100) {
            batches.putInt(start + RecordBatch.LENGTH_AT, 100 - RecordBatch.ENTRY_OVERHEAD_BYTES);
        }
        Path oldest = Files.write(segment(disks, HOST), batches.array());
        assertThat(disks.flipSealedBit(HOST, partition, new Random(1))).isEmpty();
        Path newest = Files.write(oldest.resolveSibling("3.log"), batches.array());

        assertThat(disks.flipSealedBit(HOST, partition, new Random(1))).isPresent();
        assertThat(Files.mismatch(oldest, newest)).isEqualTo(100 + RecordBatch.HEADER_BYTES);
        assertThat(disks.loseTail(HOST, partition)).isPresent();
        assertThat(newest).hasSize(100);
    }

    @Test
    @Tag("netns")
    void shouldReallyFillAndAbortAMountAndLeavePlainFiles() throws IOException {
        Path segment;
        try (UndoJournal journal = new UndoJournal(run.resolve("undo"))) {
            Disks disks = Disks.mounted(run, journal);
            segment = segment(disks, HOST);
            try (FileHandle open = new DiskFiles().openForAppend(segment)) {
                disks.fail(HOST, DiskFault.FULL);
                assertThatThrownBy(() -> open.append(ByteBuffer.allocate(1 << 16)))
                        .hasStackTraceContaining("No space left");
                disks.heal(HOST);
                open.truncate(0);
                open.append(ByteBuffer.allocate(1 << 20));
                open.force();

                disks.fail(HOST, DiskFault.READ_ONLY);
                assertThatThrownBy(() -> open.append(ByteBuffer.allocate(1))).hasStackTraceContaining("Read-only");
            }
            disks.heal(HOST);
            Files.write(segment, new byte[1], StandardOpenOption.APPEND);
            disks.fail(HOST, DiskFault.FULL);
        }

        assertThat(Shell.run("cat /proc/mounts")).doesNotContain(run.toString());
        assertThat(run.resolve("data").toFile().list()).containsExactly("broker-1");
        assertThat(run.resolve("data/broker-1").toFile().list()).containsExactly("events-0");
        assertThat(segment).hasSize((1 << 20) + 1);
    }

    private static Path segment(Disks disks, Host host) throws IOException {
        Path partition = Files.createDirectory(disks.logDirectory(host).resolve("events-0"));
        return Files.write(partition.resolve("0.log"), new byte[100]);
    }
}
