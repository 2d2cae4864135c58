package io.tidemark.kafkatests.mirror;

import static io.tidemark.kafkatests.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.Cluster;
import io.tidemark.kafkatests.KafkaCluster;
import io.tidemark.kafkatests.TidemarkCluster;
import io.tidemark.kafkatests.apps.StreamsApplication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves an application of Kafka Streams with {@code exactly_once_v2} from Kafka, with the commands of docs/mirror.md.
 *
 * <p>Its state lists the numbers that it has processed. So a lost record or changelog shows as a missing number, and a lost offset or a revived transaction as a
 * repeated one.
 */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class StreamsMigrationIT {
    private static final String ID = "exact";
    private static final String SCOPE = " old --topics " + ID + ".*";
    /** Enough for every partition and key to get some. */
    private static final int BATCH = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private int sent;

    @Test
    void shouldProcessEachNumberExactlyOnceAcrossTheMove() throws Exception {
        System.out.println("the logs are in " + directory);
        Path sources = Files.createDirectory(directory.resolve("sources"));
        Map<String, String> small =
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
        Map<String, String> linked = new HashMap<>(small);
        linked.put("mirror.sources.dir", sources.toString());
        try (var kafka = new KafkaCluster(directory, 1, small);
                var tidemark = new TidemarkCluster(directory.resolve("tidemark"), 1, linked);
                Admin source = kafka.admin();
                Admin target = tidemark.admin()) {
            Operator.writeSource(
                    sources, "old", Access.plaintext(kafka.bootstrap()).java());
            Operator operator = Operator.at(tidemark.local().bootstrap());
            StreamsApplication.createTopics(source, ID);

            try (var streams = application("at-kafka", kafka, source)) {
                runWhileCopying(streams, operator);
            }
            // Input goes on arriving while the application is stopped.
            try (var stopped = application("at-kafka", kafka, source)) {
                send(stopped, BATCH);
                assertThat(stopped.output()).hasSizeBetween(BATCH, sent - BATCH);
            }
            operator.run("mirror promote old --producers-stopped --yes").succeeded();
            operator.run("mirror verify old --deep").succeeded();
            assertThat(target.listTopics().names().get()).contains(ID + "-lists-repartition", ID + "-lists-changelog");

            try (var streams = application("at-tidemark", tidemark, target)) {
                streams.startInstance();
                sendBatchAndCheck(streams);
                operator.run("mirror status old").succeeded();
                operator.run("mirror delete old --yes").succeeded();
                sendBatchAndCheck(streams);
            }
        }
    }

    /** Its instances begin without local state. */
    private StreamsApplication application(String name, Cluster cluster, Admin admin) throws Exception {
        return new StreamsApplication(directory.resolve(name), admin, cluster.bootstrap(), ID, true);
    }

    /** Returns while numbers are in flight, so that the end of the instance is likely to leave a transaction open. */
    private void runWhileCopying(StreamsApplication streams, Operator operator) throws Exception {
        streams.startInstance();
        sendBatchAndCheck(streams);
        whileSending(streams, "Streams purges its repartition topic", streams::hasPurged);
        operator.run("mirror check" + SCOPE).succeeded();
        operator.run("mirror create" + SCOPE).succeeded();
        operator.run("mirror status old --wait 4m").succeeded();
        sendBatchAndCheck(streams);
        operator.run("mirror verify old").succeeded();
        int before = sent;
        whileSending(streams, "new numbers arrive", () -> streams.output().size() > before);
    }

    /** A repeated number would come before the batch's own in its partition, so it cannot be late for the check. */
    private void sendBatchAndCheck(StreamsApplication streams) {
        send(streams, BATCH);
        List<Integer> batch = IntStream.range(sent - BATCH, sent).boxed().toList();
        until(
                "the output has the numbers below " + sent,
                () -> Set.copyOf(streams.output()).containsAll(batch));
        assertThat(streams.output())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, sent).boxed().toList());
    }

    private void whileSending(StreamsApplication streams, String what, Callable<Boolean> condition) {
        until(what, () -> {
            send(streams, 10);
            return condition.call();
        });
    }

    private void send(StreamsApplication streams, int count) {
        for (int i = 0; i < count; i++) {
            streams.send(sent++);
        }
        streams.flush();
    }
}
