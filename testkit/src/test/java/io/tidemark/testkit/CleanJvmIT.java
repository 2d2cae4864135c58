package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a JVM of its own, because classes change global state when they are first loaded. It has neither JUnit nor Logback. */
final class CleanJvmIT {
    @Test
    void shouldLeaveNothingInTheJvm(@TempDir Path directory) throws Exception {
        String path = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.matches(".*(junit-|logback-)[^/]*\\.jar"))
                .collect(Collectors.joining(File.pathSeparator));
        Path output = directory.resolve("output");
        Path temporary = Files.createDirectory(directory.resolve("with a space"));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx128m",
                        "-Djava.io.tmpdir=" + temporary,
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "-cp",
                        path,
                        Program.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        assertThat(temporary).isEmptyDirectory();
    }

    static final class Program {
        /** The JDK's own threads, which it starts when they are first needed and keeps. */
        private static final String OF_THE_JDK =
                "CompletableFutureDelayScheduler|ForkJoinPool.commonPool.*|Attach Listener";

        private Program() {}

        public static void main(String[] arguments) throws Exception {
            Map<Object, Object> properties = Map.copyOf(System.getProperties());
            Set<Thread> threads = Thread.getAllStackTraces().keySet();

            try (TidemarkCluster cluster = TidemarkCluster.builder().start()) {
                cluster.createTopic("topic", 1);
                cluster.kill(1);
                cluster.start(1);
                Clients.produce(cluster, "topic", "value");
            }

            // The JDK sets this one when the default time zone is first read.
            System.clearProperty("user.timezone");
            assertThat(System.getProperties()).containsExactlyInAnyOrderEntriesOf(properties);
            assertThat(Thread.getDefaultUncaughtExceptionHandler()).isNull();
            assertThat(shutdownHooks())
                    .allMatch(hook -> hook.getClass().getName().startsWith("java.util.logging."));
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(10))
                    .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                            .filteredOn(thread -> !threads.contains(thread)
                                    && !thread.getName().matches(OF_THE_JDK))
                            .isEmpty());
        }

        private static Set<?> shutdownHooks() throws ReflectiveOperationException {
            Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
            hooks.setAccessible(true);
            return ((Map<?, ?>) hooks.get(null)).keySet();
        }
    }
}
