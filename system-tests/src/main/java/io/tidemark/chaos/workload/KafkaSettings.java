package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.history.SendMode;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of Kafka's clients: Kafka's defaults, with the sizes and timeouts of the native workload. Pure. */
final class KafkaSettings {
    private KafkaSettings() {}

    static Map<String, Object> producer(ProducerKind kind, List<Endpoint> bootstrap) {
        Map<String, Object> settings = common(bootstrap, ProducerClient.REQUEST_TIMEOUT);
        settings.put(
                "acks",
                switch (kind.mode().acks()) {
                    case NONE -> "0";
                    case LEADER -> "1";
                    case ALL -> "all";
                });
        settings.put("enable.idempotence", kind.mode().idempotence() == SendMode.Idempotence.ON);
        settings.put("retries", kind == ProducerKind.NO_RETRIES ? 0 : Integer.MAX_VALUE);
        settings.put("compression.type", kind == ProducerKind.KEYED ? "lz4" : "none");
        settings.put("batch.size", ProducerClient.BATCH_BYTES);
        settings.put("buffer.memory", ProducerClient.BUFFER_BYTES);
        settings.put("linger.ms", millis(ProducerClient.LINGER));
        settings.put("delivery.timeout.ms", millis(ProducerClient.DELIVERY_TIMEOUT));
        // All clients share one thread, so a send must not wait for metadata or memory.
        settings.put("max.block.ms", 0);
        return settings;
    }

    static Map<String, Object> consumer(List<Endpoint> bootstrap) {
        Map<String, Object> settings = common(bootstrap, ConsumerClient.REQUEST_TIMEOUT);
        // With any other value the consumer would move its position after a truncation and not report it.
        settings.put("auto.offset.reset", "none");
        settings.put("fetch.max.bytes", ConsumerClient.FETCH_BYTES);
        // A whole segment, because brokers copy what is below 128 KiB instead of sending it from its file.
        settings.put("max.partition.fetch.bytes", 2 * ConsumerClient.PARTITION_BYTES);
        settings.put("fetch.max.wait.ms", millis(ConsumerClient.MAX_WAIT));
        // Polls come at a fixed rate, so this decides how quickly a consumer catches up after a fault.
        settings.put("max.poll.records", 2_000);
        return settings;
    }

    /** A copy for a consumer in that rack, which may be empty. */
    static Map<String, Object> inRack(Map<String, Object> settings, String rack) {
        Map<String, Object> placed = new TreeMap<>(settings);
        placed.put("client.rack", rack);
        return placed;
    }

    static Map<String, Object> member(List<Endpoint> bootstrap, String group, GroupPlan.MemberKind kind) {
        Map<String, Object> settings = consumer(bootstrap);
        settings.put("group.id", group);
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
        settings.put("max.poll.interval.ms", millis(GroupPlan.REBALANCE_TIMEOUT));
        if (kind == GroupPlan.MemberKind.KAFKA_CLASSIC) {
            settings.put("session.timeout.ms", millis(GroupPlan.SESSION_TIMEOUT));
            settings.put("heartbeat.interval.ms", millis(GroupPlan.HEARTBEAT));
        } else {
            settings.put("group.protocol", "consumer");
            // This client's timeout includes connecting, and it disconnects when that is over. With the usual one, it
            // would never get a request through where the handshakes of TLS and SASL are slow.
            settings.put("request.timeout.ms", millis(GroupPlan.REBALANCE_TIMEOUT));
            // Its poll throws if it cannot fetch the committed offsets for this long. Faults in a row can hide the
            // coordinator for more than the default of a minute.
            settings.put("default.api.timeout.ms", millis(Duration.ofMinutes(5)));
        }
        return settings;
    }

    /** An exact member acquires at most the records of one poll, and another one whole batches. */
    static Map<String, Object> queueMember(List<Endpoint> bootstrap, boolean isExact) {
        Map<String, Object> settings = common(bootstrap, GroupPlan.REBALANCE_TIMEOUT);
        settings.put("group.id", QueuePlan.NAME);
        settings.put("share.acknowledgement.mode", "explicit");
        settings.put("share.acquire.mode", isExact ? "record_limit" : "batch_optimized");
        settings.put("max.poll.records", QueueClient.RECORDS_PER_POLL);
        return settings;
    }

    static Map<String, Object> transactional(List<Endpoint> bootstrap, String id) {
        Map<String, Object> settings = producer(ProducerKind.IDEMPOTENT, bootstrap);
        settings.put("transactional.id", id);
        settings.put("transaction.timeout.ms", millis(TxnPlan.TIMEOUT));
        // Shorter than many faults, so that some commits end as unknown.
        settings.put("max.block.ms", 4_000);
        return settings;
    }

    static Map<String, Object> committedReader(List<Endpoint> bootstrap) {
        Map<String, Object> settings = consumer(bootstrap);
        settings.put("isolation.level", "read_committed");
        return settings;
    }

    static Map<String, Object> offsetReader(List<Endpoint> bootstrap, String group) {
        Map<String, Object> settings = committedReader(bootstrap);
        settings.put("group.id", group);
        settings.put("enable.auto.commit", false);
        return settings;
    }

    private static Map<String, Object> common(List<Endpoint> bootstrap, Duration requestTimeout) {
        Map<String, Object> settings = new TreeMap<>();
        settings.put(
                "bootstrap.servers", bootstrap.stream().map(Endpoint::toString).toList());
        settings.put("request.timeout.ms", millis(requestTimeout));
        // The default since Kafka 4.0. Without it a client whose last metadata named only brokers that are now down
        // waits for those.
        settings.put("metadata.recovery.strategy", "rebootstrap");
        return settings;
    }

    private static int millis(Duration time) {
        return Math.toIntExact(time.toMillis());
    }
}
