package io.tidemark.core.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Opening a file while no descriptor is left. */
final class DescriptorWaitTest {
    private static final Path FILE = Path.of("/data/file");

    private Duration waited = Duration.ZERO;
    private final DescriptorWait descriptors = new DescriptorWait(pause -> waited = waited.plus(pause));

    private String open(String reason, Duration lasting) throws IOException {
        return descriptors.open(FILE, () -> {
            if (waited.compareTo(lasting) < 0) {
                throw new FileSystemException(FILE.toString(), null, reason);
            }
            return "opened";
        });
    }

    @Test
    void shouldOutlastAShortage() throws IOException {
        assertThat(open("Too many open files", Duration.ofSeconds(5))).isEqualTo("opened");
    }

    @Test
    void shouldGiveUpAfterThirtySecondsAndNameTheCause() {
        assertThatThrownBy(() -> open("Too many open files in system", Duration.ofDays(1)))
                .isInstanceOf(OutOfDescriptorsException.class)
                .hasMessageContaining("ulimit -n");
        assertThat(waited).hasSeconds(30);
    }

    @Test
    void shouldPassOnAFailureOfTheDiskAtOnce() {
        assertThatThrownBy(() -> open("Input/output error", Duration.ofDays(1)))
                .isInstanceOf(FileSystemException.class);
        assertThat(waited).isZero();
    }
}
