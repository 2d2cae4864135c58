package io.tidemark.systemtests;

import static io.tidemark.systemtests.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of a cut-over, between two clusters of one broker. West mirrors east; each test has a link and topics of its own. */
@Tag("slow")
final class CutoverIT {
    @TempDir
    private static Path directory;

    private static TieredCluster east;
    private static TieredCluster west;

    @BeforeAll
    static void start() throws IOException {
        east = cluster("east");
        west = cluster("west");
    }

    @AfterAll
    static void stop() {
        Stream.of(east, west).filter(Objects::nonNull).forEach(TieredCluster::close);
    }

    @Test
    void shouldPromoteOnlyOnceTheSourceIsFencedAndHasNothingOpen() throws IOException {
        TopicPartition orders = link("move", "orders", "", Map.of());
        west.admin
                .alterMirror(alter("move", OptionalLong.of(1 << 20), Optional.of(true)), Wire.Effect.APPLIED)
                .join();
        assertFails(west, "mirror promote move --yes", ExitCode.REFUSED, "the link is paused");
        west.admin
                .alterMirror(alter("move", OptionalLong.empty(), Optional.of(false)), Wire.Effect.APPLIED)
                .join();
        assertFails(west, "mirror promote move", ExitCode.REFUSED, "not confirmed");
        SortedMap<Long, String> written = send(east, orders, "before", 50);
        try (Producer open = transaction("open")) {
            written.putAll(TieredCluster.send(open, orders, "open", 2));
            awaitCopied(orders, 52);
            assertFails(
                    west,
                    "mirror promote move --yes --wait 2s",
                    ExitCode.TIMED_OUT,
                    "a transaction is open at the source since offset 50",
                    "the fence still stands");
            assertThatThrownBy(() -> send(east, orders, "fenced", 1)).hasMessageContaining("read.only");
            open.commitTransaction();
        }
        abortAndRefuseADelayedSwitch(orders);
        written.putAll(send(east, orders, "after", 5));

        JsonObject promoted = json(west, "mirror promote move --yes");

        assertThat(partition(promoted).get("switchOffset").getAsLong()).isEqualTo(written.lastKey() + 1);
        assertThat(west.read(orders, 0, Isolation.READ_COMMITTED)).isEqualTo(written);
        assertThat(west.admin
                        .mirrors()
                        .describe("move")
                        .join()
                        .links()
                        .get("move")
                        .bytesPerSecond())
                .isEqualTo(1 << 20);
        send(west, orders, "own", 3);
        assertThat(json(west, "mirror promote move --yes")).isEqualTo(promoted);
        assertThat(partition(json(west, "mirror verify move --deep")).get("endOffset"))
                .isEqualTo(partition(promoted).get("switchOffset"));
        assertFails(west, "mirror promote move --abort", ExitCode.REFUSED, "already takes the writes");
    }

    private static void abortAndRefuseADelayedSwitch(TopicPartition orders) {
        int epoch = west.admin
                .mirrors()
                .describe("move")
                .join()
                .partitions()
                .get(orders)
                .leaderEpoch();
        west.run("mirror promote move --abort --source-config " + sourceFile("move"));
        MirrorChange delayed =
                new MirrorChange.Switch("move", List.of("orders"), false, new TreeMap<>(Map.of(orders, epoch)));
        assertThatThrownBy(() -> west.admin.alterMirror(delayed).join())
                .hasMessageContaining("the proof does not cover");
    }

    @Test
    void shouldLoseExactlyWhatFailoverAndReverseReport() throws IOException {
        TopicPartition events = link("recover", "events", "", Map.of());
        SortedMap<Long, String> kept = send(east, events, "copied", 20);
        SortedMap<Long, String> lost;
        try (Producer open = transaction("split")) {
            TieredCluster.send(open, events, "split", 2);
            awaitCopied(events, 22);
            awaitSourceEnd("recover", 22);
            JsonObject failedOver = partition(json(west, "mirror failover recover --yes"));
            assertThat(failedOver.get("switchOffset").getAsLong()).isEqualTo(22);
            assertThat(failedOver.get("behindOffsets").getAsLong()).isZero();
            assertThat(failedOver.getAsJsonArray("abortedTransactions"))
                    .extracting(
                            each -> each.getAsJsonObject().get("firstOffset").getAsLong())
                    .containsExactly(20L);
            lost = send(east, events, "lost", 7);
            open.abortTransaction();
        }
        kept.putAll(send(west, events, "new", 4));
        east.admin
                .groups()
                .alterOffsets("readers", new TreeMap<>(Map.of(events, CommittedOffset.of("", 25, -1))))
                .join();
        Files.writeString(sourceFile("back"), "bootstrap.servers=" + west.processes.kafkaBootstrap());
        east.run("topic create unrelated --partitions 1");
        west.run("topic create unrelated --partitions 1");
        assertFails(east, "mirror reverse back unrelated --yes", ExitCode.REFUSED, "has not taken it over");
        assertThat(json(east, "mirror reverse back events --dry-run")
                        .get("records")
                        .getAsLong())
                .isEqualTo(7);

        JsonObject tail = partition(json(east, "mirror reverse back events --yes --save-dir " + directory));

        assertThat(List.of("firstRemovedOffset", "lastRemovedOffset", "records"))
                .extracting(key -> tail.get(key).getAsLong())
                .containsExactly(22L, 29L, 7L);
        assertThat(east.admin.groups().offsets("readers").join()).isEmpty();
        east.run(
                "produce unrelated --input json --from-file " + tail.get("file").getAsString());
        assertThat(east.read(new TopicPartition("unrelated", 0), 0, Isolation.READ_COMMITTED)
                        .values())
                .containsExactlyElementsOf(lost.values());
        assertThat(east.run("mirror reverse back events --yes")).contains("already mirrors");
        east.run("mirror promote back --yes");
        kept.putAll(send(east, events, "home", 3));
        assertThat(east.read(events, 0, Isolation.READ_COMMITTED)).isEqualTo(kept);
        assertFails(east, "mirror reverse back events --yes", ExitCode.REFUSED, "has taken it back since");
    }

    @Test
    void shouldSaveWhatAResetRemovesAndFollowANewTopic() throws IOException {
        TopicPartition audit = link("again", "audit", " -c cleanup.policy=compact", Map.of());
        sendBatch(audit, "a", "b", "a");
        awaitCopied(audit, 3);
        assertThat(partition(json(west, "mirror verify again")).get("compared").getAsLong())
                .isEqualTo(3);
        assertFails(west, "mirror reset again audit --to 4 --yes", ExitCode.REFUSED, "ends at offset 3 at the source");
        JsonObject inBatch = partition(json(west, "mirror reset again audit --to 1 --dry-run"));
        assertThat(inBatch.get("offset").getAsLong()).isZero();

        east.run("topic delete audit --yes");
        east.run("topic create audit --partitions 1 -c cleanup.policy=compact");
        sendBatch(audit, "c");
        assertFails(west, "mirror verify again", ExitCode.CHECK_FAILED, "created anew");
        assertFails(west, "mirror reset again audit --to 1 --yes", ExitCode.REFUSED, "--to 0");
        JsonObject reset = partition(json(west, "mirror reset again audit --to 0 --yes --save-dir " + directory));

        assertThat(Files.readAllLines(Path.of(reset.get("file").getAsString()))).hasSize(3);
        awaitCopied(audit, 1);
        assertThat(partition(json(west, "mirror verify again")).get("compared").getAsLong())
                .isOne();
    }

    @Test
    void shouldStartAboveTheEndAndReverseACompactedTopicFromItsStart() throws IOException {
        TopicPartition prices = link("skip", "prices", " -c cleanup.policy=compact", Map.of());
        sendBatch(prices, "a");
        awaitCopied(prices, 1);
        west.admin
                .alterMirror(alter("skip", OptionalLong.empty(), Optional.of(true)))
                .join();
        // The fetch that was waiting may still copy the first of them.
        Stream.of("b", "c", "d").forEach(key -> sendBatch(prices, key));
        assertThat(west.run("mirror reset skip prices --to 3 --yes")).contains("partitions [0] start there");
        west.admin
                .alterMirror(alter("skip", OptionalLong.empty(), Optional.of(false)))
                .join();
        awaitCopied(prices, 4);
        assertThat(west.read(prices, 3, Isolation.READ_COMMITTED)).isEqualTo(Map.of(3L, "d"));
        west.run("mirror failover skip --yes");
        sendBatch(prices, "d");
        Files.writeString(sourceFile("home"), "bootstrap.servers=" + west.processes.kafkaBootstrap());

        assertFails(east, "mirror reverse home prices --yes", ExitCode.REFUSED, "offsets 0 to 2 of prices-0");
        String report = east.run("mirror reverse home prices --accept-later-start --yes --save-dir " + directory);

        assertThat(report).contains("4 to 4", "emptied and copied again from the start: prices");
        assertThat(east.run("mirror status home --wait 1m"))
                .contains("'prices'")
                .doesNotContain("another topic");
        assertThat(east.admin.listOffset(prices, Wire.LogPosition.EARLIEST).join())
                .isEqualTo(3);
        east.run("mirror verify home");
    }

    @Test
    void shouldVerifyATieredMirrorAndNeverTruncateIt() throws IOException {
        TopicPartition archive = link(
                "cold",
                "archive",
                "",
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "remote.upload.interval.ms",
                        "1000",
                        "local.retention.ms",
                        "1"));
        send(east, archive, "old", 200);
        awaitCopied(archive, 200);
        west.awaitEvicted("archive");

        JsonObject verified = partition(json(west, "mirror verify cold --deep"));

        assertThat(verified.get("startOffset").getAsLong()).isZero();
        assertThat(verified.get("endOffset").getAsLong()).isEqualTo(200);
        assertThat(verified.get("compared").getAsLong()).isPositive();
        assertFails(west, "mirror reset cold archive --to 100 --yes", ExitCode.REFUSED, "a tier is never truncated");
    }

    private static TieredCluster cluster(String name) throws IOException {
        Map<String, String> settings = new TreeMap<>(TieredCluster.directoryStore(directory.resolve(name + "-bucket")));
        settings.put(
                "mirror.sources.dir",
                Files.createDirectories(directory.resolve("sources")).toString());
        settings.put("offsets.topic.num.partitions", "1");
        return new TieredCluster(Files.createDirectories(directory.resolve(name)), 1, settings);
    }

    private static Path sourceFile(String link) {
        return directory.resolve("sources").resolve(link + ".properties");
    }

    /** Creates a topic of one partition in the east, and its mirror. */
    private static TopicPartition link(String link, String topic, String options, Map<String, String> settings)
            throws IOException {
        east.run("topic create " + topic + " --partitions 1" + options);
        Files.writeString(sourceFile(link), "bootstrap.servers=" + east.processes.kafkaBootstrap());
        MirrorLink.Scope scope = new MirrorLink.Scope(
                List.of(topic), List.of(), List.of(), false, new TreeMap<>(), 0, new TreeMap<>(settings));
        west.admin
                .alterMirror(new MirrorChange.CreateLink(
                        new MirrorLink(link, east.admin.clusterId().join(), scope, 0, false)))
                .join();
        assertThat(Pause.until(
                        () -> !west.admin
                                .mirrors()
                                .describe(link)
                                .join()
                                .partitions()
                                .isEmpty(),
                        PATIENCE))
                .as("the link has added %s", topic)
                .isTrue();
        return new TopicPartition(topic, 0);
    }

    private static MirrorChange alter(String link, OptionalLong bytesPerSecond, Optional<Boolean> isPaused) {
        return new MirrorChange.AlterLink(link, Optional.empty(), bytesPerSecond, isPaused);
    }

    private static Producer transaction(String id) {
        Producer producer = Tidemark.producer(east.producerConfig().withTransactions(id, Duration.ofMinutes(1)));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private static SortedMap<Long, String> send(
            TieredCluster cluster, TopicPartition partition, String label, int count) {
        try (Producer producer = Tidemark.producer(cluster.producerConfig())) {
            return TieredCluster.send(producer, partition, label, count);
        }
    }

    private static void sendBatch(TopicPartition partition, String... keys) {
        ProducerConfig.Times usual = ProducerConfig.Times.DEFAULT;
        ProducerConfig.Times lingering =
                new ProducerConfig.Times(Duration.ofSeconds(1), usual.request(), usual.delivery(), usual.maxBlock());
        try (Producer producer = Tidemark.producer(east.producerConfig().withTimes(lingering))) {
            Stream.of(keys)
                    .map(StandardCharsets.UTF_8::encode)
                    .map(key -> producer.send(
                            new ProducerRecord(partition.topic(), 0, null, key, key.duplicate(), List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void awaitCopied(TopicPartition partition, long end) {
        assertThat(Pause.until(
                        () -> west.admin
                                        .listOffset(partition, Wire.LogPosition.LATEST)
                                        .join()
                                == end,
                        PATIENCE))
                .as("%s is copied up to %d", partition, end)
                .isTrue();
    }

    /** A leader renews a mirror's status only at intervals, so it can be older than the log. */
    private static void awaitSourceEnd(String link, long end) {
        assertThat(Pause.until(
                        () -> west.execute("mirror status " + link + " -o json")
                                .out()
                                .contains("\"sourceEndOffset\":" + end + ","),
                        PATIENCE))
                .as("the status of %s has the source's end, %d", link, end)
                .isTrue();
    }

    private static JsonObject json(TieredCluster cluster, String command) {
        return JsonParser.parseString(cluster.run(command + " -o json")).getAsJsonObject();
    }

    private static JsonObject partition(JsonObject report) {
        assertThat(report.getAsJsonArray("partitions")).hasSize(1);
        return report.getAsJsonArray("partitions").get(0).getAsJsonObject();
    }

    private static void assertFails(TieredCluster cluster, String command, int status, String... words) {
        CommandLine.Result result = cluster.execute(command);
        System.out.println("$ tidemark " + command + "\n" + result.out() + result.err());
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
        assertThat(result.out() + result.err()).contains(words);
    }
}
