package io.tidemark.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.runtime.EventLoops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stuck is told from slow. One check is a second; time passes inside the file operations and tasks of this thread. */
final class VitalsTest {
    private static final Path DATA = Path.of("/data");
    private static final Path OTHER = Path.of("/other");
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final Vitals vitals = new Vitals();
    private final List<String> stalls = new ArrayList<>();
    private Runnable duringDelete = () -> {};
    private Files files = new SimDisk();

    @BeforeEach
    void start() throws IOException {
        files.createDirectory(DATA);
        files.createDirectory(OTHER);
        Files slow = new ForwardingFiles(files) {
            @Override
            public void delete(Path path) {
                duringDelete.run();
            }
        };
        files = vitals.watch(slow, List.of(DATA, OTHER));
        vitals.watchdog().start(scheduler, TIMEOUT, stall -> stalls.add(stall.orElse("well")));
    }

    @Test
    void shouldFindAHungDirectoryThoughAnotherOneWorks() throws IOException {
        duringDelete = () -> passWithFsyncsOf(OTHER);

        files.delete(DATA.resolve("segment"));
        scheduler.advance(TIMEOUT);

        assertThat(stalls).containsExactly("no progress in log directory /data", "well");
    }

    @Test
    void shouldNotBlameALongOperationOnADiskThatCompletesFsyncs() throws IOException {
        duringDelete = () -> passWithFsyncsOf(DATA);

        files.delete(DATA.resolve("segment"));

        assertThat(stalls).isEmpty();
    }

    @Test
    void shouldFindAThreadOnlyOnceItCompletesNoMoreFileOperations() throws IOException {
        List<Runnable> queue = new ArrayList<>();
        vitals.watch("commands", queue::add);
        scheduler.advance(Duration.ofSeconds(1));
        queue.remove(0).run();
        duringDelete = () -> scheduler.advance(Duration.ofSeconds(4));

        for (int file = 0; file < 10; file++) {
            files.delete(DATA.resolve("segment"));
        }
        assertThat(stalls).isEmpty();

        scheduler.advance(TIMEOUT.plusSeconds(1));
        assertThat(stalls).containsExactly("no progress in thread commands");
        assertThat(queue).as("heartbeats do not pile up").hasSize(1);
    }

    @Test
    void shouldNotBlameAThreadThatWaitsForAPoolThatMakesProgress() {
        vitals.watch("commands", firstOnly());
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            for (int second = 0; second < 20; second++) {
                scheduler.advance(Duration.ofSeconds(1));
                CompletableFuture.runAsync(() -> fsync(DATA), vitals.delegated(pool))
                        .join();
            }
            assertThat(stalls).isEmpty();

            scheduler.advance(TIMEOUT.plusSeconds(1));
            assertThat(stalls).containsExactly("no progress in thread commands");
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void shouldNotBlameALoopThatWorksThroughABacklog() {
        ManualEventLoops loops = new ManualEventLoops(scheduler);
        EventLoops.Loop loop =
                vitals.watch(loops, List.of("agreement"), name -> false).open("agreement");
        loops.advance(Duration.ofSeconds(1));
        IntStream.range(0, 30).forEach(task -> loop.execute(() -> {}));

        for (int task = 0; task < 30; task++) {
            scheduler.advance(Duration.ofSeconds(1));
            loops.runOne();
        }
        assertThat(stalls).isEmpty();

        scheduler.advance(TIMEOUT.plusSeconds(1));
        assertThat(stalls).containsExactly("no progress in thread agreement");
    }

    @ParameterizedTest
    @CsvSource({
        "append, 0.log, true",
        "append, 0.log.9.cleaned, false",
        "append, checkpoint, false",
        "force, 0.log, false"
    })
    void shouldApplyTheShortLimitOnlyToAppendsToSegments(String operation, String file, boolean urgent)
            throws IOException {
        List<Boolean> found = new ArrayList<>();
        Runnable check = () -> found.add(vitals.watchdog().checkUrgent(2).isPresent());
        Files disk = new SimDisk();
        disk.createDirectory(DATA);
        FaultPlan plan = FaultPlan.parse(operation + ":*:slow=1");
        Files slow = new FaultFiles(disk, plan, delay -> IntStream.range(0, 3).forEach(round -> check.run()));

        try (FileHandle handle = vitals.watch(slow, List.of(DATA)).openForAppend(DATA.resolve(file))) {
            for (int batch = 0; batch < 2; batch++) {
                handle.append(ByteBuffer.allocate(1));
                handle.force();
            }
        }
        check.run();

        assertThat(found).containsExactly(false, false, urgent, false, false, urgent, false);
    }

    @Test
    void shouldApplyTheShortLimitOnlyToUrgentThreads() {
        vitals.watch("commands", firstOnly());
        vitals.watchUrgent("requests", firstOnly());

        assertThat(vitals.watchdog().checkUrgent(1)).isEmpty();
        assertThat(vitals.watchdog().checkUrgent(1)).contains("no progress in thread requests");
        assertThat(vitals.watchdog().hasUrgentStall(1)).isTrue();
        assertThat(vitals.watchdog().hasUrgentStall(2)).isFalse();
        scheduler.advance(TIMEOUT.plusSeconds(1));
        assertThat(stalls).containsExactly("no progress in thread commands, thread requests");
    }

    /** A thread that runs the first heartbeat, and is busy from then on. */
    private static Executor firstOnly() {
        AtomicBoolean first = new AtomicBoolean(true);
        return task -> {
            if (first.getAndSet(false)) {
                task.run();
            }
        };
    }

    private void passWithFsyncsOf(Path directory) {
        for (int second = 0; second < 20; second++) {
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture.runAsync(() -> fsync(directory)).join();
        }
    }

    private void fsync(Path directory) {
        try {
            files.forceDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
