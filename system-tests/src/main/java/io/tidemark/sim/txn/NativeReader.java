package io.tidemark.sim.txn;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.SimClientTransport;
import io.tidemark.sim.plan.TxnClientPlan;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** An application on the consumer that ships, for which the broker hides markers and aborted records. */
final class NativeReader extends TxnReader {
    private final Consumer consumer;

    NativeReader(TxnClient client, TxnClientPlan.Reader plan, SortedMap<TxnTopic, TxnLog> logs) {
        super(client, plan, logs);
        ConsumerConfig config = new ConsumerConfig(
                        client.site.bootstrap(),
                        ConsumerConfig.OnOutOfRange.EARLIEST,
                        2 * plan.maxBytes(),
                        plan.maxBytes(),
                        Duration.ofMillis(MAX_WAIT_MS),
                        TxnClient.TIMEOUT)
                .withIsolation(Isolation.READ_COMMITTED)
                .withRack(client.site.racks().of(plan.id()));
        consumer = new Consumer(
                config, client.life.runtime(), new SimClientTransport(client.site, client.life.threads()), () -> {});
        SortedMap<TopicPartition, Long> beginnings = new TreeMap<>();
        logs.keySet().forEach(topic -> beginnings.put(topic.partition(), 0L));
        consumer.assign(beginnings);
    }

    @Override
    void poll() {
        try {
            List<ConsumerRecord> records = consumer.poll(Duration.ZERO);
            for (TxnTopic topic : TxnTopic.values()) {
                List<RecordMark> read = records.stream()
                        .filter(record -> record.partition().equals(topic.partition()))
                        .map(record -> new RecordMark(
                                record.offset(),
                                LogContents.text(record.record().key()),
                                LogContents.text(record.record().value())))
                        .toList();
                advance(topic, read, consumer.position(topic.partition()));
            }
        } catch (TidemarkException | LogTruncatedException e) {
            client.note(() -> "cannot read: " + e.getMessage());
            List.of(TxnTopic.values()).forEach(topic -> seek(topic, 0));
        }
        next();
    }

    @Override
    void seek(TxnTopic topic, long offset) {
        super.seek(topic, offset);
        consumer.seek(topic.partition(), offset);
    }
}
