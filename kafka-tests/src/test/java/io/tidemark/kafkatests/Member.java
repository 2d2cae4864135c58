package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A running consumer in a group. It starts at the earliest offset and commits automatically. Its session outlasts a test's patience, so a
 * group that goes on without it was told that it left.
 *
 * @param output PARTITION@OFFSET for each record that it has read; from Java's client also "revoked PARTITION"
 * @param stop closes the consumer, and fails if that or anything before it failed
 * @param kill ends it without a check
 */
record Member(Callable<List<String>> output, AutoCloseable stop, Runnable kill) {
    /** Runs the command {@code member} of a {@link Driver}. */
    static Member process(List<String> driver, String arguments, Path directory) throws IOException {
        Path in = Files.writeString(Files.createTempFile(directory, "member", ".in"), "member " + arguments + "\n");
        Path out = Files.createTempFile(directory, "member", ".out");
        Path err = Files.createTempFile(directory, "member", ".err");
        Process process = new ProcessBuilder(driver)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        return new Member(
                () -> Files.readAllLines(out),
                () -> {
                    process.destroy();
                    assertThat(process.waitFor(1, TimeUnit.MINUTES) ? process.exitValue() : -1)
                            .as(Files.readString(err))
                            .isZero();
                },
                process::destroyForcibly);
    }

    /** Runs a {@link JavaMember} with the version of Kafka's client that the loader has. */
    static Member java(ClassLoader loader, Map<String, Object> settings, String subscription) {
        return thread(
                loader,
                (output, stopped) -> loader.loadClass(JavaMember.class.getName())
                        .getMethod("run", Map.class, String.class, List.class, AtomicBoolean.class)
                        .invoke(null, settings, subscription, output, stopped));
    }

    /** A consumer's loop. */
    interface Loop {
        void run(List<String> output, AtomicBoolean stopped) throws Exception;
    }

    static Member thread(ClassLoader loader, Loop loop) {
        List<String> output = new CopyOnWriteArrayList<>();
        AtomicBoolean stopped = new AtomicBoolean();
        FutureTask<List<String>> task = new FutureTask<>(() -> {
            loop.run(output, stopped);
            return output;
        });
        Thread thread = new Thread(task, "member");
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return new Member(
                () -> task.isDone() ? task.get() : output,
                () -> {
                    stopped.set(true);
                    task.get(1, TimeUnit.MINUTES);
                },
                () -> stopped.set(true));
    }

    List<String> records() throws Exception {
        return output.call().stream().filter(line -> line.contains("@")).toList();
    }

    List<String> revocations() throws Exception {
        return output.call().stream().filter(line -> line.startsWith("revoked")).toList();
    }
}
