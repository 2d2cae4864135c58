package io.tidemark.bench.queues;

import io.tidemark.bench.compare.Site;
import io.tidemark.bench.compare.Sites;
import io.tidemark.bench.groups.GroupNames;
import io.tidemark.bench.groups.Testbed;
import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** A running cluster of either system, with what the cases do to it. */
final class Cluster {
    static final String KAFKA = "kafka";
    static final String TIDEMARK = "tidemark";

    final Site site;
    final Testbed testbed;
    private final Map<Integer, Long> nextKillNs = new HashMap<>();
    private int names;

    Cluster(Sites sites, String system) throws Exception {
        site = sites.start(
                system,
                List.of(
                        "group.share.min.heartbeat.interval.ms=1000",
                        "auto.create.topics.enable=false",
                        // The cases place the leaders themselves.
                        "auto.leader.rebalance.enable=false"));
        testbed = new Testbed(site.brokers, site.clock);
        testbed.prepare();
    }

    boolean isKafka() {
        return site.system.equals(KAFKA);
    }

    long nowNs() {
        return site.clock.monotonicNs();
    }

    void sleep(Duration time) {
        testbed.sleepUntil(nowNs() + time.toNanos());
    }

    ClientBuilder nativeClient() {
        return Tidemark.builder().bootstrap(site.brokers.bootstrap());
    }

    String newName() {
        return "jobs" + ++names;
    }

    /** The partitions of the offsets topic that the broker leads. */
    List<Integer> shardsOf(int broker) throws Exception {
        return testbed.offsetsPartitions().stream()
                .filter(each -> each.leader() != null && each.leader().id() == broker)
                .map(TopicPartitionInfo::partition)
                .toList();
    }

    String newGroupIn(int shard) {
        return GroupNames.first(shard, newName());
    }

    /** Sets the queue up to start at the first record, and returns its name. */
    String queue(String name, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = Stream.concat(
                        Stream.of(Map.entry("share.auto.offset.reset", "earliest")), settings.entrySet().stream())
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        // The client that this module is compiled with has no constant for it.
        ConfigResource.Type type = ConfigResource.Type.forId((byte) 32);
        testbed.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), changes))
                .all()
                .get();
        return name;
    }

    /** Returns when the broker's next death would be handled like a first. */
    void awaitKillable(int broker) {
        testbed.sleepUntil(nextKillNs.getOrDefault(broker, nowNs()));
    }

    /** Returns the time just before the kill. */
    long kill(int broker) {
        long killNs = nowNs();
        site.brokers.kill(broker);
        nextKillNs.put(broker, killNs + site.brokers.betweenDeaths().toNanos());
        return killNs;
    }

    void restart(int broker) throws Exception {
        site.brokers.restart(broker);
        balance();
    }

    /** Returns when each broker is in sync everywhere, and leads what it did at first. */
    void balance() throws Exception {
        testbed.await(
                "all replicas to be in sync",
                200,
                () -> partitions()
                        .allMatch(each -> each.isr().size() == each.replicas().size()));
        testbed.await("the preferred leaders", 200, () -> {
            testbed.admin
                    .electLeaders(ElectionType.PREFERRED, null)
                    .partitions()
                    .get();
            return partitions().allMatch(each -> each.replicas().getFirst().equals(each.leader()));
        });
    }

    private Stream<TopicPartitionInfo> partitions() throws Exception {
        Set<String> topics = testbed.admin
                .listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return testbed.admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream());
    }

    void remove() throws IOException {
        testbed.close();
        site.remove();
    }
}
