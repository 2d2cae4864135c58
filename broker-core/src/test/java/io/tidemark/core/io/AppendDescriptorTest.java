package io.tidemark.core.io;

import static io.tidemark.core.io.FilesContractTest.bytes;
import static io.tidemark.core.io.FilesContractTest.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class AppendDescriptorTest {
    private final DiskFiles files = new DiskFiles();

    @TempDir
    private Path root;

    @BeforeEach
    void allowOne() {
        files.allowAppendDescriptors(1);
    }

    private FileHandle open(String name) throws IOException {
        return files.openForAppend(root.resolve(name));
    }

    private static void makeBusy(FileHandle handle) throws IOException {
        for (int i = 0; i < AppendDescriptor.BUSY_APPENDS; i++) {
            handle.append(bytes("a"));
        }
    }

    private static long callsOfAnAppend(FileHandle handle) throws IOException {
        makeBusy(handle);
        return ThreadCalls.of(() -> handle.append(bytes("a")));
    }

    @Test
    void shouldAppendWithOneCallToAsManyFilesAsAllowed() throws IOException {
        try (FileHandle second = open("b");
                FileHandle third = open("c")) {
            FileHandle first = open("a");
            assertThat(callsOfAnAppend(first)).isEqualTo(1);
            assertThat(callsOfAnAppend(second)).isEqualTo(2);

            first.close();
            first.close();

            assertThatThrownBy(() -> first.append(bytes("x"))).isInstanceOf(IOException.class);
            assertThat(callsOfAnAppend(second)).isEqualTo(1);
            assertThat(callsOfAnAppend(third)).isEqualTo(2);
        }
    }

    @Test
    void shouldAppendAtTheEndWhoeverHasMovedIt() throws IOException {
        try (FileHandle busy = open("a");
                FileHandle other = open("a")) {
            makeBusy(busy);

            busy.truncate(2);
            busy.append(bytes("bbb"));
            other.truncate(3);
            busy.append(bytes("c"));
            other.append(bytes("d"));
            busy.append(bytes("e"));
            busy.overwrite(bytes("A"), 0);

            assertThat(readAll(busy)).isEqualTo("Aabcde");
        }
    }

    // Fails if: tryOpen trusts the path, creates the file, or keeps the permit of a failed attempt
    @Test
    void shouldStayWithItsFileAfterARename() throws IOException {
        try (FileHandle renamed = open("a")) {
            files.rename(root.resolve("a"), root.resolve("b"));
            makeBusy(renamed);
            assertThat(root.resolve("a")).doesNotExist();

            try (FileHandle successor = open("a")) {
                makeBusy(renamed);

                assertThat(renamed.size()).isEqualTo(2L * AppendDescriptor.BUSY_APPENDS);
                assertThat(successor.size()).isZero();
                assertThat(callsOfAnAppend(successor)).isEqualTo(1);
            }
        }
    }

    @Test
    void shouldNeverOpenOneForAClosedHandleOrAReader() throws IOException {
        FileHandle closed = open("a");
        closed.close();
        try (FileHandle reader = files.openForRead(root.resolve("a"))) {
            for (int i = 0; i < AppendDescriptor.BUSY_APPENDS; i++) {
                assertThatThrownBy(() -> closed.append(bytes("x"))).isInstanceOf(IOException.class);
                assertThatThrownBy(() -> reader.append(bytes("x"))).isInstanceOf(IOException.class);
            }
        }
    }
}
