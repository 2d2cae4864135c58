package io.tidemark.kafkatests.apps;

import static java.nio.file.StandardOpenOption.APPEND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Program;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Distributed Connect workers that copy a file through a topic, with the connectors of {@code apps/Lines.java}. Round 0 kills the source's worker, and round 1 the sink's. */
final class ConnectApplication extends Application {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "lines";
    private static final String SINK_GROUP = "connect-sink";

    /** The last four shorten waits of 45 s to 5 min, and avoid a scan of the class path. */
    private static final String SETTINGS = """
            bootstrap.servers=%s
            listeners=http://%s
            plugin.path=%s
            group.id=workers
            config.storage.topic=connect-configs
            offset.storage.topic=connect-offsets
            status.storage.topic=connect-status
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            offset.flush.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            consumer.session.timeout.ms=10000
            plugin.discovery=service_load
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Integer, String> addresses = new HashMap<>();
    private final String bootstrap;
    private final Path in;
    private final Path out;

    ConnectApplication(Path directory, Admin admin, String bootstrap) throws Exception {
        super(directory, admin);
        this.bootstrap = bootstrap;
        in = Files.createFile(directory.resolve("in.txt"));
        out = Files.createFile(directory.resolve("out.txt"));
        buildPlugin(directory.resolve("plugins/lines"));
        admin.createTopics(List.of(new NewTopic(TOPIC, 3, (short) 3))).all().get();
    }

    private static void buildPlugin(Path plugin) throws IOException {
        Path services = Files.createDirectories(plugin.resolve("META-INF/services"));
        Files.writeString(services.resolve("org.apache.kafka.connect.source.SourceConnector"), "Lines$Source");
        Files.writeString(services.resolve("org.apache.kafka.connect.sink.SinkConnector"), "Lines$Sink");
        String javac = Path.of(System.getProperty("java.home"), "bin", "javac").toString();
        String jars = Clients.jars(VERSION) + "/*";
        Program.run(List.of(
                        javac,
                        "-proc:none",
                        "-cp",
                        jars,
                        "-d",
                        plugin.toString(),
                        "src/test/resources/apps/Lines.java"))
                .succeeded();
    }

    /** Creates both connectors; may be repeated. */
    void configure() throws Exception {
        put("source", Map.of("connector.class", "Lines$Source", "file", in.toString(), "topic", TOPIC));
        put("sink", Map.of("connector.class", "Lines$Sink", "file", out.toString(), "topics", TOPIC));
    }

    @Override
    List<String> command(int instance, Path home) throws IOException {
        String address =
                "127.0.0.1:" + FreePorts.of(new SystemRandomness()).find(1).get(0);
        addresses.put(instance, address);
        Path file = Files.writeString(
                home.resolve("worker.properties"),
                SETTINGS.formatted(bootstrap, address, directory.resolve("plugins")));
        return Clients.kafka(VERSION, "org.apache.kafka.connect.cli.ConnectDistributed", file.toString());
    }

    @Override
    boolean balanced() throws Exception {
        return new HashSet<>(List.of(worker("source"), worker("sink"))).equals(instances.keySet());
    }

    @Override
    String group(int round) {
        return round == 0 ? "workers" : SINK_GROUP;
    }

    @Override
    int victim(int round) throws Exception {
        return worker(round == 0 ? "source" : "sink");
    }

    @Override
    void send(int number) throws IOException {
        Files.writeString(in, number + "\n", APPEND);
    }

    @Override
    boolean committed() throws Exception {
        JsonNode position = call(request("source/offsets")).at("/offsets/0/offset/position");
        return position.asLong() == Files.size(in) && consumed(SINK_GROUP, TOPIC);
    }

    @Override
    List<Integer> output() throws IOException {
        return Files.readAllLines(out).stream().map(Integer::valueOf).toList();
    }

    /** The instance that runs the connector's task. */
    private int worker(String connector) throws Exception {
        JsonNode task = call(request(connector + "/tasks/0/status"));
        return instances.keySet().stream()
                .filter(instance -> task.path("state").asText().equals("RUNNING")
                        && task.path("worker_id").asText().equals(addresses.get(instance)))
                .findAny()
                .orElseThrow(() -> new IOException("no live worker runs the " + connector + ": " + task));
    }

    private void put(String connector, Map<String, String> settings) throws Exception {
        call(request(connector + "/config")
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(settings))));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + addresses.get(instances.firstKey()) + "/connectors/" + path))
                .timeout(Duration.ofSeconds(30));
    }

    private JsonNode call(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
