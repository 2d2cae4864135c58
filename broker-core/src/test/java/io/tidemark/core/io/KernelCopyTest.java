package io.tidemark.core.io;

import static io.tidemark.core.io.FilesContractTest.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
final class KernelCopyTest {
    @ParameterizedTest
    @CsvSource({"/dev/shm, 1", "missing-directory, 2"})
    void shouldCopyWithOneCallWhereThereIsSharedMemory(Path directory, long calls) throws IOException {
        try (KernelCopy kernel = KernelCopy.open(directory)) {
            for (String text : List.of("x".repeat(KernelCopy.MAX_BYTES), "abc")) {
                ByteBuffer source = bytes("-" + text).position(1);
                ByteBuffer target = ByteBuffer.allocateDirect(text.length());

                assertThat(kernel.copy(source, target)).isEqualTo(text.length());

                assertThat(target.flip()).isEqualTo(bytes(text)).isEqualTo(source);
                assertThat(ThreadCalls.of(() -> kernel.copy(source, target.clear())))
                        .isEqualTo(calls);
            }
        }
    }

    @Test
    void shouldLeaveNoNameAndNoMapping() throws IOException {
        List<String> before = mappings();
        KernelCopy kernel = KernelCopy.open(Path.of("/dev/shm"));
        List<String> added = new ArrayList<>(mappings());
        added.removeAll(before);

        kernel.close();

        assertThat(added).singleElement().asString().endsWith("(deleted)");
        assertThat(mappings()).doesNotContainAnyElementsOf(added);
    }

    private static List<String> mappings() throws IOException {
        return java.nio.file.Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains("/shm/tidemark-"))
                .toList();
    }
}
