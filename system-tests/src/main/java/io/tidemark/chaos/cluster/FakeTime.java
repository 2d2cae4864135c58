package io.tidemark.chaos.cluster;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** libfaketime, which shifts the wall clock of a whole process, its libraries included. */
public final class FakeTime {
    /** The key that the settings of a run have if its brokers need the library. */
    public static final String SETTING = "libfaketime";

    private static final String OFFSET_FILE = "FAKETIME_TIMESTAMP_FILE";

    private FakeTime() {}

    /** The library's variant for processes with threads; throws {@link IllegalArgumentException} if it is not installed. */
    public static Path library() {
        // Debian has it below a directory that names the architecture.
        Stream<Path> architectures = Stream.ofNullable(new File("/usr/lib").listFiles())
                .flatMap(Stream::of)
                .map(File::toPath);
        return Stream.concat(
                        Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib").map(Path::of), architectures)
                .map(directory -> directory.resolve("faketime/libfaketimeMT.so.1"))
                .filter(Files::isRegularFile)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "clock-step and clock-at-start need libfaketime: sudo apt-get install libfaketime"));
    }

    /** Makes a process add the offset in that file to its wall clock, and read the file again every second. */
    static Map<String, String> environment(Path offsetFile) {
        return Map.of(
                "LD_PRELOAD",
                library().toString(),
                OFFSET_FILE,
                offsetFile.toString(),
                "FAKETIME_CACHE_DURATION",
                "1",
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // Timed waits go by the monotonic clock, which stays true: they need no correction.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0",
                "NO_FAKE_STAT",
                "1");
    }

    /** Deletes the shared memory that a process with that environment leaves behind when it is killed. */
    static void cleanUp(Map<String, String> environment, long pid) {
        if (environment.containsKey(OFFSET_FILE)) {
            new File("/dev/shm/faketime_shm_" + pid).delete();
            new File("/dev/shm/sem.faketime_sem_" + pid).delete();
        }
    }
}
