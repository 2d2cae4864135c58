package io.tidemark.kafkatests.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Cluster;
import io.tidemark.kafkatests.KafkaCluster;
import io.tidemark.kafkatests.TidemarkCluster;
import io.tidemark.kafkatests.differential.Script.Difference;
import io.tidemark.kafkatests.differential.Script.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same scripted requests to Kafka and to Tidemark. The outcomes are equal, or differ exactly as the script and the manual say. */
class DifferentialIT {
    private static final int PASSES = 3;
    /** Produce is advertised from version 0, by Kafka too, but served from this one. */
    private static final int OLDEST_PRODUCE = 3;

    private static final Map<String, String> KAFKA_SETTINGS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            // Otherwise Kafka may compute an assignment after the heartbeat that needs it.
            "group.consumer.assignment.interval.ms", "0",
            "group.consumer.assignor.offload.enable", "false",
            "controller.quorum.append.linger.ms", "0");

    private static final Map<String, String> KAFKA_QUEUE_SETTINGS = Map.of(
            "share.coordinator.state.topic.num.partitions", "1",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            "group.share.assignment.interval.ms", "0",
            "group.share.assignor.offload.enable", "false");

    private record Versions(int oldest, int newest) {}

    private record Call(Step step, int pass, short version) {}

    private static final Map<ApiKeys, Versions> ADVERTISED = new EnumMap<>(ApiKeys.class);
    private static List<Step> steps;
    private static String manual;
    private static CompletableFuture<Cluster> kafka;
    private static Cluster tidemark;
    private static SocketFactory tls;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Clients.jars(Clients.NEWEST);
        steps = Script.read(
                "groups.txt",
                "transactions.txt",
                "cluster.txt",
                "produce.txt",
                "fetch.txt",
                "topics.txt",
                "configs.txt",
                "quotas.txt",
                "settings.txt",
                "security.txt",
                "queues.txt");
        manual = Files.readString(Path.of("../docs/kafka.md"));
        Map<String, String> settings = new HashMap<>(KAFKA_SETTINGS);
        settings.putAll(KAFKA_QUEUE_SETTINGS);
        kafka = CompletableFuture.supplyAsync(() -> new KafkaCluster(directory.resolve("kafka"), 1, settings));
        startTidemark(directory);
        try (RawClient client = new RawClient(tidemark.bootstrap(), tls)) {
            for (JsonNode api :
                    client.call(new ApiVersionsRequestData(), (short) 0).get("apiKeys")) {
                ADVERTISED.put(
                        ApiKeys.forId(api.get("apiKey").asInt()),
                        new Versions(
                                api.get("minVersion").asInt(),
                                api.get("maxVersion").asInt()));
            }
        }
    }

    /** With ACLs enforced, which needs mutual TLS. The test is a super user, as it is on Kafka. */
    private static void startTidemark(Path directory) throws IOException {
        TestAuthority authority = TestAuthority.in(directory.resolve("tls"));
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef()
                    .withClientSslSupport()
                    .parse(Map.of(
                            "ssl.keystore.type",
                            "PEM",
                            "ssl.keystore.location",
                            authority.client("admin").toString(),
                            "ssl.truststore.type",
                            "PEM",
                            "ssl.truststore.location",
                            authority.ca().toString())));
            tls = factory.sslContext().getSocketFactory();
        }
        tidemark = new TidemarkCluster(
                directory.resolve("tidemark"),
                1,
                Map.of(
                        "tls.cert.file",
                        authority.broker(1).toString(),
                        "tls.ca.file",
                        authority.ca().toString(),
                        "zookeeper.digest.file",
                        Files.writeString(directory.resolve("digest"), "tidemark:open-sesame")
                                .toString(),
                        // As the Kafka broker that it is compared with.
                        "remote.log.storage.system.enable",
                        "false",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "acl.enable",
                        "true",
                        "acl.super.users",
                        "admin"));
    }

    @AfterAll
    static void stop() {
        if (tidemark != null) {
            tidemark.close();
        }
        if (kafka != null) {
            kafka.join().close();
        }
    }

    @Test
    void outcomesAreEqualOrDifferAsTheScriptSays() throws Exception {
        List<Call> calls = calls();
        long startMs = System.currentTimeMillis() - Outcomes.AGE_OF_T_MS;
        FutureTask<List<JsonNode>> ofKafka =
                new FutureTask<>(() -> run(kafka.join(), SocketFactory.getDefault(), calls, startMs));
        new Thread(ofKafka, "script-on-kafka").start();
        List<JsonNode> ofTidemark = run(tidemark, tls, calls, startMs);

        List<String> failures = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            Step step = calls.get(i).step();
            String where = step.source() + "\n  at version " + calls.get(i).version();
            JsonNode expected = ofKafka.get().get(i);
            Difference found = Outcomes.compare(expected, ofTidemark.get(i));
            if (!Outcomes.errors(expected).equals(step.errors())) {
                failures.add(where + " Kafka has other errors: " + expected);
            }
            if (!found.equals(step.known()
                    .within(Script.JSON.createArrayNode().add(expected).add(ofTidemark.get(i))))) {
                failures.add(where + " Kafka | Tidemark: " + found.kafka() + " | " + found.tidemark());
            }
        }
        System.out.println(steps.size() + " steps, " + calls.size() + " requests to each broker");
        assertThat(String.join("\n", failures)).isEmpty();
    }

    @Test
    void theScriptCallsEveryAdvertisedApi() {
        assertThat(steps.stream().map(Step::api)).containsAll(ADVERTISED.keySet());
    }

    @Test
    void theManualListsTheAdvertisedVersions() {
        assertThat(rows("\\d+ \\| \\w+ \\| \\d+-\\d+"))
                .containsExactlyInAnyOrderElementsOf(ADVERTISED.entrySet().stream()
                        .map(e -> e.getKey().id + " | " + e.getKey().name + " | "
                                + e.getValue().oldest() + "-" + e.getValue().newest())
                        .toList());
    }

    @Test
    void theManualHasOneRowForEachKnownDifference() {
        assertThat(rows("`[a-z0-9-]+`"))
                .containsExactlyInAnyOrderElementsOf(steps.stream()
                        .map(Step::name)
                        .filter(Objects::nonNull)
                        .distinct()
                        .map(name -> "`" + name + "`")
                        .toList());
    }

    /** The first cells of the manual's table rows that start so. */
    private static List<String> rows(String cells) {
        return Pattern.compile("(?m)^\\| (" + cells + ") \\|")
                .matcher(manual)
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    private static List<Call> calls() {
        List<Call> calls = new ArrayList<>();
        for (int pass = 0; pass < PASSES; pass++) {
            for (Step step : steps) {
                Versions versions = ADVERTISED.getOrDefault(step.api(), new Versions(0, 0));
                int oldest = step.api() == ApiKeys.PRODUCE ? OLDEST_PRODUCE : versions.oldest();
                calls.add(new Call(step, pass, step.version(pass, oldest, versions.newest())));
            }
        }
        return calls;
    }

    private static List<JsonNode> run(Cluster cluster, SocketFactory sockets, List<Call> calls, long startMs)
            throws IOException {
        List<JsonNode> outcomes = new ArrayList<>();
        try (ScriptRun run = new ScriptRun(cluster.bootstrap(), sockets, startMs)) {
            for (Call call : calls) {
                try {
                    outcomes.add(run.run(call.step(), call.pass(), call.version()));
                } catch (IOException | RuntimeException e) {
                    throw new AssertionError(
                            cluster.getClass().getSimpleName() + ", version " + call.version() + ", "
                                    + call.step().source(),
                            e);
                }
            }
        }
        return outcomes;
    }
}
