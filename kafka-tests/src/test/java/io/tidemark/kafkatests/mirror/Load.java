package io.tidemark.kafkatests.mirror;

import io.tidemark.kafkatests.Patience;
import io.tidemark.kafkatests.mirror.Ledger.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringSerializer;

/** One of Kafka's producers for each topic. Each writes to all partitions until it is closed or loses its right to write. */
final class Load implements AutoCloseable {
    static final String PLAIN = "app.plain";
    static final String COMPACTED = "app.compacted";
    /** Every fifth transaction is aborted. */
    static final String TRANSACTIONAL = "app.transactional";

    static final String TRANSACTIONAL_ID = "app.writer";
    static final List<String> ALL = List.of(PLAIN, COMPACTED, TRANSACTIONAL);
    static final int PARTITIONS = 3;

    private static final int RECORDS_PER_ROUND = 2 * PARTITIONS;
    private static final long PACE_MS = 200;

    private final Ledger ledger;
    private final List<String> topics;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();

    Load(Ledger ledger, Map<String, Object> client, List<String> topics) {
        this.ledger = ledger;
        this.topics = topics;
        for (String topic : topics) {
            Map<String, Object> settings = new HashMap<>(client);
            settings.put("compression.type", topic.equals(PLAIN) ? "lz4" : "none");
            if (topic.equals(TRANSACTIONAL)) {
                settings.put("transactional.id", TRANSACTIONAL_ID);
            }
            var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
            producers.add(producer);
            loops.add(CompletableFuture.runAsync(() -> run(producer, topic), task -> new Thread(task, topic).start()));
        }
    }

    static List<NewTopic> describe(List<String> topics, int replicas) {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "5000", "min.cleanable.dirty.ratio", "0.01");
        return topics.stream()
                .map(topic -> new NewTopic(topic, PARTITIONS, (short) replicas)
                        .configs(topic.equals(COMPACTED) ? compacted : Map.of()))
                .toList();
    }

    static String key(long value) {
        return value % 2 == 0 ? "shared" : "own-" + value;
    }

    /** Returns when each topic has acknowledged several rounds that were sent after the call. */
    void awaitProgress() {
        long mark = ledger.lastValue();
        Patience.until(
                "the producers write",
                () -> hasFailed()
                        || topics.stream()
                                .allMatch(topic -> ledger.acknowledged().stream()
                                                .filter(entry -> entry.topic().equals(topic) && entry.value() > mark)
                                                .count()
                                        >= 5 * RECORDS_PER_ROUND));
        loops.stream().filter(CompletableFuture::isCompletedExceptionally).forEach(CompletableFuture::join);
    }

    private boolean hasFailed() {
        return loops.stream().anyMatch(CompletableFuture::isCompletedExceptionally);
    }

    /** Returns when the cluster has refused every producer. */
    void awaitRefusal() {
        Patience.until("the producers are refused", () -> loops.stream().allMatch(CompletableFuture::isDone));
        loops.forEach(CompletableFuture::join);
    }

    private void run(KafkaProducer<String, String> producer, String topic) {
        boolean transactional = topic.equals(TRANSACTIONAL);
        try {
            if (transactional) {
                producer.initTransactions();
            }
            for (int round = 1; !closing.await(PACE_MS, TimeUnit.MILLISECONDS); round++) {
                if (transactional) {
                    transact(producer, round % 5 != 0);
                } else {
                    send(producer, topic, new ArrayList<>());
                }
            }
        } catch (ExecutionException | KafkaException e) {
            if (!isRefusal(e)) {
                throw new IllegalStateException("the producer of " + topic + " failed", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** By the fence of Kafka, or by that of Tidemark. */
    private static boolean isRefusal(Throwable failure) {
        return failure instanceof AuthorizationException
                || failure instanceof PolicyViolationException
                || (failure.getCause() != null && isRefusal(failure.getCause()));
    }

    private void transact(KafkaProducer<String, String> producer, boolean commit)
            throws ExecutionException, InterruptedException {
        List<Long> values = new ArrayList<>();
        List<Entry> written;
        producer.beginTransaction();
        try {
            written = send(producer, TRANSACTIONAL, values);
        } catch (ExecutionException | KafkaException e) {
            values.forEach(ledger::abort);
            producer.abortTransaction();
            throw e;
        }
        if (commit) {
            producer.commitTransaction();
            written.forEach(ledger::acknowledge);
        } else {
            values.forEach(ledger::abort);
            producer.abortTransaction();
        }
    }

    /** Sends one round, and adds its values to the list. */
    private List<Entry> send(KafkaProducer<String, String> producer, String topic, List<Long> values)
            throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> results = new ArrayList<>();
        for (int i = 0; i < RECORDS_PER_ROUND; i++) {
            long value = ledger.begin();
            values.add(value);
            results.add(producer.send(
                    new ProducerRecord<>(topic, i / 2, key(value), Long.toString(value)), (stored, failure) -> {
                        // Also if another record of the round fails.
                        if (failure == null && !topic.equals(TRANSACTIONAL)) {
                            ledger.acknowledge(new Entry(topic, stored.partition(), stored.offset(), value));
                        }
                    }));
        }
        List<Entry> written = new ArrayList<>();
        for (int i = 0; i < RECORDS_PER_ROUND; i++) {
            RecordMetadata stored = results.get(i).get();
            written.add(new Entry(topic, stored.partition(), stored.offset(), values.get(i)));
        }
        return written;
    }

    /** Lets each producer finish its round, and fails if one has failed. */
    void finish() {
        closing.countDown();
        loops.forEach(CompletableFuture::join);
    }

    /** Ends the producers at once. What they have not heard of stays unknown. */
    @Override
    public void close() {
        closing.countDown();
        producers.forEach(producer -> producer.close(Duration.ZERO));
    }
}
