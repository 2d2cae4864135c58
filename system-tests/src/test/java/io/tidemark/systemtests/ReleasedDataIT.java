package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.tiering.format.Marker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens what each release stored: two brokers' log directories, ZooKeeper's data and a plan file, written by {@code
 * build-tools/write-released-data}. An archive's {@code expected} directory holds what its release read from them.
 */
final class ReleasedDataIT {
    private static final Path ARCHIVES = Path.of("src/test/resources/released");
    private static final TopicPartition PLAIN_0 = new TopicPartition("plain", 0);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Map<String, Integer> RECORDS =
            Map.of("plain", 370, "compacted", 57, "moving", 50, "planned", 50);
    /** The archive grows older, and what it holds must not expire. */
    private static final List<String> KAFKA_SETTINGS = List.of(
            "offsets.retention.minutes=" + Integer.MAX_VALUE,
            "transactional.id.expiration.ms=9000000000000",
            "producer.id.expiration.ms=9000000000000",
            "group.consumer.session.timeout.ms=1800000",
            "kafka.security.protocol=SASL_PLAINTEXT");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path cluster;

    private CommandLine tidemark;
    private String bootstrap;

    @AfterEach
    void stop() {
        if (bootstrap != null) {
            CommandLine.killCluster(cluster);
        }
    }

    @Test
    @Tag("slow")
    void shouldOpenFormat1WholeBeforeAndAfterTheFormatIsRaised() throws Exception {
        // given
        unpackAndVerify("format-1.tar.gz");

        // when, then
        start(List.of());
        assertWhole(1);

        assertThat(tidemark.execute("cluster", "upgrade-format", bootstrap).err())
                .contains("not confirmed");
        assertThat(run("cluster", "upgrade-format", "--dry-run"))
                .contains("would raise the storage format from 1 to 4");
        assertThat(run("cluster", "upgrade-format", "--to=2", "--dry-run")).contains("from 1 to 2");
        assertTieringIsRefused();
        assertRaisedFrom(1);
        for (String topic : RECORDS.keySet()) {
            assertSameRecords(topic, RECORDS.get(topic));
        }

        tidemark.run("dev", "stop", "--dir", cluster.toString());
        start(List.of());
        assertThat(upgradeFormat()).isEqualTo("{\"previousStorageFormat\":4,\"storageFormat\":4,\"changed\":false}");
        assertWhole(4);
        assertPlanApplies();
        tierAndEvict("plain");
        assertSameRecords("plain", RECORDS.get("plain"));
        assertLogContinues();
    }

    @Test
    @Tag("slow")
    void shouldOpenFormat2WholeWithGroupsTransactionsAndUsers() throws Exception {
        // given
        unpackWithOpenTransactions("format-2.tar.gz");

        // when
        start(KAFKA_SETTINGS);

        // then
        assertWhole(2);
        assertGroupsTransactionsAndUsers();
        assertThat(List.of(meta(1), meta(2))).allMatch(text -> text.startsWith("version=2\n"));

        assertTieringIsRefused();
        assertRaiseKeepsGroupsTransactionsAndUsers(2, KAFKA_SETTINGS);
        assertWhole(4);
        List<String> uncommitted = ledger("read-uncommitted");
        List<String> committed = ledger("read-committed");
        tierAndEvict("ledger");
        assertThat(ledger("read-uncommitted")).containsExactlyInAnyOrderElementsOf(uncommitted);
        assertThat(ledger("read-committed")).containsExactlyInAnyOrderElementsOf(committed);
    }

    @Test
    void shouldOpenFormat3WholeWithATierAMirrorQuotasAndGroupSettings() throws Exception {
        // given
        unpackWithOpenTransactions("format-3.tar.gz");
        List<String> settings = new ArrayList<>(KAFKA_SETTINGS);
        // The store's marker names the ZooKeeper port of its day, and brokers with another port would take themselves
        // for a clone.
        settings.add("internal.remote.marker.hosts=" + markerHost());

        // when
        start(settings);

        // then
        assertWhole(3);
        assertGroupsTransactionsAndUsers();
        assertQuotasAndGroupSettings();
        assertTierIsRead();
        assertMirrorIsReadWithoutItsSource();
        assertThat(List.of(meta(1), meta(2))).allMatch(text -> text.startsWith("version=3\n"));

        assertRaiseKeepsGroupsTransactionsAndUsers(3, settings);
        assertWhole(4);
        assertQuotasAndGroupSettings();
        assertMirrorIsReadWithoutItsSource();
        // This version adds the other twenty records to the release's tier.
        tierAndEvict("tiered");
        assertSameRecords("tiered", 120);
    }

    /** The release's own output no longer applies, since the checks before the raise have continued its groups and transactions. */
    private void assertRaiseKeepsGroupsTransactionsAndUsers(int format, List<String> settings) throws IOException {
        List<JsonElement> offsets = offsetsOfGroups();
        List<String> committed = ledger("read-committed");

        assertRaisedFrom(format);
        tidemark.run("dev", "stop", "--dir", cluster.toString());
        start(settings);

        assertThat(offsetsOfGroups()).isEqualTo(offsets);
        assertThat(ledger("read-committed")).containsExactlyInAnyOrderElementsOf(committed);
        assertSame("users.json", "user", "list");
        assertSame("group-consumer.json", "group", "describe", "consumer");
        assertSame("pay-1.json", "txn", "describe", "pay-1");
    }

    private List<JsonElement> offsetsOfGroups() {
        return Stream.of("classic", "copier")
                .map(group -> json("group", "describe", group).get("offsets"))
                .toList();
    }

    private void assertQuotasAndGroupSettings() throws IOException {
        assertSame("quotas.json", "quota", "list");
        assertThat(run("config", "get", "group", "billing", "consumer.session.timeout.ms")
                        .strip())
                .isEqualTo("50000");
        assertThat(run("config", "get", "group", "billing", "consumer.heartbeat.interval.ms")
                        .strip())
                .isEqualTo("10000");
    }

    private String markerHost() throws IOException {
        String clusterId = meta(1).lines()
                .filter(line -> line.startsWith("cluster.id="))
                .findFirst()
                .orElseThrow()
                .substring("cluster.id=".length());
        byte[] marker = Files.readAllBytes(cluster.resolve("tier").resolve(Marker.key(clusterId)));
        return Marker.decode(clusterId, ByteBuffer.wrap(marker)).hosts().get(0);
    }

    private void unpackWithOpenTransactions(String archive) throws Exception {
        CommandLine.Result verified = unpackAndVerify(archive);
        assertThat(verified.out() + verified.err())
                .as("open transactions")
                .contains("ledger-1 has 1", "ledger-2 has 1");
    }

    private void assertGroupsTransactionsAndUsers() throws IOException {
        assertSame("users.json", "user", "list");
        assertSame("group-classic.json", "group", "describe", "classic");
        assertSame("group-consumer.json", "group", "describe", "consumer");
        assertSame("pay-1.json", "txn", "describe", "pay-1");
        assertSame("pay-2.json", "txn", "describe", "pay-2");
        assertSame("producers.json", "txn", "describe", "-p", "ledger/0");
        assertSameRecords("ledger", 56);
        assertOpenTransactionTimesOut();
        assertStaticMemberResumes();
        assertTransactionsContinue();
    }

    /** The release has evicted the first hundred records. */
    private void assertTierIsRead() throws IOException {
        assertSameTopic("tiered");
        assertSameRecords("tiered", 120);
        JsonObject tier = json("tier", "status", "tiered")
                .getAsJsonArray("partitions")
                .get(0)
                .getAsJsonObject();
        assertThat(tier.get("localStartOffset").getAsLong()).isEqualTo(100);
    }

    private void assertMirrorIsReadWithoutItsSource() throws IOException {
        assertSameTopic("mirrored");
        assertSameRecords("mirrored", 40);
        JsonObject released =
                firstLink(JsonParser.parseString(expected("link.json")).getAsJsonObject());
        JsonObject now = firstLink(json("mirror", "status", "old"));
        assertThat(now.getAsJsonArray("topics"))
                .map(topic -> topic.getAsJsonObject().get("name").getAsString())
                .containsExactly("mirrored");
        // Lags and problems are not stored.
        released.remove("topics");
        released.remove("problems");
        removeLaterKeys(now, released);
        assertThat(now).isEqualTo(released);
    }

    private static JsonObject firstLink(JsonObject status) {
        return status.getAsJsonArray("links").get(0).getAsJsonObject();
    }

    private void assertTieringIsRefused() {
        CommandLine.Result refused =
                tidemark.execute("topic", "alter", "plain", "-c", "remote.storage.enable=true", "--yes", bootstrap);
        assertThat(refused.status()).isNotZero();
        assertThat(refused.err()).contains("upgrade-format");
    }

    /** Returns when no leader has a record of the topic on its disk. */
    private void tierAndEvict(String topic) {
        run("tier", "init");
        run(
                "topic",
                "alter",
                topic,
                "--yes",
                "-c=remote.storage.enable=true",
                "-c=remote.upload.interval.ms=1000",
                "-c=local.retention.ms=1");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(json("tier", "status", topic).getAsJsonArray("partitions"))
                        .isNotEmpty()
                        .map(JsonElement::getAsJsonObject)
                        .allSatisfy(tier -> {
                            assertThat(tier.get("logEndOffset").getAsLong()).isPositive();
                            assertThat(tier.get("localStartOffset")).isEqualTo(tier.get("logEndOffset"));
                        }));
    }

    private List<String> ledger(String isolation) {
        return run("consume", "ledger", "-o", "start", "-e", "--isolation=" + isolation, "-f", "%p %o %v\\n")
                .lines()
                .toList();
    }

    private void assertRaisedFrom(int format) {
        assertThat(upgradeFormat())
                .isEqualTo("{\"previousStorageFormat\":" + format + ",\"storageFormat\":4,\"changed\":true}");
        await().untilAsserted(
                        () -> assertThat(List.of(meta(1), meta(2))).allMatch(text -> text.startsWith("version=4\n")));
    }

    private CommandLine.Result unpackAndVerify(String archive) throws Exception {
        Process tar = new ProcessBuilder(
                        "tar", "-xzf", ARCHIVES.resolve(archive).toString(), "-C", cluster.toString())
                .start();
        assertThat(tar.waitFor()).isZero();
        tidemark = CommandLine.inThisJvm(cluster);
        CommandLine.Result verified = tidemark.execute(
                "log", "verify", cluster.resolve("broker-1/data").toString());
        assertThat(verified.status()).as("%s", verified).isZero();
        return verified;
    }

    /** Without the cleaner, which would be free to remove more than the release had. */
    private void start(List<String> settings) {
        Stream<String> command = Stream.of(
                "dev",
                "start",
                "--autopilot=advise",
                "--brokers=2",
                "--dir=" + cluster,
                "--config=log.cleaner.threads=0",
                "--config=log.retention.check.interval.ms=200");
        tidemark.run(Stream.concat(command, settings.stream().map(setting -> "--config=" + setting))
                .toArray(String[]::new));
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(cluster);
        run("cluster", "health", "--wait-healthy", "--timeout=60s");
    }

    private String upgradeFormat() {
        return json("cluster", "upgrade-format", "--yes").toString();
    }

    private String meta(int broker) throws IOException {
        return Files.readString(cluster.resolve("broker-" + broker + "/data/meta.properties"));
    }

    private void assertWhole(int format) throws IOException {
        assertThat(json("cluster", "info").get("storageFormat").getAsInt()).isEqualTo(format);
        for (String topic : RECORDS.keySet()) {
            assertSameTopic(topic);
            assertSameRecords(topic, RECORDS.get(topic));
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
        JsonObject now = json("topic", "describe", topic);
        assertThat(now.get("topicId")).isEqualTo(released.get("topicId"));
        assertThat(now.get("configs")).isEqualTo(released.get("configs"));
        assertThat(replicas(now)).isEqualTo(replicas(released));
    }

    /** A later version may print more keys of a record. */
    private void assertSameRecords(String topic, int count) throws IOException {
        List<JsonObject> released = objects(expected(topic + ".jsonl"));
        List<JsonObject> now = objects(run("consume", topic, "-o", "start", "-e", "--output", "jsonl"));
        now.forEach(record -> record.keySet().retainAll(released.get(0).keySet()));
        assertThat(now).hasSize(count).containsExactlyInAnyOrderElementsOf(released);
    }

    /** The plan names the partition epoch of its day, and the restart has raised that. */
    private void assertPlanApplies() throws IOException {
        run("reassign", "apply", "-f", cluster.resolve("plan.json").toString(), "--yes", "--wait");
        assertThat(replicas(json("topic", "describe", "planned"))).containsExactly("[1,2]");
    }

    private void assertLogContinues() throws IOException {
        Path lines = Files.writeString(cluster.resolve("lines"), "after the upgrade\n");
        run("produce", "plain", "-p", "0", "--from-file", lines.toString());
        assertThat(run("consume", "plain", "-p", "0", "-o", "199", "-e", "-f", "%o %v\\n"))
                .isEqualTo("199 value-398\n200 after the upgrade\n");
    }

    /** Its producer is gone. The coordinator must still know all its partitions, and the group its offset. */
    private void assertOpenTransactionTimesOut() throws IOException {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(run("txn", "describe", "pay-open", "-o", "json"))
                        .contains("complete-abort"));
        assertSame("group-copier.json", "group", "describe", "copier");
        try (var copier = consumer("shop", "SCRAM-SHA-256", Map.of("group.id", "copier"))) {
            // This call waits while a transaction has an offset of the partition.
            assertThat(copier.committed(Set.of(PLAIN_0)).get(PLAIN_0).offset()).isEqualTo(8);
        }
    }

    private void assertStaticMemberResumes() {
        try (var member =
                consumer("audit", "SCRAM-SHA-512", Map.of("group.id", "classic", "group.instance.id", "static"))) {
            member.subscribe(List.of("plain"));
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                List<ConsumerRecord<String, String>> records =
                        member.poll(Duration.ofMillis(100)).records(PLAIN_0);
                records.stream()
                        .findFirst()
                        .ifPresent(first -> assertThat(first.offset()).isEqualTo(120));
                return !records.isEmpty();
            });
            assertThat(member.groupMetadata().generationId()).as("no rebalance").isEqualTo(1);
        }
    }

    /** A reader gets past the transaction that was open, and sees neither it nor the aborted ones. */
    private void assertTransactionsContinue() throws IOException {
        Map<String, Object> settings = login("shop", "SCRAM-SHA-512", Map.of("transactional.id", "pay-2"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", 1, null, "after the upgrade"));
            producer.commitTransaction();
        }
        List<String> committed = new ArrayList<>(List.of("1 after the upgrade"));
        for (JsonObject record : objects(expected("ledger.jsonl"))) {
            String value = record.get("value").getAsString();
            if (value.startsWith("committed")) {
                committed.add(record.get("partition") + " " + value);
            }
        }
        assertThat(committed).hasSize(37);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run(
                                        "consume",
                                        "ledger",
                                        "-o",
                                        "start",
                                        "-e",
                                        "--isolation=read-committed",
                                        "-f",
                                        "%p %v\\n")
                                .lines())
                        .containsExactlyInAnyOrderElementsOf(committed));
    }

    private KafkaConsumer<String, String> consumer(String user, String mechanism, Map<String, Object> settings) {
        return new KafkaConsumer<>(
                login(user, mechanism, settings), new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> login(String user, String mechanism, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", CommandLine.kafkaBootstrapOf(cluster));
        all.put("security.protocol", "SASL_PLAINTEXT");
        all.put("sasl.mechanism", mechanism);
        all.put(
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s-password\";"
                        .formatted(ScramLoginModule.class.getName(), user, user));
        return all;
    }

    private void assertSame(String name, String... command) throws IOException {
        JsonElement released = JsonParser.parseString(expected(name));
        JsonElement now = JsonParser.parseString(
                run(Stream.concat(Stream.of(command), Stream.of("-o", "json")).toArray(String[]::new)));
        removeLaterKeys(now, released);
        assertThat(now).as(name).isEqualTo(released);
    }

    private static void removeLaterKeys(JsonElement now, JsonElement released) {
        if (now instanceof JsonObject object && released instanceof JsonObject old) {
            object.keySet().retainAll(old.keySet());
            object.asMap().forEach((key, value) -> removeLaterKeys(value, old.get(key)));
        } else if (now instanceof JsonArray array && released instanceof JsonArray old) {
            for (int i = 0; i < Math.min(array.size(), old.size()); i++) {
                removeLaterKeys(array.get(i), old.get(i));
            }
        }
    }

    private String run(String... arguments) {
        return tidemark.run(
                Stream.concat(Stream.of(arguments), Stream.of(bootstrap)).toArray(String[]::new));
    }

    private JsonObject json(String... arguments) {
        return JsonParser.parseString(run(Stream.concat(Stream.of(arguments), Stream.of("-o", "json"))
                        .toArray(String[]::new)))
                .getAsJsonObject();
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
