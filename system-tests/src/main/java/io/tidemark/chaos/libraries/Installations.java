package io.tidemark.chaos.libraries;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.workload.NewestKafkaClient;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Where the client libraries are.
 *
 * @param python one that has confluent_kafka
 * @param cache as build-tools/kafka-clients.sh fills it
 */
public record Installations(Path python, Path cache) {
    private static final String KAFKAJS = "kafkajs-2.2.4/node_modules/kafkajs";
    private static final String OLD_JAVA = "kafka-clients-2.8.2/kafka-clients-2.8.2.jar";

    /** Throws {@link IllegalArgumentException} that names what is missing. */
    public void requireAll() {
        requireSuccess(
                Shell.quote(python) + " -c 'import confluent_kafka'",
                python + " to have confluent_kafka: install python3-confluent-kafka, or name another with --python");
        requireSuccess("node --version", "Node.js 26");
        for (String name : List.of(KAFKAJS, OLD_JAVA)) {
            if (!Files.exists(cache.resolve(name))) {
                throw new IllegalArgumentException(
                        "--other-clients needs " + cache.resolve(name) + ": see --client-libraries");
            }
        }
        NewestKafkaClient.jar();
    }

    /** What starts a library's driver, which takes the bootstrap servers and the topic. A script is written to the directory. */
    List<String> command(Library library, Path directory) throws IOException {
        return switch (library) {
            case LIBRDKAFKA -> List.of(python.toAbsolutePath().toString(), script("librdkafka.py", directory));
            case KAFKAJS ->
                List.of(
                        "node",
                        script("kafkajs.js", directory),
                        cache.resolve(KAFKAJS).toString());
            case JAVA_OLD -> java(cache.resolve(OLD_JAVA));
            case JAVA_NEW -> java(NewestKafkaClient.jar());
        };
    }

    private static List<String> java(Path client) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                client + File.pathSeparator + System.getProperty("java.class.path"),
                JavaDriver.class.getName());
    }

    private static String script(String name, Path directory) throws IOException {
        Path file = Files.createDirectories(directory).resolve(name);
        try (InputStream text = Objects.requireNonNull(Installations.class.getResourceAsStream(name))) {
            Files.copy(text, file);
        }
        return file.toString();
    }

    private static void requireSuccess(String script, String what) {
        try {
            Shell.run(script);
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException("--other-clients needs " + what, e);
        }
    }
}
