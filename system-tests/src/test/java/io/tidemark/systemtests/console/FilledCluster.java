package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Two brokers with ten partitions for each topic, and a group with committed offsets for every second topic. Each partition that a group
 * reads has one record of lag. One broker would need more than 20,000 file descriptors, and could move nothing.
 *
 * <p>The topic and the group {@value #WIDE} have a tenth of all partitions, so that their own pages grow with the cluster too.
 */
final class FilledCluster implements AutoCloseable {
    static final String WIDE = "wide";

    private static final int PARTITIONS = 9;
    private static final int AT_ONCE = 20;
    private static final int ATTEMPTS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "3", "auto.leader.rebalance.enable", "false");

    private final int topics;
    private final LocalCluster cluster;
    private final Admin admin;

    FilledCluster(Path directory, int topics) {
        this.topics = topics;
        this.cluster = LocalCluster.openOrCreate(directory, new LocalCluster.Plan(2, "1g", SETTINGS, ""), line -> {});
        this.admin = Tidemark.admin(new Admin.Settings(cluster.bootstrapEndpoints(), TIMEOUT));
    }

    void start() {
        cluster.start();
        inBatches(topics, topic -> create(topic, ATTEMPTS));
        assertThat(Pause.until(() -> admin.describeCluster().join().topics().size() == topics, TIMEOUT))
                .as("all topics are listed")
                .isTrue();
        Metadata metadata = admin.describeCluster().join();
        inBatches(groups(), group -> commit(group, metadata.topicId(name(group))));
        try (Producer producer = Tidemark.producer(ProducerConfig.of(cluster.bootstrapEndpoints()))) {
            inBatches(
                    groups(),
                    topic -> CompletableFuture.allOf(IntStream.range(0, partitions(topic))
                            .mapToObj(partition -> producer.send(new ProducerRecord(
                                    name(topic), partition, null, null, ByteBuffer.allocate(1), List.of())))
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    /** On a busy machine a request may time out on its way to the controller, and still be carried out. */
    private CompletableFuture<String> create(int topic, int attempts) {
        return admin.createTopic(new Wire.TopicCreation(name(topic), partitions(topic), 1, new TreeMap<>()))
                .exceptionallyCompose(failure -> {
                    ErrorCode error =
                            failure instanceof TidemarkException known ? known.error() : ErrorCode.UNKNOWN_SERVER_ERROR;
                    if (error == ErrorCode.TOPIC_ALREADY_EXISTS) {
                        return CompletableFuture.completedFuture("");
                    }
                    return error == ErrorCode.REQUEST_TIMED_OUT && attempts > 1
                            ? create(topic, attempts - 1)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<?> commit(int group, String topicId) {
        SortedMap<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
        for (int partition = 0; partition < partitions(group); partition++) {
            offsets.put(new TopicPartition(name(group), partition), CommittedOffset.of(topicId, 0, -1));
        }
        return admin.groups()
                .alterOffsets(name(group), offsets)
                .thenAccept(results -> assertThat(results.values()).containsOnly(ErrorCode.NONE));
    }

    private static void inBatches(int count, IntFunction<CompletableFuture<?>> request) {
        for (int first = 0; first < count; first += AT_ONCE) {
            IntStream.range(first, Math.min(count, first + AT_ONCE))
                    .mapToObj(request)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Of a topic, and of the group that reads it. */
    static String name(int number) {
        return number == 0 ? WIDE : "name-" + number;
    }

    int partitions(int topic) {
        return topic == 0 ? topics + PARTITIONS : PARTITIONS;
    }

    int topics() {
        return topics;
    }

    int groups() {
        return topics / 2;
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    /** Returns the id of the only reassignment. */
    String pauseReassignment() {
        String id = admin.listReassignments().join().get(0).id();
        admin.alterReassignment(id, new ReassignmentAction.HardPause()).join();
        return id;
    }

    @Override
    public void close() {
        cluster.killAll();
        admin.close();
    }
}
