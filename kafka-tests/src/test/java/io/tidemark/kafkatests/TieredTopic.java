package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A partition that broker 1 leads, whose records are all evicted. Its transactions overlap, so each of them spans two parts. */
final class TieredTopic {
    static final TopicPartition PARTITION = new TopicPartition("history", 0);

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int TRANSACTIONS = 5;

    final List<TextRecord> all = new ArrayList<>();
    final List<TextRecord> committed = new ArrayList<>();
    final long endOffset;

    private final Admin admin;
    private final LongSupplier nowMs;

    TieredTopic(Cluster cluster, Admin admin, LongSupplier nowMs) throws ExecutionException, InterruptedException {
        this.admin = admin;
        this.nowMs = nowMs;
        Map<String, String> configs =
                Map.of("remote.storage.enable", "true", "remote.upload.interval.ms", "1", "local.retention.ms", "1");
        admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(1, 2))).configs(configs)))
                .all()
                .get();
        try (var committing = producer(cluster, "committing");
                var aborting = producer(cluster, "aborting")) {
            write(committing, aborting);
        }
        endOffset = all.size() + TRANSACTIONS;
        await().atMost(PATIENCE).until(() -> offset(OffsetSpec.earliestLocal()) == endOffset);
    }

    /** The first record of the third transaction. It is later than all before it, the markers too. */
    TextRecord middle() {
        return committed.get(2);
    }

    long offset(OffsetSpec spec) throws ExecutionException, InterruptedException {
        return admin.listOffsets(Map.of(PARTITION, spec))
                .partitionResult(PARTITION)
                .get()
                .offset();
    }

    private static KafkaProducer<byte[], byte[]> producer(Cluster cluster, String id) {
        var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", id, "compression.type", "gzip"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
        return producer;
    }

    /** A part ends at the last stable offset: where the next transaction begins, before the last record and the marker of this one. */
    private void write(KafkaProducer<byte[], byte[]> committing, KafkaProducer<byte[], byte[]> aborting)
            throws ExecutionException, InterruptedException {
        committing.beginTransaction();
        send(committing, true);
        for (int i = 1; i < TRANSACTIONS; i++) {
            boolean commits = i % 2 == 0;
            var next = commits ? committing : aborting;
            next.beginTransaction();
            long firstOffset = send(next, commits);
            send(commits ? aborting : committing, !commits);
            if (commits) {
                aborting.abortTransaction();
            } else {
                committing.commitTransaction();
            }
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(20))
                    .untilAsserted(
                            () -> assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(firstOffset - 1));
        }
        send(committing, true);
        committing.commitTransaction();
    }

    private long send(KafkaProducer<byte[], byte[]> producer, boolean commits)
            throws ExecutionException, InterruptedException {
        long timestampMs = nowMs.getAsLong();
        byte[] key = ("key " + all.size()).getBytes(UTF_8);
        byte[] value = (commits ? "committed" : "aborted").getBytes(UTF_8);
        Header header = new RecordHeader("name", key);
        long offset = producer.send(
                        new ProducerRecord<>(PARTITION.topic(), 0, timestampMs, key, value, List.of(header)))
                .get()
                .offset();
        TextRecord record = TextRecord.of(offset, timestampMs, key, value, header);
        all.add(record);
        if (commits) {
            committed.add(record);
        }
        return offset;
    }
}
