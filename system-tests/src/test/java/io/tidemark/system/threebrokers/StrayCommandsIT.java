package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.coordination.zookeeper.ZkPaths;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** ZooKeeper's topics go back to a backup. Since then "lost" and "junk" were created, "grown" grew, and "reborn" was replaced. */
final class StrayCommandsIT extends CommandsIT {
    private static final List<String> ROOTS = List.of(ZkPaths.TOPICS, ZkPaths.CONFIG_TOPICS);

    private final Map<String, String> ids = new TreeMap<>();

    @BeforeAll
    void restoreAnOlderBackup() throws Exception {
        create("grown", "1:2");
        create("reborn", "1:2");
        ZooKeeper zooKeeper = new ZooKeeper("127.0.0.1:" + brokers.zooKeeperPort(), 30_000, event -> {});
        try {
            Map<String, byte[]> backup = new TreeMap<>();
            for (String root : ROOTS) {
                read(zooKeeper, root, backup);
            }
            changeTopics();
            brokers.stopAll();
            for (String root : ROOTS) {
                ZKUtil.deleteRecursive(zooKeeper, root);
            }
            for (Map.Entry<String, byte[]> node : backup.entrySet()) {
                zooKeeper.create(node.getKey(), node.getValue(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        } finally {
            zooKeeper.close();
        }
        for (int id = 1; id <= 3; id++) {
            brokers.start(id);
        }
        awaitOutput(
                "broker strays list 1 2 3 -o name",
                "grown/1\njunk/0\nreborn/0\njunk/0\nlost/0\nreborn/0\ngrown/1\nlost/0\nreborn/0\n");
    }

    private void changeTopics() {
        ok("topic delete reborn --yes");
        create("reborn", "1:2:3");
        create("lost", "2:3");
        create("junk", "1:2");
        ok("topic add-partitions grown --total 2 --replica-assignment 3:1");
        awaitOutput("topic describe grown -o name", "grown/0\ngrown/1\n");
        write("grown", 1, 3);
        write("reborn", 0, 4);
        write("lost", 0, 5);
        write("junk", 0, 6);
    }

    @Test
    void shouldAdoptALostTopicWithItsRecords() {
        assertThat(ok("topic adopt lost --dry-run")).contains("would adopt", "retention.ms=-1");
        assertThat(ok("topic list")).doesNotContain("lost");

        assertThat(ok("topic adopt lost -c min.insync.replicas=2 -o json"))
                .contains(ids.get("lost"), "\"replicas\":[2,3]");

        assertContinuesAt("lost", 0, 5);
        assertThat(run("broker strays remove 2 --yes --topic-id " + ids.get("lost"))
                        .err())
                .contains("no stray replicas match");
    }

    @Test
    void shouldAdoptAnAddedPartitionAndNotCreateItAnew() {
        Result refused = run("topic add-partitions grown --total 2");
        assertThat(refused.code()).isEqualTo(4);
        assertThat(refused.err()).contains("tidemark topic adopt grown");

        ok("topic adopt grown");

        assertContinuesAt("grown", 1, 3);
    }

    @Test
    void shouldAdoptATopicThatWasSetAsideForAnOlderOneOfItsName() {
        assertThat(run("topic adopt reborn").err()).contains("delete that one first");
        ok("topic delete reborn --yes");

        assertThat(ok("topic adopt reborn -o json")).contains(ids.get("reborn"), "\"replicas\":[1,2,3]");

        assertContinuesAt("reborn", 0, 4);
    }

    @Test
    void shouldReportStraysAndRemoveThemOnlyWhenConfirmed() throws IOException {
        patiently().untilAsserted(() -> assertThat(ok("cluster health")).contains("strays: broker 2 has"));
        assertThat(brokers.metrics(2)).containsPattern("tidemark_replica_strays\\S* [1-3]");
        String remove = "broker strays remove 2 --topic-id " + ids.get("junk");

        assertThat(run(remove).code()).isEqualTo(4);
        assertThat(ok(remove + " --dry-run")).contains("would remove");
        assertThat(ok("broker strays list 2")).containsPattern("junk +" + ids.get("junk") + " +0 +unassigned .* 6");

        ok(remove + " --yes");
        assertThat(ok("broker strays list 2")).doesNotContain("junk");
        assertThat(ok("broker strays list 1")).contains("junk");
    }

    private void create(String topic, String assignment) {
        String created = ok("topic create " + topic + " -o json --replica-assignment " + assignment);
        ids.put(
                topic,
                JsonParser.parseString(created).getAsJsonObject().get("topicId").getAsString());
    }

    private void assertContinuesAt(String topic, int partition, long offset) {
        patiently()
                .untilAsserted(() ->
                        assertThat(ok("topic describe " + topic + " -o name")).contains(topic + "/" + partition));
        assertThat(write(topic, partition, 1)).isEqualTo(offset);
        patiently().untilAsserted(() -> assertThat(ok("broker strays list")).doesNotContain(topic));
    }

    private static void read(ZooKeeper zooKeeper, String path, Map<String, byte[]> nodes) throws Exception {
        nodes.put(path, zooKeeper.getData(path, false, null));
        for (String child : zooKeeper.getChildren(path, false)) {
            read(zooKeeper, path + "/" + child, nodes);
        }
    }
}
