package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** ZooKeeper goes back to settings that would delete records, under real brokers. */
final class RestoredSettingsIT extends CommandsIT {
    private static final String END = "config unset cluster log.cleanup.paused";
    private static final List<String> TOPICS = List.of("aged", "keyed", "aged-again", "keyed-again");
    private static final int RECORDS = 4;

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        return new ThreeBrokers(
                directory, Map.of("log.retention.check.interval.ms", "20", "log.cleaner.backoff.ms", "20"));
    }

    // Fails if: replicas take the backup's retention or cleanup policy while cleanup is paused
    @Test
    void shouldDeleteNothingUntilTheOperatorHasRepeatedTheSettings() throws Exception {
        restoreOlderSettings();
        brokers.stopAll();
        startAll();

        assertThat(ok("cluster health")).contains("cleanup-paused", "tidemark " + END);
        assertThat(ok("config describe cluster log.cleanup.paused")).contains("true");
        assertThat(run(END).err()).contains("not confirmed");
        assertThat(TOPICS).allMatch(topic -> records(topic) == RECORDS);

        keepEverything("aged");
        keepEverything("keyed");
        ok(END + " --yes");

        patiently().untilAsserted(() -> {
            assertThat(logStart("aged-again")).isEqualTo(RECORDS);
            assertThat(records("keyed-again")).isLessThan(RECORDS);
            assertThat(ok("cluster health")).doesNotContain("cleanup-paused");
        });
        assertThat(records("aged")).isEqualTo(RECORDS);
        assertThat(records("keyed")).isEqualTo(RECORDS);
    }

    private void restoreOlderSettings() throws Exception {
        String address = "127.0.0.1:" + brokers.zooKeeperPort();
        ZooKeeper zooKeeper = new ZooKeeper(address, 30_000, event -> {});
        try {
            Map<String, byte[]> backup = new TreeMap<>();
            for (String topic : TOPICS) {
                ok("topic create " + topic + " --replica-assignment 1 -c segment.bytes=1024 -c "
                        + (topic.startsWith("aged") ? "retention.ms=1" : "cleanup.policy=compact"));
                backup.put(topic, zooKeeper.getData(ZkPaths.topicConfig(topic), false, null));
                keepEverything(topic);
            }
            TOPICS.forEach(this::writeOneKey);
            brokers.stopAll();
            for (String topic : TOPICS) {
                zooKeeper.setData(ZkPaths.topicConfig(topic), backup.get(topic), -1);
            }
        } finally {
            zooKeeper.close();
        }
        assertThat(io.tidemark.cli.Tidemark.commandLine("zk").execute("zk", "mark-restored", "-z", address))
                .isZero();
        startAll();
    }

    private void startAll() throws Exception {
        for (int id = 1; id <= 3; id++) {
            brokers.start(id);
        }
        ok("cluster health --wait-healthy --timeout 2m");
    }

    private void keepEverything(String topic) {
        ok("config set topic " + topic + " retention.ms=-1 cleanup.policy=delete --yes");
    }

    /** Each record fills a segment. */
    private void writeOneKey(String topic) {
        try (Producer producer = Tidemark.producer(ProducerConfig.of(List.of(brokers.listenerOf(1))))) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord(
                                topic, 0, beginMs, ByteBuffer.allocate(1), ByteBuffer.allocate(600), List.of()))
                        .join();
            }
        }
    }

    private int records(String topic) {
        return Reading.of(
                        brokers.bootstrap(),
                        topic,
                        partition -> logStart(topic),
                        new TreeMap<>(Map.of(0, RECORDS - 1L)))
                .partition(0)
                .size();
    }

    private long logStart(String topic) {
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(brokers.bootstrap()))) {
            return consumer.endOf(new TopicPartition(topic, 0), Wire.LogPosition.EARLIEST, ThreeBrokersIT.PATIENCE);
        }
    }
}
