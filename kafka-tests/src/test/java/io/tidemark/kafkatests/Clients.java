package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Where {@code build-tools/kafka-clients.sh} puts the clients. A missing one skips a test, or fails it in CI. */
public final class Clients {
    public static final String OLDEST = "3.9.1";
    public static final String NEWEST = "4.4.0";

    private Clients() {}

    /** The directory with the jars of that version's clients, tools and broker. */
    public static Path jars(String version) {
        return provided("kafka-" + version);
    }

    /** Loads that version's classes, and the tests' own against them, apart from this JVM's class path. The caller closes it. */
    static URLClassLoader loader(String version) throws IOException {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> files = Files.list(jars(version))) {
            for (Path jar : files.toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        urls.add(Client.testClasses().toUri().toURL());
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** As {@link #loader}, for the client 2.8.2 alone. It takes only its logging from a later version. */
    static URLClassLoader oldClientLoader() throws IOException {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> later = Files.list(jars(OLDEST))) {
            for (Path jar : later.filter(file -> file.getFileName().toString().startsWith("slf4j-api"))
                    .toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        urls.add(provided("kafka-clients-2.8.2")
                .resolve("kafka-clients-2.8.2.jar")
                .toUri()
                .toURL());
        urls.add(Client.testClasses().toUri().toURL());
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** The command that runs a main class of that version of Kafka. */
    public static List<String> kafka(String version, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jars(version) + "/*",
                mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The command that runs a main class of these tests with the newest version. */
    static List<String> newestWithTests(Class<?> main, String... arguments) {
        List<String> command = kafka(NEWEST, main.getName(), arguments);
        int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, command.get(classPath) + File.pathSeparator + Client.testClasses());
        return command;
    }

    /** The settings with which a Java client logs in. */
    public static Map<String, Object> login(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return Map.of(
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                        .formatted(module, user, password));
    }

    /** The directory of the module kafkajs. */
    public static Path kafkajs() {
        return provided("kafkajs-2.2.4").resolve("node_modules/kafkajs");
    }

    /** The directory with the library and the header of a librdkafka that has a share consumer. Only slow tests get it. */
    static Path librdkafka() {
        return provided("librdkafka-2.16.0");
    }

    /** Skips the test unless {@code present}; in CI, fails it. */
    public static void require(boolean present, String client) {
        String message = client + " is missing; ./test --all installs it";
        if (System.getenv("CI") != null) {
            assertThat(present).as(message).isTrue();
        }
        assumeTrue(present, "skipped: " + message);
    }

    private static Path provided(String name) {
        String cache = System.getenv("TIDEMARK_KAFKA_CLIENTS");
        require(cache != null && Files.isDirectory(Path.of(cache, name)), name);
        return Path.of(cache, name);
    }
}
