package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Acks;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Broker 2 has a small disk, which records fill to each floor. Retention has its usual five minutes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DiskFloorsIT extends CommandsIT {
    static final long DISK_BYTES = 16 << 20;
    private static final long FLOOR_BYTES = 8 << 20;
    private static final int RECORD_BYTES = 512 << 10;

    Path root;

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        root = directory;
        return new ThreeBrokers(
                directory,
                Map.of(
                        "log.dir.min.free.bytes",
                        Long.toString(FLOOR_BYTES),
                        "log.dir.min.free.ratio",
                        "1",
                        "log.dir.ballast.bytes",
                        "4096",
                        "log.segment.delete.delay.ms",
                        "0",
                        "offsets.topic.num.partitions",
                        "3",
                        "replica.fetch.wait.max.ms",
                        "100",
                        "replica.lag.time.max.ms",
                        "1000"));
    }

    @BeforeAll
    void limitDisk() {
        brokers.disk(2).limit(DISK_BYTES);
    }

    @AfterEach
    void shouldHaveStayedAlive() {
        assertThat(brokers.halts()).isEmpty();
    }

    @Test
    void shouldRefuseProducesAtTheFirstFloorUntilTrimmed() throws Exception {
        ok("topic create led --replica-assignment 2:1");
        ok("topic create elsewhere --replica-assignment 1");
        assertThat(root.resolve("log-1/ballast")).hasSize(4096);

        fill("led", DISK_BYTES - FLOOR_BYTES);
        awaitLevel("LOW");
        assertThat(produceAtBroker2("led")).isEqualTo("DISK_LOW");
        assertThat(run("reassign plan move elsewhere/0=2 -f " + root.resolve("plan.json"))
                        .toString())
                .contains("broker 2 is below its free disk space floor");
        patiently().until(() -> run("cluster health").out().contains("broker 2 is below its free disk space floor"));
        assertThat(run("topic create everywhere -p 1 -r 3").err()).contains("broker 2 is low on disk space");

        ok("topic trim led --to latest --yes");
        awaitLevel("OK");
        assertThat(produceAtBroker2("led")).isEqualTo(DirectCalls.DONE);
        patiently()
                .untilAsserted(() -> assertThat(problems())
                        .singleElement()
                        .asString()
                        .contains("limit-reached", "cluster_capacity"));
        assertThat(brokers.metrics(2))
                .contains("tidemark_replica_unopened 0.0")
                .containsPattern("tidemark_capacity_used\\{resource=\"broker_replicas\"} [1-9]");
    }

    // Before the test whose refused creation stays in the health report for a minute.
    @Test
    @Order(1)
    void shouldStopFollowingAtTheSecondFloorUntilTrimmed() throws Exception {
        ok("topic create followed --replica-assignment 1:2");
        ok("topic create small --replica-assignment 2");
        fill("followed", DISK_BYTES - FLOOR_BYTES / 2);
        awaitLevel("CRITICAL");

        // The first group: the offsets topic is created now, and broker 2 leads one of its partitions.
        patiently().until(() -> run("cluster health").out().contains("broker 2 is below its free disk space floor"));
        for (String group : List.of("a", "b", "c")) {
            commit(group, "followed", 1);
        }

        // More than the disk could hold; and a restart must not take the rest of it either.
        fill("followed", FLOOR_BYTES);
        awaitOutput("partition list --under-replicated -o name", "followed/0\n");
        brokers.stop(2);
        brokers.start(2);
        patiently().until(() -> produceAtBroker2("small").equals("DISK_LOW"));
        assertThat(brokers.disk(2).files().freeSpaceBytes(root.resolve("log-2")))
                .isGreaterThan(FLOOR_BYTES / 4);

        ok("topic trim followed --to latest --yes");
        awaitLevel("OK");
        write("followed", 0, 1);
        awaitOutput("partition list --under-replicated -o name", "");
        assertThat(produceAtBroker2("small")).isEqualTo(DirectCalls.DONE);
        ok("cluster health --wait-healthy --timeout 60");
    }

    @Test
    void shouldRefuseToStartWithoutItsDiskUntilAnOperatorAcceptsThat() throws Exception {
        Path logs = root.resolve("log-3");
        brokers.stop(3);
        Files.move(logs, root.resolve("unmounted"));
        Files.createDirectory(logs);

        assertThatThrownBy(() -> brokers.start(3))
                .hasMessageContainingAll("not mounted", "--accept-empty-log-dir", "start all other brokers first");
        assertThat(logs).isEmptyDirectory();

        Files.createFile(logs.resolve("new-log-directory"));
        brokers.start(3);
        awaitLive(1, 2, 3);
    }

    private List<JsonElement> problems() {
        return JsonParser.parseString(run("cluster health -o json").out())
                .getAsJsonObject()
                .getAsJsonArray("problems")
                .asList();
    }

    private void fill(String topic, long bytes) {
        try (Producer producer = Tidemark.producer(ProducerConfig.of(brokers.bootstrap()))) {
            for (long sent = 0; sent < bytes; sent += RECORD_BYTES) {
                producer.send(new ProducerRecord(topic, 0, beginMs, null, ByteBuffer.allocate(RECORD_BYTES), List.of()))
                        .join();
            }
        }
    }

    private String produceAtBroker2(String topic) throws Exception {
        try (DirectCalls calls = new DirectCalls(brokers.listenerOf(2))) {
            return calls.produce(new TopicPartition(topic, 0), Acks.ALL, "x");
        }
    }

    private void awaitLevel(String level) {
        patiently().until(() -> brokers.metrics(2).contains("state=\"" + level + "\"} 1.0"));
    }
}
