package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.bench.compare.Usage.Cpu;
import io.tidemark.core.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcFsTest {
    @TempDir
    private Path root;

    private ProcFs proc;

    @BeforeEach
    void setUp() throws IOException {
        proc = new ProcFs(root);
        busy(0);
    }

    private void busy(long userTicks) throws IOException {
        Files.writeString(root.resolve("stat"), "cpu  " + userTicks + " 0 0 77 88 0 0 99 0 0\ncpu0 1 2 3\n");
    }

    private void task(String path, String name, long userTicks, long systemTicks) throws IOException {
        String stat = "1 (" + name + ") S 1 1 1 0 -1 0 0 0 0 0 " + userTicks + " " + systemTicks + " 5 6 20 0 9\n";
        Files.writeString(Files.createDirectories(root.resolve(path)).resolve("stat"), stat);
    }

    @Test
    void shouldTakeABacklogForColdOnlyIfItsBytesCameFromTheDisk() throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("7")).resolve("io"), "rchar: 9000\nread_bytes: 1100\n");
        long readBytes = proc.diskReadBytes(7);

        assertThat(CatchUpRunner.diskReadPercent(readBytes, 1000)).isEqualTo(110);
        assertThatThrownBy(() -> CatchUpRunner.diskReadPercent(readBytes, 1200)).hasMessageContaining("not cold");
        assertThatThrownBy(() -> CatchUpRunner.diskReadPercent(readBytes, 0)).hasMessageContaining("no record");
    }

    @Test
    void shouldReadTicksBehindANameWithParentheses() throws IOException {
        // given
        task("4711", "a (b) c", 42, 7);

        // then
        assertThat(proc.ticks(4711)).hasValue(new ProcFs.Ticks("a (b) c", 42, 7));
        assertThat(proc.ticks(4712)).isEmpty();
    }

    @Test
    void shouldCountNeitherIdleNorWaitingNorStolenTimeAsBusy() throws IOException {
        // given
        Files.writeString(root.resolve("stat"), "cpu  1 20 300 7 7 4000 50000 7 7 7\n");

        // then
        assertThat(proc.busyTicks()).isEqualTo(54_321);
    }

    @Test
    void shouldReadTheNanosecondsOfEachThreadThatIsStillThere() throws IOException {
        // given
        task("4711/task/1", "kafka-io-3-1", 1, 1);
        Files.writeString(root.resolve("4711/task/1/schedstat"), "26431089 208835656 4460\n");
        task("4711/task/2", "exits", 1, 1);

        // then
        assertThat(proc.runTimes(4711)).isEqualTo(Map.of(1L, new ProcFs.RunTime("kafka-io-3-1", 26_431_089)));
    }

    @Test
    void shouldReadThePeakOfMemory() throws IOException {
        // given
        Path directory = Files.createDirectories(root.resolve("4711"));
        Files.writeString(directory.resolve("status"), "Name:\tjava\nVmHWM:\t 1153434 kB\nVmRSS:\t 1000 kB\n");

        // then
        assertThat(proc.peakRssMib(4711)).hasValue(1153434 / 1024.0);
        assertThat(proc.peakRssMib(4712)).isEmpty();
    }

    @Test
    void shouldTellClusterClientAndOthersApartAlsoWhenABrokerDies() throws IOException {
        // given two brokers and a client that have worked before, on two cores that count hundredths
        task("4711", "java", 1_000, 0);
        task("4712", "java", 500, 500);
        task("4712/task/1", "peer-out-1-1", 400, 400);
        task("99", "java", 70, 0);
        ManualClock clock = new ManualClock();
        CpuMeter meter = new CpuMeter(proc, clock, new CpuMeter.Machine(2, 100), List.of(4711L, 4712L), 99);

        // when one works on and dies, the other starts threads, and the client and somebody else work
        task("4711", "java", 1_100, 0);
        meter.sample();
        Files.delete(root.resolve("4711").resolve("stat"));
        task("4712", "java", 575, 525);
        task("4712/task/1", "peer-out-1-1", 425, 425);
        task("4712/task/2", "peer-out-1-2", 25, 0);
        task("4712/task/3", "C1 CompilerThre", 25, 0);
        task("99", "java", 170, 50);
        busy(100 + 100 + 150 + 50);
        clock.advance(Duration.ofSeconds(2));
        Usage usage = meter.usage();

        // then
        Map<String, Cpu> threads = Map.of("peer-out", new Cpu(0.5, 0.25), "C1 CompilerThre", new Cpu(0.25, 0));
        assertThat(usage).isEqualTo(new Usage(2, new Cpu(1.75, 0.25), threads, 1.5, 12.5));
        assertThat(usage.compilerPercent()).isEqualTo(12.5);
    }
}
