package io.tidemark.cli.records;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.producer.Murmur2;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What {@code produce} knows of its topic before it sends.
 *
 * @param partitions {@link Integer#MAX_VALUE} if no broker has responded
 */
record TargetTopic(String name, int partitions, int maxBatchBytes, boolean isCompacted) {
    private static final Duration SETTINGS_TIMEOUT = Duration.ofSeconds(2);

    /** Reports a typing error at once. */
    static TargetTopic find(ClusterOptions cluster, String name, @Nullable Integer partition) {
        String what = "cannot write to topic " + name;
        return cluster.talk(admin -> {
            Metadata.Topic found = new TopicLookup(cluster, what).find(admin, name);
            if (partition != null && !found.partitions().containsKey(partition)) {
                throw TopicLookup.noPartition(what, found, partition);
            }
            Map<String, String> settings = settings(admin, name);
            String limit = settings.get("max.message.bytes");
            int maxBatchBytes = Math.min(found.maxBatchBytes(), ProducedLimits.MAX_BATCH_BYTES);
            return new TargetTopic(
                    name,
                    found.partitions().size(),
                    limit == null ? maxBatchBytes : Math.min(maxBatchBytes, Integer.parseInt(limit)),
                    settings.getOrDefault("cleanup.policy", "").contains("compact"));
        });
    }

    /** A broker that does not respond in time is the producer's concern: it tries others. */
    static TargetTopic findOrAssume(ClusterOptions cluster, String name, @Nullable Integer partition) {
        try {
            return find(cluster, name, partition);
        } catch (CommandFailure e) {
            if (e.exitCode() != ExitCode.TIMED_OUT) {
                throw e;
            }
            return new TargetTopic(name, Integer.MAX_VALUE, ProducedLimits.MAX_BATCH_BYTES, false);
        }
    }

    /** Metadata lacks what the topic inherits. If the broker does not respond, the leaders enforce the settings alone. */
    private static Map<String, String> settings(Admin admin, String name) {
        Map<String, String> settings = new HashMap<>();
        admin.describeCluster()
                .thenCompose(metadata -> admin.describeConfigs(
                        Objects.requireNonNull(metadata.brokers().get(metadata.answeredBy()))
                                .client(),
                        name))
                .orTimeout(SETTINGS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> List.of())
                .join()
                .forEach(entry -> settings.put(entry.key(), entry.value()));
        return settings;
    }

    /** @throws IllegalArgumentException if the producer or the leader would refuse the record */
    void check(ProducerRecord record) {
        long sizeBytes = RecordBatchBuilder.sizeBytesUpperBound(record.key(), record.value(), record.headers());
        Integer partition = record.partition();
        if (sizeBytes > maxBatchBytes) {
            throw new IllegalArgumentException("the record needs " + sizeBytes + " bytes" + sizeAdvice());
        } else if (partition != null && partition >= partitions) {
            throw new IllegalArgumentException("the topic has no partition " + partition + "; use --ignore partition");
        } else if (isCompacted && record.key() == null) {
            throw new IllegalArgumentException("the record has no key, and the topic is compacted");
        }
    }

    String sizeAdvice() {
        return ", and the topic takes batches of at most " + maxBatchBytes + " bytes (max.message.bytes)";
    }

    /** Null if the producer is free to choose. */
    @Nullable
    Integer partitionOf(ProducerRecord record) {
        ByteBuffer key = record.key();
        if (record.partition() != null || key == null) {
            return record.partition();
        }
        return Murmur2.partition(key, partitions);
    }
}
