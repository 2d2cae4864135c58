package io.tidemark.bench.queues;

import io.tidemark.bench.groups.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The only member of a consumer group. It commits an offset every few milliseconds, and times each commit. */
final class Committer implements Scope.Resource {
    private static final Duration PAUSE = Duration.ofMillis(5);

    final Recovery recovery = new Recovery();

    private final Recorder latenciesNs = new Recorder(3);
    private final Repeater thread;
    private long offset;

    Committer(Cluster cluster, int shard) {
        // The default backoffs would hide a load that takes less than they do.
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                cluster.site.brokers.kafkaBootstrap(),
                "group.id",
                cluster.newGroupIn(shard),
                "enable.auto.commit",
                false,
                "max.poll.interval.ms",
                3_600_000,
                "retry.backoff.ms",
                20,
                "retry.backoff.max.ms",
                20);
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(Testbed.TOPIC));
        thread = new Repeater("committer", () -> commit(cluster, consumer), consumer::close);
    }

    private void commit(Cluster cluster, KafkaConsumer<byte[], byte[]> consumer) {
        if (consumer.assignment().isEmpty()) {
            consumer.poll(Worker.POLL);
            return;
        }
        long beganNs = cluster.nowNs();
        consumer.commitSync(Map.of(new TopicPartition(Testbed.TOPIC, 0), new OffsetAndMetadata(offset++)));
        long endedNs = cluster.nowNs();
        latenciesNs.recordValue(endedNs - beganNs);
        recovery.onSuccess(beganNs, endedNs);
        cluster.sleep(PAUSE);
    }

    void beginWindow() {
        latenciesNs.reset();
    }

    /** Of the commits since {@link #beginWindow}; infinite if none has ended. */
    double p99Ms() {
        thread.check();
        Histogram window = latenciesNs.getIntervalHistogram();
        return window.getTotalCount() == 0 ? Double.POSITIVE_INFINITY : window.getValueAtPercentile(99) / 1e6;
    }

    @Override
    public void close() {
        thread.close();
    }
}
