package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Commits an offset of a consumer group every few milliseconds, and times each commit. */
final class Committer implements Scope.Resource {
    private static final Duration PAUSE = Duration.ofMillis(5);

    final Recovery recovery = new Recovery();

    private final Recorder latenciesNs = new Recorder(3);
    private final Repeater thread;
    private long offset;

    Committer(Jobs jobs, int shard) {
        Cluster cluster = jobs.cluster;
        // The default backoffs would hide a load that takes less than they do.
        Map<String, Object> config = Map.of(
                "bootstrap.servers", cluster.site.brokers.kafkaBootstrap(),
                "group.id", cluster.newGroupIn(shard),
                "enable.auto.commit", false,
                "retry.backoff.ms", 20,
                "retry.backoff.max.ms", 20);
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        thread = new Repeater("committer", () -> commit(jobs, consumer), consumer::close);
    }

    private void commit(Jobs jobs, KafkaConsumer<byte[], byte[]> consumer) {
        long beganNs = jobs.cluster.nowNs();
        consumer.commitSync(Map.of(new TopicPartition(jobs.topic, 0), new OffsetAndMetadata(offset++)));
        long endedNs = jobs.cluster.nowNs();
        latenciesNs.recordValue(endedNs - beganNs);
        recovery.onSuccess(beganNs, endedNs);
        jobs.cluster.sleep(PAUSE);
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
