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
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DisksIT {
    private static final Host HOST = new Host(Host.Role.BROKER, 1);

    private static final List<String> FILES =
            List.of("0.log", "0.index", "0.timeindex", "0.snapshot", "leader-epoch-checkpoint", "partition.metadata");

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

    // Fails if: only segments are struck, a directory without records is, or no flip is aimed at the head of a batch.
    @Test
    void shouldStrikeEveryKindOfFileAndTheHeadsOfBatches() throws IOException {
        Disks disks = Disks.injected(run);
        Random random = new Random(1);
        List<String> flips = strikes(disks, () -> disks.flipBit(HOST, random));

        assertThat(flips.stream().map(DisksIT::fileName).distinct()).containsExactlyInAnyOrderElementsOf(FILES);
        assertThat(flips).noneMatch(flip -> flip.contains("scratch"));
        assertThat(flips).filteredOn(flip -> !flip.endsWith(".log")).hasSizeBetween(70, 130);
        assertThat(flips)
                .filteredOn(flip -> flip.matches(".* byte (\\d|1[0-6]) of .*\\.log"))
                .hasSizeBetween(45, 90);
    }

    // Fails if: only segments are cut, or an index is cut between two entries by chance alone.
    @Test
    void shouldCutEveryKindOfFileAndIndexesAtWholeEntries() throws IOException {
        Disks disks = Disks.injected(run);
        Random random = new Random(1);
        List<String> cuts = strikes(disks, () -> disks.truncate(HOST, random));
        List<Integer> kept = cuts.stream()
                .filter(cut -> cut.contains(".timeindex"))
                .map(cut -> Integer.valueOf(cut.replaceAll(".* to | bytes", "")))
                .toList();

        assertThat(cuts.stream().map(DisksIT::fileName).distinct()).containsExactlyInAnyOrderElementsOf(FILES);
        assertThat(kept).filteredOn(size -> size % 12 == 0).hasSizeBetween(kept.size() / 3, kept.size() - 1);
    }

    // Fails if: a script that reads a segment's name from the fault can be given another file.
    @Test
    void shouldStrikeOnlySegmentsWhenAskedTo() throws IOException {
        Disks disks = Disks.injected(run);
        Random random = new Random(1);

        assertThat(strikes(disks, () -> disks.flipSegmentBit(HOST, random)))
                .map(DisksIT::fileName)
                .containsOnly("0.log");
        assertThat(strikes(disks, () -> disks.truncateSegment(HOST, random)))
                .map(DisksIT::fileName)
                .containsOnly("0.log");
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

    /** What 300 strikes say, each on whole files; the segment is one batch. */
    private static List<String> strikes(Disks disks, Supplier<Optional<String>> strike) throws IOException {
        Path partition = Files.createDirectories(disks.logDirectory(HOST).resolve("events-0"));
        Path scratch = Files.createDirectories(partition.resolveSibling("scratch-0-0"));
        Files.write(scratch.resolve("partition.metadata"), new byte[1]);
        byte[] content = ByteBuffer.allocate(2_400)
                .putInt(RecordBatch.LENGTH_AT, 2_400 - RecordBatch.ENTRY_OVERHEAD_BYTES)
                .array();
        List<String> details = new ArrayList<>();
        while (details.size() < 300) {
            for (String name : FILES) {
                Files.write(partition.resolve(name), content);
            }
            details.add(strike.get().orElseThrow());
        }
        return details;
    }

    private static String fileName(String detail) {
        return detail.replaceAll(".*/| from .*", "");
    }

    private static Path segment(Disks disks, Host host) throws IOException {
        Path partition = Files.createDirectory(disks.logDirectory(host).resolve("events-0"));
        return Files.write(partition.resolve("0.log"), new byte[100]);
    }
}
