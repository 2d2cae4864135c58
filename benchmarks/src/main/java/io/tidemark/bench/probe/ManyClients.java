package io.tidemark.bench.probe;

import io.tidemark.bench.probe.ProbeTarget.Batching;
import io.tidemark.bench.probe.ProbeTarget.PartitionView;
import io.tidemark.bench.probe.ProbeTarget.SinkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A load of many Kafka clients at full speed. Each has a thread, and one partition on every broker, so each broker serves one
 * busy connection per client.
 *
 * @param storedRecords in each partition, for {@link Kind#CONSUME}
 */
public record ManyClients(String topic, Kind kind, int clients, Produce.Shape shape, long storedRecords) {
    /** Per partition. More would only take longer to drain after the window. */
    private static final long BUFFERED_BATCHES = 5;

    /** What each client does. */
    public enum Kind {
        /** Fills a batch for each of its partitions in turn. */
        PRODUCE,
        /** Reads its partitions to their end, again and again. */
        CONSUME,
        /** Commits transactions of one record for each of its partitions; the window counts transactions. */
        TRANSACT
    }

    /** Returns when the window is over and all clients are closed. */
    void run(KafkaTarget target, Window window) throws ExecutionException, InterruptedException, TimeoutException {
        List<PartitionView> views = target.partitions(topic);
        List<byte[]> values = Payloads.of(shape.recordBytes());
        CountDownLatch unconnected = new CountDownLatch(clients);
        // Else the first clients would take the processors from the handshakes of the others.
        Workers.Work awaitOthers = () -> {
            unconnected.countDown();
            await(unconnected, window);
        };
        Workers workers = new Workers(window);
        for (int client = 0; client < clients; client++) {
            List<Integer> own = partitionsOf(client, views);
            String id = topic + "-" + client;
            workers.start(
                    switch (kind) {
                        case PRODUCE -> () -> produce(target, own, values, awaitOthers, window);
                        case CONSUME -> () -> consume(target, own, views.size(), awaitOthers, window);
                        case TRANSACT -> () -> transact(target, id, own, values.getFirst(), awaitOthers, window);
                    });
        }
        workers.join();
    }

    /** One partition of each leader. The clients take a leader's partitions in turn. */
    static List<Integer> partitionsOf(int client, List<PartitionView> views) {
        Map<Integer, List<Integer>> byLeader = new TreeMap<>();
        for (PartitionView view : views) {
            Integer leader = view.leader();
            if (leader == null) {
                throw new IllegalStateException("partition " + view.partition() + " has no leader");
            }
            byLeader.computeIfAbsent(leader, id -> new ArrayList<>()).add(view.partition());
        }
        return byLeader.values().stream()
                .map(led -> led.get(client % led.size()))
                .toList();
    }

    private void produce(
            KafkaTarget target, List<Integer> own, List<byte[]> values, Workers.Work awaitOthers, Window window)
            throws InterruptedException {
        Batching batching = new Batching(shape.batchBytes(), BUFFERED_BATCHES * own.size() * shape.batchBytes(), false);
        try (RecordSink sink = target.open(SinkSettings.ordinary(batching))) {
            CountDownLatch unanswered = new CountDownLatch(own.size());
            for (int partition : own) {
                sink.send(topic, partition, values.getFirst(), failure -> {
                    window.failIf(failure);
                    unanswered.countDown();
                });
            }
            await(unanswered, window);
            awaitOthers.run();
            RecordSink.Answer answer = window::acknowledged;
            for (long sent = 0; !window.isOver(); sent++) {
                int partition = own.get((int) (sent / shape.recordsPerBatch() % own.size()));
                sink.send(topic, partition, values.get((int) (sent % values.size())), answer);
            }
        }
    }

    /** Rewinds at the very end, so that no prefetched record is discarded. Meanwhile the others keep the brokers busy. */
    private void consume(KafkaTarget target, List<Integer> own, int partitions, Workers.Work awaitOthers, Window window)
            throws InterruptedException {
        try (RecordSource source = target.read(topic, own)) {
            awaitOthers.run();
            new Consume(topic, partitions, shape.recordBytes(), storedRecords).run(source, window);
        }
    }

    private void transact(
            KafkaTarget target, String id, List<Integer> own, byte[] value, Workers.Work awaitOthers, Window window)
            throws InterruptedException {
        try (var producer = target.transactional(id)) {
            producer.initTransactions();
            awaitOthers.run();
            while (!window.isOver()) {
                producer.beginTransaction();
                for (int partition : own) {
                    // A failed send fails the commit.
                    var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
                }
                producer.commitTransaction();
                window.received(1);
            }
        }
    }

    private static void await(CountDownLatch latch, Window window) throws InterruptedException {
        boolean isOpen = false;
        while (!isOpen && !window.isOver()) {
            isOpen = latch.await(ProbeTarget.POLL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
