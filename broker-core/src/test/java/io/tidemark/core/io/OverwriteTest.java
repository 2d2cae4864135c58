package io.tidemark.core.io;

import static io.tidemark.core.io.FilesContractTest.bytes;
import static io.tidemark.core.io.FilesContractTest.readAll;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@link FileHandle#overwrite} of each implementation that does more than pass it on. */
final class OverwriteTest {
    static List<Files> implementations() {
        return List.of(new DiskFiles(), new SimDisk(), new HoldingFiles(new SimDisk(), 100));
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void shouldOverwriteForcedAndUnforcedBytesAndGoOnAppendingAtTheEnd(Files files, @TempDir Path root)
            throws IOException {
        files.createDirectory(root);
        try (FileHandle handle = files.openForAppend(root.resolve("a"))) {
            handle.append(bytes("abcd"));
            handle.force();
            handle.append(bytes("efgh"));

            handle.overwrite(bytes("A"), 0);
            handle.overwrite(bytes("G"), 6);
            handle.overwrite(bytes("DE"), 3);
            handle.append(bytes("i"));

            assertThat(readAll(handle)).isEqualTo("AbcDEfGhi");
        }
    }
}
