package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.TxnEvent;
import io.tidemark.chaos.model.TxnEvent.TxnType;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Reads the transactional topics with read_committed until it is stopped, and then up to their high watermarks. */
public final class TxnReader implements Runnable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS_PER_REWIND = 30;
    private static final int MAX_REWIND = 300;
    private static final int REWINDS_PER_REPLAY = 3;

    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final Login login;
    private final String name;
    private final BooleanSupplier stop;
    private final List<TopicPartition> partitions;
    private final Consumer<ByteBuffer, ByteBuffer> consumer;

    /** By key, the offset after the last record that was read, or that of the last seek. */
    private final long[] next;

    private String behind = "the high watermarks are unavailable";

    /** Called by reflection, because the class may be linked to another Kafka client. */
    public TxnReader(Recording recording, List<Endpoint> bootstrap, TxnPlan.Client client, BooleanSupplier stop) {
        this.recording = recording;
        this.bootstrap = bootstrap;
        this.login = recording.login(Account.TXN_READER);
        this.name = client.name();
        this.stop = stop;
        this.partitions = partitions(recording);
        this.next = new long[partitions.size()];
        this.consumer = open(KafkaSettings.inRack(
                login.kafka(KafkaSettings.committedReader(bootstrap)),
                Racks.of(recording.info()).of(name.hashCode())));
    }

    @Override
    public void run() {
        try (consumer) {
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            Random random = new Random(recording.info().seed() + name.hashCode());
            while (!stop.getAsBoolean()) {
                poll();
                Pause.rest(POLL);
                if (random.nextInt(POLLS_PER_REWIND) == 0) {
                    // A read that begins inside a transaction depends on the index of aborts.
                    int key = random.nextInt(next.length);
                    boolean toStart = TierPlan.isTiered(
                                    recording.info(), partitions.get(key).topic())
                            && random.nextInt(REWINDS_PER_REPLAY) == 0;
                    next[key] = toStart ? 0 : Math.max(0, next[key] - random.nextInt(MAX_REWIND));
                    consumer.seek(partitions.get(key), next[key]);
                }
            }
            readToEnd();
        }
    }

    static List<TopicPartition> partitions(Recording recording) {
        return TxnPlan.partitions(recording.info().workload().brokers()).stream()
                .map(KafkaConsumerClient::toKafka)
                .toList();
    }

    static Consumer<ByteBuffer, ByteBuffer> open(Map<String, Object> settings) {
        return new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
    }

    private void readToEnd() {
        try (Consumer<ByteBuffer, ByteBuffer> uncommitted = open(login.kafka(KafkaSettings.consumer(bootstrap)))) {
            Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
            if (Pause.until(() -> !poll() && isAtEnd(uncommitted), limit)) {
                recording.transactional(name, TxnType.AT_END, "");
            } else {
                recording.transactional(name, TxnType.STUCK, behind);
            }
        }
    }

    /** A committed read passes an offset only when the last stable offset has. */
    private boolean isAtEnd(Consumer<ByteBuffer, ByteBuffer> uncommitted) {
        try {
            for (var end : uncommitted.endOffsets(partitions, TxnPlan.TIMEOUT).entrySet()) {
                long position = consumer.position(end.getKey(), TxnPlan.TIMEOUT);
                if (position < end.getValue()) {
                    behind = "reads " + end.getKey() + " only up to " + position + " of " + end.getValue();
                    return false;
                }
            }
            return true;
        } catch (RetriableException unavailable) {
            return false;
        }
    }

    /** Returns whether there were records. */
    private boolean poll() {
        ConsumerRecords<ByteBuffer, ByteBuffer> polled;
        try {
            polled = consumer.poll(POLL);
        } catch (RetriableException unavailable) {
            return false;
        }
        for (TopicPartition partition : polled.partitions()) {
            int key = partitions.indexOf(partition);
            List<Delivery> records = polled.records(partition).stream()
                    .map(read -> new Delivery(key, read.offset(), Payloads.valueOf(read.value())))
                    .toList();
            recording.transactional(new TxnEvent(recording.nowNanos(), name, TxnType.READ, next[key], records, ""));
            next[key] = records.getLast().offset() + 1;
        }
        return !polled.isEmpty();
    }
}
