package io.tidemark.bench.silence;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** librdkafka, in a process that runs {@code rdkafka.py}. */
final class RdKafkaClient implements LoadClient {
    /** As in docs/kafka.md. */
    static final Map<String, Object> TUNED = Map.of(
            "socket.timeout.ms", "3000", "request.timeout.ms", "3000", "socket.connection.setup.timeout.ms", "3000");

    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

    private final Process process;
    private final Listener listener;
    private final Path log;

    /** The interpreter that has the module {@code confluent_kafka}, and the script. */
    record Program(String python, Path script) {}

    RdKafkaClient(Program program, String topic, Map<String, Object> settings, Listener listener) throws IOException {
        this.listener = listener;
        List<String> command = new ArrayList<>(List.of(
                program.python(),
                program.script().toString(),
                topic,
                Integer.toString(Operator.PARTITIONS.size()),
                Integer.toString(Ledger.RECORD_BYTES)));
        Operator.KAFKA_BOOTSTRAP.forEach((key, value) -> command.add(key + "=" + value));
        settings.forEach((key, value) -> command.add(key + "=" + value));
        log = program.script().resolveSibling("rdkafka.log");
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    @Override
    public void send(int partition, int id) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8)
                .append(partition + " " + id + "\n")
                .flush();
    }

    @Override
    public void poll() throws IOException {
        if (!process.isAlive()) {
            throw new IOException("librdkafka's process has ended; see " + log);
        }
        BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        while (lines.ready()) {
            String[] words = Objects.requireNonNull(lines.readLine()).split(" ", -1);
            listener.on(Ledger.Event.valueOf(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2]));
        }
        Waiting.pause(LOOK_AGAIN);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
