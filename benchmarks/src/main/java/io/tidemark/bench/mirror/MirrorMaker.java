package io.tidemark.bench.mirror;

import com.google.gson.Gson;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.cli.support.Pause;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** MirrorMaker 2 as connectors of one Connect worker, so that all rounds share one warm JVM. */
final class MirrorMaker implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String CONVERTER = "org.apache.kafka.connect.converters.ByteArrayConverter";
    private static final int FIRST_ERROR = 300;

    private final String source;
    private final String target;
    private final String url;
    private final Process process;
    private final HttpClient http = HttpClient.newHttpClient();

    /** Starts the worker, and returns when it takes connectors. The addresses are bootstrap servers. */
    MirrorMaker(Path jars, Path directory, String source, String target) throws IOException {
        this.source = source;
        this.target = target;
        url = "http://127.0.0.1:" + FreePorts.of(new SystemRandomness()).find(1).getFirst();
        Path settings = Files.write(
                directory.resolve("worker.properties"),
                List.of(
                        "bootstrap.servers=" + target,
                        "listeners=" + url,
                        "key.converter=" + CONVERTER,
                        "value.converter=" + CONVERTER,
                        "header.converter=" + CONVERTER,
                        "offset.storage.file.filename=" + directory.resolve("offsets"),
                        "plugin.discovery=service_load",
                        // By default it sends batches of 16 KiB, one at a time.
                        "producer.batch.size=262144",
                        "producer.linger.ms=20",
                        "producer.enable.idempotence=true",
                        "producer.max.in.flight.requests.per.connection=5",
                        "producer.send.buffer.bytes=-1"));
        Path log = directory.resolve("out.log");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms1g",
                        "-Xmx1g",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        jars + "/*",
                        "org.apache.kafka.connect.cli.ConnectStandalone",
                        settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!Pause.until(() -> !process.isAlive() || isReady(), PATIENCE) || !process.isAlive()) {
            close();
            throw new IllegalStateException("MirrorMaker's worker did not start: see " + log);
        }
    }

    private boolean isReady() {
        return http.sendAsync(request("/health").build(), HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null && response.statusCode() < FIRST_ERROR)
                .join();
    }

    /** Begins to copy the topic to {@code ALIAS.TOPIC}. */
    void start(String alias, String topic, int tasks) throws IOException, InterruptedException {
        Map<String, String> settings = new TreeMap<>();
        settings.put("connector.class", "org.apache.kafka.connect.mirror.MirrorSourceConnector");
        settings.put("source.cluster.alias", alias);
        settings.put("source.cluster.bootstrap.servers", source);
        settings.put("target.cluster.alias", "target");
        settings.put("target.cluster.bootstrap.servers", target);
        settings.put("topics", topic);
        settings.put("tasks.max", Integer.toString(tasks));
        settings.put("replication.factor", "3");
        settings.put("sync.topic.acls.enabled", "false");
        settings.put("source.consumer.max.partition.fetch.bytes", Integer.toString(4 << 20));
        settings.put("source.consumer.max.poll.records", "2000");
        settings.put("source.consumer.receive.buffer.bytes", "-1");
        send(request("/connectors/" + alias + "/config")
                .PUT(HttpRequest.BodyPublishers.ofString(new Gson().toJson(settings))));
    }

    void stop(String alias) throws IOException, InterruptedException {
        send(request("/connectors/" + alias).DELETE());
    }

    /** The processor time that the worker has used since it started. */
    Duration cpu() {
        return process.info().totalCpuDuration().orElseThrow(() -> new IllegalStateException("MirrorMaker has exited"));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .timeout(PATIENCE)
                .header("Content-Type", "application/json");
    }

    private void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= FIRST_ERROR) {
            throw new IllegalStateException("MirrorMaker refused " + response.request() + ": " + response.body());
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
