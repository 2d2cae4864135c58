package io.tidemark.bench.groups;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Small transactions per second and the latency of their commits, of producers with default settings. */
final class TransactionRate {
    static final int MANY = 16;

    private static final int RECORDS = 4;
    private static final int PARTITIONS = 2;
    private static final byte[] VALUE = new byte[100];
    private static final Duration ROUND = Duration.ofSeconds(4);

    private final Testbed testbed;
    private final Consumer<Figure> report;
    private final String system;
    private final int rounds;
    private final Recorder commitUs = new Recorder(3);
    private final AtomicLong committed = new AtomicLong();
    private volatile boolean isStopping;

    private record Load(int producers, GroupRow rate, GroupRow p50, GroupRow p99) {}

    TransactionRate(Testbed testbed, Consumer<Figure> report, String system, int rounds) {
        this.testbed = testbed;
        this.report = report;
        this.system = system;
        this.rounds = rounds;
    }

    /** Many producers go first, because they warm up the compilers sooner. */
    void measure(Duration warmUp) throws Exception {
        measure(new Load(MANY, GroupRow.MANY_TXN_RATE, GroupRow.MANY_TXN_P50, GroupRow.MANY_TXN_P99), warmUp);
        measure(new Load(1, GroupRow.ONE_TXN_RATE, GroupRow.ONE_TXN_P50, GroupRow.ONE_TXN_P99), warmUp.dividedBy(5));
        long read = countCommittedRecords();
        String result = "%s: %d transactions of %d records committed, %d records read with read_committed"
                .formatted(system, committed.get(), RECORDS, read);
        if (read != committed.get() * RECORDS) {
            throw new IllegalStateException(result);
        }
        var features = testbed.admin.describeFeatures().featureMetadata().get();
        System.err.printf(
                "groups: %s; transaction.version: %s%n",
                result, features.finalizedFeatures().get("transaction.version"));
    }

    private void measure(Load load, Duration warmUp) throws Exception {
        isStopping = false;
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicLong started = new AtomicLong();
        List<Future<?>> producers = new ArrayList<>();
        try {
            for (int i = 0; i < load.producers; i++) {
                int index = i;
                producers.add(threads.submit(() -> produce(index, started)));
            }
            testbed.await("every producer to start", 100, () -> {
                throwIfFailed(producers);
                return started.get() == load.producers;
            });
            testbed.sleepUntil(testbed.clock.monotonicNs() + warmUp.toNanos());
            for (int i = 0; i < rounds; i++) {
                measureRound(load, producers);
            }
        } finally {
            isStopping = true;
            threads.shutdown();
        }
        for (Future<?> producer : producers) {
            producer.get();
        }
    }

    private void measureRound(Load load, List<Future<?>> producers) throws Exception {
        long beganNs = testbed.clock.monotonicNs();
        commitUs.reset();
        testbed.sleepUntil(beganNs + ROUND.toNanos());
        Histogram round = commitUs.getIntervalHistogram();
        double perSecond = round.getTotalCount() * 1e9 / (testbed.clock.monotonicNs() - beganNs);
        throwIfFailed(producers);
        report.accept(new Figure(load.rate, system, perSecond));
        if (round.getTotalCount() > 0) {
            report.accept(new Figure(load.p50, system, (double) round.getValueAtPercentile(50)));
            report.accept(new Figure(load.p99, system, (double) round.getValueAtPercentile(99)));
        }
    }

    private static void throwIfFailed(List<Future<?>> producers) throws Exception {
        for (Future<?> producer : producers) {
            if (producer.isDone()) {
                producer.get();
            }
        }
    }

    /** The partitions rotate, so that the result does not depend on which of them the coordinator's broker leads. */
    private void produce(int index, AtomicLong started) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", testbed.brokers.kafkaBootstrap(),
                "transactional.id", GroupNames.first(index, "rate"));
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            started.incrementAndGet();
            for (int first = index; !isStopping; first++) {
                producer.beginTransaction();
                for (int i = 0; i < RECORDS; i++) {
                    int partition = (first + i % PARTITIONS) % Testbed.TOPIC_PARTITIONS;
                    // A failed send fails the commit.
                    var _ = producer.send(new ProducerRecord<>(Testbed.TOPIC, partition, null, VALUE));
                }
                long beganNs = testbed.clock.monotonicNs();
                producer.commitTransaction();
                commitUs.recordValue((testbed.clock.monotonicNs() - beganNs) / 1000);
                committed.incrementAndGet();
            }
        }
    }

    /** Reads up to the high watermarks, so a transaction that stays open causes a timeout. */
    private long countCommittedRecords() throws Exception {
        List<TopicPartition> partitions = IntStream.range(0, Testbed.TOPIC_PARTITIONS)
                .mapToObj(i -> new TopicPartition(Testbed.TOPIC, i))
                .toList();
        try (var all = consumer("read_uncommitted");
                var reader = consumer("read_committed")) {
            Map<TopicPartition, Long> ends = all.endOffsets(partitions);
            reader.assign(partitions);
            reader.seekToBeginning(partitions);
            AtomicLong read = new AtomicLong();
            testbed.await("a read_committed consumer to reach the end", 0, () -> {
                read.addAndGet(reader.poll(Duration.ofMillis(100)).count());
                return ends.entrySet().stream().allMatch(end -> reader.position(end.getKey()) >= end.getValue());
            });
            return read.get();
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(String isolation) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", testbed.brokers.kafkaBootstrap(), "isolation.level", isolation);
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
