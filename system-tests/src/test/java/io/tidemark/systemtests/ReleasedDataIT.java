package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens what the release stored: two brokers' log directories, ZooKeeper's data and a plan file, written by {@code
 * build-tools/write-released-data}. The archive's {@code expected} directory holds what the release read from them.
 */
final class ReleasedDataIT {
    private static final Path FORMAT_1 = Path.of("src/test/resources/released/format-1.tar.gz");
    private static final Map<String, Integer> RECORDS =
            Map.of("plain", 370, "compacted", 57, "moving", 50, "planned", 50);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path cluster;

    private CommandLine tidemark;
    private String bootstrap;

    @AfterEach
    void stop() {
        if (bootstrap != null) {
            tidemark.run("dev", "stop", "--dir", cluster.toString());
        }
    }

    @Test
    void shouldOpenFormat1WholeBeforeAndAfterTheFormatIsRaised() throws Exception {
        // given
        Process tar = new ProcessBuilder("tar", "-xzf", FORMAT_1.toString(), "-C", cluster.toString()).start();
        assertThat(tar.waitFor()).isZero();
        tidemark = new CommandLine(cluster);
        tidemark.run("log", "verify", cluster.resolve("broker-1/data").toString());

        // when, then
        start();
        assertWhole(1);

        assertThat(tidemark.execute("cluster", "upgrade-format", bootstrap).err())
                .contains("not confirmed");
        assertThat(run("cluster", "upgrade-format", "--dry-run"))
                .contains("would raise the storage format from 1 to 2");
        assertThat(upgradeFormat()).isEqualTo("{\"previousStorageFormat\":1,\"storageFormat\":2,\"changed\":true}");
        await().untilAsserted(
                        () -> assertThat(List.of(meta(1), meta(2))).allMatch(text -> text.startsWith("version=2\n")));
        for (String topic : RECORDS.keySet()) {
            assertSameRecords(topic);
        }

        stop();
        start();
        assertThat(upgradeFormat()).isEqualTo("{\"previousStorageFormat\":2,\"storageFormat\":2,\"changed\":false}");
        assertWhole(2);
        assertPlanApplies();
        assertLogContinues();
    }

    /** Without the cleaner, which would be free to remove more than the release had. */
    private void start() {
        tidemark.run(
                "dev", "start", "--brokers", "2", "--dir", cluster.toString(), "--config", "log.cleaner.threads=0");
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(cluster);
        run("cluster", "health", "--wait-healthy", "--timeout=60s");
    }

    private String upgradeFormat() {
        return tidemark.json("cluster", "upgrade-format", "--yes", "-o", "json", bootstrap)
                .toString();
    }

    private String meta(int broker) throws IOException {
        return Files.readString(cluster.resolve("broker-" + broker + "/data/meta.properties"));
    }

    private void assertWhole(int format) throws IOException {
        assertThat(tidemark.json("cluster", "info", "-o", "json", bootstrap)
                        .get("storageFormat")
                        .getAsInt())
                .isEqualTo(format);
        for (String topic : RECORDS.keySet()) {
            assertSameTopic(topic);
            assertSameRecords(topic);
        }
        assertThat(JsonParser.parseString(run("acl", "list", "-o", "json")))
                .isEqualTo(JsonParser.parseString(expected("acls.json")));
        assertThat(run("config", "get", "broker", "1", "log.retention.ms").strip())
                .isEqualTo("-1");
        assertThat(run("config", "get", "broker", "2", "log.retention.bytes").strip())
                .isEqualTo("50000000000");
        assertThat(run("reassign", "status", expected("reassignment").strip(), "-o", "json"))
                .contains("hard-paused", "moving");
    }

    private void assertSameTopic(String topic) throws IOException {
        JsonObject released = JsonParser.parseString(expected(topic + ".json")).getAsJsonObject();
        JsonObject now = tidemark.json("topic", "describe", topic, "-o", "json", bootstrap);
        assertThat(now.get("topicId")).isEqualTo(released.get("topicId"));
        assertThat(now.get("configs")).isEqualTo(released.get("configs"));
        assertThat(replicas(now)).isEqualTo(replicas(released));
    }

    /** A later version may print more keys of a record. */
    private void assertSameRecords(String topic) throws IOException {
        List<JsonObject> released = objects(expected(topic + ".jsonl"));
        List<JsonObject> now = objects(run("consume", topic, "-o", "start", "-e", "--output", "jsonl"));
        now.forEach(record -> record.keySet().retainAll(released.get(0).keySet()));
        assertThat(now).hasSize(RECORDS.get(topic)).containsExactlyInAnyOrderElementsOf(released);
    }

    /** The plan names the partition epoch of its day, and the restart has raised that. */
    private void assertPlanApplies() throws IOException {
        run("reassign", "apply", "-f", cluster.resolve("plan.json").toString(), "--yes", "--wait");
        assertThat(replicas(tidemark.json("topic", "describe", "planned", "-o", "json", bootstrap)))
                .containsExactly("[1,2]");
    }

    private void assertLogContinues() throws IOException {
        Path lines = Files.writeString(cluster.resolve("lines"), "after the upgrade\n");
        run("produce", "plain", "-p", "0", "--from-file", lines.toString());
        assertThat(run("consume", "plain", "-p", "0", "-o", "199", "-e", "-f", "%o %v\\n"))
                .isEqualTo("199 value-398\n200 after the upgrade\n");
    }

    private String run(String... arguments) {
        return tidemark.run(
                Stream.concat(Stream.of(arguments), Stream.of(bootstrap)).toArray(String[]::new));
    }

    private String expected(String name) throws IOException {
        return Files.readString(cluster.resolve("expected").resolve(name));
    }

    private static List<JsonObject> objects(String lines) {
        return lines.lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
    }

    private static List<String> replicas(JsonObject topic) {
        List<String> replicas = new ArrayList<>();
        for (JsonElement partition : topic.getAsJsonArray("partitions")) {
            replicas.add(partition.getAsJsonObject().get("replicas").toString());
        }
        return replicas;
    }
}
