package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.Tidemark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * The command line against real brokers. Broker 3 is down. It alone was in sync for the topics "lost" and
 * "offline", and it follows "behind". Tests that change something have a topic of their own.
 */
final class OperatorCommandsIT extends CommandsIT {
    @TempDir
    private Path files;

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        return new ThreeBrokers(
                directory,
                Map.of(
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "offsets.topic.replication.factor",
                        "2",
                        "transaction.state.log.replication.factor",
                        "2",
                        "max.partitions.per.broker",
                        "40",
                        // One case stalls broker 2. A hold-down after that would fail another's preferred election.
                        "broker.unresponsive.timeout.ms",
                        "0"));
    }

    @BeforeAll
    void arrange() throws Exception {
        ok("topic create lost --replica-assignment 3:2 -c min.insync.replicas=1");
        ok("topic create offline --replica-assignment 3:2 -c min.insync.replicas=1");
        ok("topic create behind --replica-assignment 1:3 -c min.insync.replicas=1");
        write("lost", 0, 2);
        brokers.stop(2);
        write("lost", 0, 3);
        brokers.stop(3);
        brokers.start(2);
        awaitLive(1, 2);
        awaitOutput("partition list --offline -o name", "lost/0\noffline/0\n");
        ok("topic create kept --replica-assignment 1:2");
        write("kept", 0, 3);
    }

    @ParameterizedTest
    @CsvSource({
        "topic create kept -r 1, 1, TOPIC_ALREADY_EXISTS",
        "topic create kept --if-not-exists, 0, already exists",
        "topic create other --replica-assignment 1:3 --if-not-exists, 1, INVALID_REPLICA_ASSIGNMENT",
        "topic add-partitions kept --total 0, 1, it cannot shrink",
        "topic add-partitions other --total 2, 1, no topic other",
        "topic describe kept --health, 0, 0 of 1",
        "topic describe behind --health, 2, under-replicated",
        "topic trim kept -p 0 --to 4 --dry-run, 1, to the high watermark 3",
        "topic trim kept -p 0 --to 3 --dry-run, 0, would start at offset 3",
        "topic trim offline -p 0 --to 0 --dry-run --timeout 1, 1, has no live leader",
        "user delete nobody --dry-run, 1, does not exist",
        "cluster controller resign --dry-run --read-only, 0, would resign",
        "cluster upgrade-format, 0, the storage format is already 4",
        "topic delete kept --yes --confirm-name other, 4, not confirmed",
        "partition elect unclean offline --yes, 4, --yes is not enough",
        "partition elect unclean kept, 0, 1 of 1 partitions need no election",
        "partition elect preferred offline, 2, broker 3 is down",
        "partition elect preferred kept/1, 1, no partition kept-1",
        "partition describe offline/0, 0, leader none",
        "broker log-dirs, 0, log-2",
        "broker log-dirs 2 --replicas, 0, offline/0",
        "broker log-dirs 1 3, 1, broker 3 is not live"
    })
    void shouldAnswer(String command, int code, String text) {
        Result result = run(command);
        assertThat(result.out() + result.err()).contains(text);
        assertThat(result.code()).isEqualTo(code);
    }

    @Test
    void shouldGrowTrimElectAndDelete() {
        ok("topic create grown --replica-assignment 1:2");
        assertThat(ok("topic add-partitions grown --total 2 -o json")).contains("{\"partition\":1,\"replicas\":[2,1]}");
        awaitOutput("topic describe grown -o name", "grown/0\ngrown/1\n");
        write("grown", 0, 5);
        write("grown", 1, 3);

        assertThat(ok("topic trim grown --to -150m --dry-run -o name")).isEqualTo("3\n1\n");
        assertThat(ok("topic trim grown --confirm-name grown -o name --to " + Instant.ofEpochMilli(beginMs - HOUR_MS)))
                .isEqualTo("4\n2\n");

        ok("partition transfer-leader grown/1 1");
        assertThat(ok("partition elect preferred grown -o json"))
                .contains("\"partition\":1,\"outcome\":\"elected\",\"leader\":2");

        assertThat(run("topic delete grown", "02", "grown\n").code()).isZero();
        patiently().until(() -> !ok("topic list").contains("grown"));
    }

    // Fails if: the dry run judges by the topic's overrides instead of asking the leader
    @Test
    void shouldRefuseADryRunOfATrimByAnInheritedPolicy() {
        ok("topic create inherits --replica-assignment 2");
        ok("config set cluster --yes log.cleanup.policy=compact");
        try {
            patiently()
                    .untilAsserted(() -> assertThat(run("topic trim inherits --to latest --dry-run")
                                    .err())
                            .contains("is only compacted"));
        } finally {
            ok("config unset cluster --yes log.cleanup.policy");
        }
    }

    @Test
    void shouldCheckAProfilesClusterIdAtZooKeeper(@TempDir Path home) throws IOException {
        Files.writeString(
                home.resolve("profiles"),
                "profiles:\n right: {bootstrap: 'a:1', clusterId: "
                        + admin.clusterId().join() + "}\n wrong: {bootstrap: 'a:1', clusterId: other}");
        CommandLine line = Tidemark.commandLine(Map.of("HOME", home.toString()), home.resolve("profiles"));
        String zooKeeper = "127.0.0.1:" + brokers.zooKeeperPort();

        assertThat(line.execute("zk", "get", "/controller", "-z", zooKeeper, "--profile", "right"))
                .isZero();
        assertThat(line.execute("zk", "mark-restored", "-z", zooKeeper, "--profile", "wrong"))
                .isEqualTo(4);
    }

    @Test
    void shouldTellHowFarAReplicaIsBehind() {
        write("behind", 0, 7);

        JsonArray copies = JsonParser.parseString(ok("partition describe behind/0 -o json"))
                .getAsJsonObject()
                .getAsJsonArray("copies");

        JsonObject leader = copies.get(0).getAsJsonObject();
        JsonObject absent = copies.get(1).getAsJsonObject();
        assertThat(leader.get("highWatermark").getAsLong()).isEqualTo(7);
        assertThat(absent.get("lagRecords").getAsLong()).isEqualTo(7);
        assertThat(absent.get("lagBytes").getAsLong())
                .isPositive()
                .isEqualTo(leader.get("sizeBytes").getAsLong());
        assertThat(absent.get("lagMs").getAsLong()).isBetween(1L, System.currentTimeMillis() - beginMs);
        assertThat(ok("broker log-dirs --replicas")).doesNotContain("stray");
    }

    @Test
    void shouldGoOnFromWhatTheLiveReplicaHasAfterAnUncleanElection() {
        assertThat(ok("partition elect unclean lost --confirm-name lost -o json"))
                .contains("\"outcome\":\"elected\",\"leader\":2");
        assertThat(write("lost", 0, 1)).isEqualTo(2);
    }

    @Test
    void shouldRestoreTopicsAndAclsFromAnExport() throws IOException {
        String declared = """
                topics:
                - {name: no, partitions: 2, replicationFactor: 2, configs: {retention.ms: 7d}}
                - {name: 007, partitions: 1, replicationFactor: 1}
                acls:
                - {permission: allow, principal: 1e3, operation: read, resource: group, name: "ü: #*"}
                """;
        assertThat(run("topic diff -f -", "", declared).code()).isEqualTo(2);
        assertThat(run("topic apply -f -", "", declared).out()).contains("applied 3 of 3 changes");
        assertThat(run("topic diff -f -", "", declared).out()).isEqualTo("no differences\n");
        Path file = files.resolve("topics.yaml");
        ok("topic export -f " + file);
        assertThat(run("topic export -f " + file).code()).isEqualTo(4);
        assertThat(Files.readString(file)).contains("\"604800000\"").doesNotContain("__consumer_offsets");
        ok("topic diff --prune-acls -f " + file);

        assertThat(run("topic apply -f - --prune-acls --dry-run", "", "acls: []")
                        .err())
                .contains("warning: ACLs will be deleted");
        ok("topic delete no --yes");
        ok("topic delete 007 --yes");
        assertThat(run("topic apply -f - --prune-acls --yes", "", "acls: []").out())
                .contains("delete-acl");
        patiently().until(() -> !ok("topic list -o name").contains("007"));
        assertThat(ok("topic apply -f " + file)).contains("applied 3 of 3 changes");

        assertThat(ok("topic export")).isEqualTo(Files.readString(file));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {name: wide, partitions: 1, replicationFactor: 9} | 1 | cannot create topic wide (line 3)
            {name: kept, partitions: 1, replicationFactor: 1} | 4 | reassign plan set-rf kept=1
            {name: kept, partitions: 100000}                  | 1 | cannot add partitions to topic kept
            """)
    void shouldApplyNothingOfAPlanThatIsNotValid(String topic, int code, String text) {
        String file = "topics:\n- {name: first, partitions: 1, replicationFactor: 1}\n- " + topic;
        for (String command : List.of("topic apply -f - --dry-run", "topic apply -f - --yes")) {
            Result result = run(command, "", file);
            assertThat(result.err()).contains(text);
            assertThat(result.code()).isEqualTo(code);
        }
        ok("topic create first -r 1 --dry-run");
    }

    /** Each topic fits within max.partitions.per.broker, but both do not. */
    @Test
    void shouldSayWhatWasAppliedBeforeAFailureAndContinueFromThere() {
        String file = """
                topics:
                - {name: big-1, partitions: 21, replicationFactor: 2}
                - {name: big-2, partitions: 20, replicationFactor: 2}
                """;
        Result failed = run("topic apply -f - -o json", "", file);
        assertThat(failed.code()).as("%s", failed).isEqualTo(1);
        JsonObject report = JsonParser.parseString(failed.out()).getAsJsonObject();
        assertThat(report.get("done").toString()).contains("big-1").doesNotContain("big-2");
        assertThat(report.get("pending").toString()).contains("big-2");
        patiently().until(() -> ok("topic list -o name").contains("big-1"));

        String corrected = file.replace("21", "22").replace("20", "1");
        assertThat(run("topic apply -f -", "", corrected).out()).contains("add-partitions", "applied 2 of 2 changes");
        ok("topic delete big-1 --yes");
    }

    @Test
    void shouldSetListDescribeAndDeleteQuotas() {
        String set = "quota set --user app producer_byte_rate=10MiB request_percentage=50";
        assertThat(ok(set + " --dry-run")).startsWith("Would change the quotas of user=app:");
        assertThat(ok("quota list --user app -o json")).isEqualTo("[]\n");
        assertThat(ok(set)).contains("producer_byte_rate: not set -> 10MiB/s");
        assertThat(ok(set)).isEqualTo("No change to the quotas of user=app.\n");
        ok("quota set --default-user --client-id batch producer_byte_rate=1kB consumer_byte_rate=2kB");
        ok("quota set --ip 2001:DB8::7 connection_creation_rate=5");

        assertThat(ok("quota list --user app -o jsonl"))
                .isEqualTo("{\"user\":\"app\",\"defaultUser\":false,\"clientId\":null,\"defaultClientId\":false,"
                        + "\"ip\":null,\"defaultIp\":false,"
                        + "\"quotas\":{\"producer_byte_rate\":10485760,\"request_percentage\":50}}\n");
        assertThat(ok("quota describe --user app --client-id batch"))
                .containsPattern("producer_byte_rate +10MiB/s +user=app\n")
                .containsPattern("consumer_byte_rate +2kB/s +user=\\(default\\) client-id=batch\n")
                .containsPattern("controller_mutation_rate +unlimited +-\n");
        ok("quota set --user ANONYMOUS --client-id open request_percentage=9");
        assertThat(ok("quota describe --client-id open")).containsPattern("9% +user=ANONYMOUS client-id=open\n");
        assertThat(ok("quota describe --ip 2001:db8:0::7")).containsPattern("connection_creation_rate +5/s");
        assertThat(run("quota set --user app --ip 192.0.2.7 request_percentage=1")
                        .code())
                .isEqualTo(64);

        assertThat(ok("quota delete --user app request_percentage --yes")).contains("50% -> not set");
        assertThat(ok("quota delete --user app --yes")).contains("10MiB/s -> not set");
        assertThat(run("quota delete --user app --yes").code()).isEqualTo(2);
        assertThat(ok("quota list --user app -o name")).isEmpty();
    }

    @Test
    void shouldShowWhoUsesABrokerAndNameTheOneThatIsDown() {
        ok("topic create busy --replica-assignment 2");

        patiently().untilAsserted(() -> {
            write("busy", 0, 1);
            Result top = run("client top --per-broker --sort in");
            assertThat(top.code()).as("%s", top).isZero();
            assertThat(top.out()).containsPattern("ANONYMOUS +127\\.0\\.0\\.1 +\\S+ +2 +[1-9]");
            assertThat(top.err()).contains("no figures from broker 3: it is not running");
        });
        assertThat(ok("client top --broker 2 --throttled -o json"))
                .isEqualTo("{\"clients\":[],\"brokers\":[{\"id\":2,\"omittedClients\":0}],\"missingBrokers\":[]}\n");
    }

    @Test
    void shouldBundleASickClusterWithoutSecrets() throws IOException {
        ok("topic create private --replica-assignment 1:2");
        assertThat(run("produce private", "", "s3cr3t record\n").code()).isZero();
        assertThat(run("user create alice --password-stdin", "", "s3cr3t password\n")
                        .code())
                .isZero();
        ok("quota set --client-id bundled request_percentage=75");
        ok("group seek bundled --topic private --to earliest --yes");
        Path settings = Files.writeString(files.resolve("server.properties"), "broker.id=1\nssl.key.password=s3cr3t");
        Files.writeString(files.resolve("server.log"), "WARN cannot reach a:s3cr3t@zk:2181\n");
        Path zip = files.resolve("bundle.zip");
        String command = "debug bundle --interval 0s -f " + zip + " --broker-config " + settings + " --logs " + files;

        ok(command);

        Map<String, String> entries = entries(zip);
        assertThat(entries.toString()).doesNotContain("s3cr3t");
        Map.of(
                        "topics.jsonl", "\"name\":\"private\"",
                        "brokers.jsonl", "DOWN",
                        "health.jsonl", "\"healthy\":false",
                        "groups.jsonl", "\"lagRecords\":1",
                        "broker-2/settings.jsonl", "{\"broker.id\":{\"FILE\":\"2\"",
                        "quotas.jsonl", "\"REQUEST_PERCENTAGE\":75",
                        "broker-2/log-dirs.jsonl", "private-0",
                        "broker-2/metrics-2.txt", "tidemark_build_info",
                        "local/settings.properties", "broker.id=1",
                        "local/logs/server.log", "cannot reach")
                .forEach((name, text) -> assertThat(entries.get(name)).as(name).contains(text));
        assertThat(entries).containsKey("broker-2/clients.jsonl");
        assertThat(entries.get("broker-1/metrics-1.txt")).doesNotContain("<redacted>");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(zip)))
                .isEqualTo("rw-------");
        assertThat(run(command).code()).isEqualTo(4);
        assertThat(entries(zip)).isEqualTo(entries);
    }

    @Test
    void shouldBundleTheOthersWhileABrokerHangs() throws IOException {
        Path zip = files.resolve("bundle.zip");
        brokers.stallClients(2);
        try {
            Result result = run("debug bundle --interval 0s --timeout 2s -f " + zip);
            assertThat(result.code()).as("%s", result).isEqualTo(2);
            assertThat(result.err()).contains("broker-2/settings.jsonl is incomplete");
        } finally {
            brokers.mend(2);
        }
        assertThat(entries(zip))
                .containsKeys("topics.jsonl", "broker-1/settings.jsonl", "manifest.json")
                .doesNotContainKey("broker-2/settings.jsonl");
    }

    private static Map<String, String> entries(Path file) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                entries.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        return entries;
    }
}
