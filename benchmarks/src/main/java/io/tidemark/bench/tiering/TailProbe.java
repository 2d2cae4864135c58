package io.tidemark.bench.tiering;

import io.tidemark.bench.compare.Site;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** A producer and a reader at the end of one partition. They have a process of their own, which the other clients' garbage cannot pause. */
public final class TailProbe implements AutoCloseable {
    private static final long PERIOD_NS = Duration.ofMillis(2).toNanos();
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Process process;

    TailProbe(Site site, Site.Topic topic) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), TailProbe.class.getName()));
        command.addAll(List.of(site.brokers.kafkaBootstrap(), topic.name()));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Begins a measurement; {@link #p99Ms} waits for its end. */
    void start(Duration window) throws IOException {
        process.outputWriter(StandardCharsets.US_ASCII)
                .append(window.toNanos() + "\n")
                .flush();
    }

    double p99Ms() throws IOException {
        String line = process.inputReader(StandardCharsets.US_ASCII).readLine();
        if (line == null) {
            throw new IOException("the tail reader has failed");
        }
        return Long.parseLong(line) / 1e6;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Takes the bootstrap address and the topic. For each line of input, a window, it prints the p99; both in nanoseconds. */
    public static void main(String[] words) throws IOException {
        Clock clock = new SystemClock();
        TopicPartition partition = new TopicPartition(words[1], 0);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", words[0], "linger.ms", 0),
                        new LongSerializer(),
                        new LongSerializer());
                var consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", words[0]), new LongDeserializer(), new LongDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                long count = Long.parseLong(line) / PERIOD_NS;
                CompletableFuture<Void> sent = CompletableFuture.runAsync(
                        () -> send(producer, partition, count, clock), task -> new Thread(task).start());
                System.out.println(receive(consumer, count, clock).getValueAtPercentile(99));
                sent.join();
            }
        }
    }

    private static void send(KafkaProducer<Long, Long> producer, TopicPartition partition, long count, Clock clock) {
        long startNs = clock.monotonicNs();
        for (long i = 0; i < count; i++) {
            LockSupport.parkNanos(startNs + i * PERIOD_NS - clock.monotonicNs());
            var _ = producer.send(new ProducerRecord<>(partition.topic(), 0, i, clock.monotonicNs()));
        }
    }

    private static Histogram receive(KafkaConsumer<Long, Long> consumer, long count, Clock clock) {
        Histogram latencies = new Histogram(3);
        while (latencies.getTotalCount() < count) {
            var records = consumer.poll(PATIENCE);
            if (records.isEmpty()) {
                throw new IllegalStateException("no record has arrived for " + PATIENCE.toSeconds() + " s");
            }
            records.forEach(record -> latencies.recordValue(clock.monotonicNs() - record.value()));
        }
        return latencies;
    }
}
