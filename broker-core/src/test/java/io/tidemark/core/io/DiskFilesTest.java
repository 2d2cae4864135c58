package io.tidemark.core.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class DiskFilesTest extends FilesContractTest {
    @Override
    Files newFiles() {
        return new DiskFiles();
    }

    @Test
    void shouldHoldTheLockOfTheKernelAndAcrossInstances() throws IOException {
        try (Files.DirectoryLock lock = files.lock(path(".lock"));
                FileChannel other = FileChannel.open(path(".lock"), StandardOpenOption.WRITE)) {
            assertThat(lock).isNotNull();
            assertThatThrownBy(other::tryLock).isInstanceOf(OverlappingFileLockException.class);
            assertThatThrownBy(() -> new DiskFiles().lock(path(".lock"))).isInstanceOf(Files.LockHeldException.class);
        }
    }

    // Fails if: DiskFiles.hasOtherName overlooks one of the two kinds of link
    @Test
    void shouldTellAFileWithAnotherName() throws IOException {
        // given
        java.nio.file.Files.createFile(path("alone"));
        java.nio.file.Files.createLink(path("hard"), java.nio.file.Files.createFile(path("linked")));
        java.nio.file.Files.createSymbolicLink(path("symbolic"), java.nio.file.Files.createFile(path("target")));

        // when / then
        assertThat(files.hasOtherName(path("alone"))).isFalse();
        assertThat(files.hasOtherName(path("linked"))).isTrue();
        assertThat(files.hasOtherName(path("symbolic"))).isTrue();
    }

    @Test
    void shouldAppendMoreBuffersThanOneSystemCallTakes() throws IOException {
        // given
        ByteBuffer[] buffers = new ByteBuffer[3_000];
        for (int i = 0; i < buffers.length; i++) {
            buffers[i] = ByteBuffer.allocate(4).putInt(0, i);
        }

        // when
        try (FileHandle handle = files.openForAppend(path("a"))) {
            handle.append(buffers);
        }

        // then
        try (MappedFile mapped = files.mapReadOnly(path("a"))) {
            ByteBuffer content = mapped.buffer();
            assertThat(content.remaining()).isEqualTo(12_000);
            for (int i = 0; i < buffers.length; i++) {
                assertThat(content.getInt()).isEqualTo(i);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldMeasureSpaceWithoutReadingTheTableOfMounts() throws IOException {
        files.createDirectory(path("dir"));

        assertThat(ThreadCalls.of(() -> files.freeSpaceBytes(path("dir")))).isZero();
        assertThat(ThreadCalls.of(() -> files.totalSpaceBytes(path("dir")))).isZero();
    }

    @Test
    void shouldNotTakeAMissingDirectoryForAFullOne() {
        assertThatThrownBy(() -> files.freeSpaceBytes(path("missing"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> files.totalSpaceBytes(path("missing"))).isInstanceOf(IOException.class);
    }

    @Test
    void shouldNameTheFileWhenTheKernelRefuses() {
        // /dev/full answers every write with "no space left on device"
        assertThatThrownBy(() -> {
                    try (FileHandle handle = files.openForAppend(java.nio.file.Path.of("/dev/full"))) {
                        handle.append(bytes("x"));
                    }
                })
                .isInstanceOf(IOException.class)
                .hasMessageContaining("/dev/full")
                .hasMessageContaining("No space left on device");
    }
}
