package io.tidemark.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A round passes inside each slow file operation. */
final class DiskProbeTest {
    private static final Path DATA = Path.of("/data");
    private static final Path OTHER = Path.of("/other");

    private final Files disk = new SimDisk();
    private final StallWatchdog watchdog = new StallWatchdog();
    private final List<Boolean> rounds = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"append, false, true", "force, true, true", "force, false, false"})
    void shouldWaitOnlyForWhatAcknowledgementsWaitFor(String operation, boolean fsyncs, boolean waits)
            throws IOException {
        start(operation + ":/other/*:slow=1", fsyncs);

        assertThat(watchdog.probeDisks()).isFalse();
        assertThat(watchdog.probeDisks()).isFalse();

        assertThat(rounds).isEqualTo(waits ? List.of(true, true) : List.of());
        assertThat(disk.list(DATA)).isEmpty();
        assertThat(disk.list(OTHER)).isEmpty();
    }

    @Test
    void shouldNotTakeAFailureForAStallAndCleanUpAfterIt() throws IOException {
        start("append:/data/*:times=1", false);

        assertThat(watchdog.probeDisks()).isFalse();
        assertThat(disk.list(DATA)).containsExactly("probe.tmp");
        assertThat(watchdog.probeDisks()).isFalse();
        assertThat(disk.list(DATA)).isEmpty();
    }

    private void start(String faults, boolean fsyncs) throws IOException {
        disk.createDirectory(DATA);
        disk.createDirectory(OTHER);
        Files files = new FaultFiles(disk, FaultPlan.parse(faults), delay -> rounds.add(watchdog.probeDisks()));
        watchdog.probeDisksWith(new DiskProbe(files, List.of(DATA, OTHER), fsyncs, Runnable::run));
    }
}
