package io.tidemark.core.io;

import java.io.IOException;
import java.nio.file.Path;

/** Counts the reads and writes that the calling thread asks of Linux. */
final class ThreadCalls {
    private static final int REPETITIONS = 1_000;

    @FunctionalInterface
    interface Operation {
        void run() throws IOException;
    }

    private ThreadCalls() {}

    /** Of one operation. The mean is rounded down, because the count itself and the loading of classes read too. */
    static long of(Operation operation) throws IOException {
        long before = soFar();
        for (int i = 0; i < REPETITIONS; i++) {
            operation.run();
        }
        return (soFar() - before) / REPETITIONS;
    }

    private static long soFar() throws IOException {
        return java.nio.file.Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                .filter(line -> line.startsWith("sysc"))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }
}
