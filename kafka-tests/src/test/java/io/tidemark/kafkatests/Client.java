package io.tidemark.kafkatests;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The clients of Kafka that are tested, and what each of them can do. */
enum Client {
    JAVA_NEWEST,
    JAVA_OLDEST,
    KCAT,
    KAFKA_PYTHON,
    CONFLUENT_KAFKA,
    KAFKAJS;

    static final List<String> ALL_CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    /** Debian's, which has the packages. */
    private static final String PYTHON = "/usr/bin/python3";

    List<String> codecs() {
        return this == KAFKAJS ? List.of("none", "gzip") : ALL_CODECS;
    }

    List<String> acks() {
        return this == KAFKA_PYTHON ? List.of("0", "1", "all") : List.of("0", "1", "all", "idempotent");
    }

    boolean sendsNullHeaderValues() {
        return this != KAFKA_PYTHON && this != KAFKAJS;
    }

    boolean setsTimestamps() {
        return this != KCAT;
    }

    Driver driver(String bootstrap) {
        return this == JAVA_NEWEST ? new JavaDriver(bootstrap) : process(command(bootstrap));
    }

    /** Starts the driver as a process. */
    List<String> command(String bootstrap) {
        return switch (this) {
            case JAVA_NEWEST -> throw new IllegalStateException("the newest client runs in this JVM");
            case JAVA_OLDEST -> oldestJava(bootstrap);
            case KCAT -> python("kcat", "command -v kcat", bootstrap);
            case KAFKA_PYTHON ->
                python("kafka-python", PYTHON + " -c 'import kafka, lz4, snappy, zstandard'", bootstrap);
            case CONFLUENT_KAFKA -> python("confluent-kafka", PYTHON + " -c 'import confluent_kafka'", bootstrap);
            case KAFKAJS -> node("kafkajs", bootstrap);
        };
    }

    /** Starts a {@link Member} that produces without a pause. It takes TOPIC CLIENT_ID VALUE_BYTES. */
    List<String> endlessProducer(String bootstrap) {
        return switch (this) {
            case CONFLUENT_KAFKA -> python("endless-producer", PYTHON + " -c 'import confluent_kafka'", bootstrap);
            case KAFKAJS -> node("endless-producer", bootstrap);
            default -> throw new IllegalStateException(this + " has no endless producer");
        };
    }

    /** Runs a function of first-attempts.py. */
    static List<String> firstAttempt(String bootstrap, String function, String name) {
        List<String> command =
                new ArrayList<>(python("first-attempts", PYTHON + " -c 'import confluent_kafka'", bootstrap));
        command.addAll(List.of(function, name));
        return command;
    }

    private static List<String> oldestJava(String bootstrap) {
        List<String> command = new ArrayList<>(Clients.kafka(Clients.OLDEST, JavaDriver.class.getName(), bootstrap));
        int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, command.get(classPath) + File.pathSeparator + testClasses());
        return command;
    }

    private static List<String> python(String name, String probe, String bootstrap) {
        Clients.require(Program.run(List.of("sh", "-c", probe)).status() == 0, name);
        return List.of(PYTHON, "-B", script(name + ".py"), bootstrap);
    }

    private static List<String> node(String name, String bootstrap) {
        return List.of(
                "node", script(name + ".js"), bootstrap, Clients.kafkajs().toString());
    }

    private static Driver process(List<String> command) {
        return commands -> Program.run(command, String.join("\n", commands) + "\n")
                .succeeded()
                .lines()
                .toList();
    }

    private static String script(String name) {
        return testClasses().resolve("drivers").resolve(name).toString();
    }

    static Path testClasses() {
        return Path.of(System.getProperty("basedir"), "target", "test-classes");
    }
}
