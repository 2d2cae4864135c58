package io.tidemark.kafkatests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Program;
import io.tidemark.kafkatests.mirror.Ledger.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The members of one group. They read committed records from the earliest offset, and commit automatically. */
final class Readers implements AutoCloseable {
    /** Names a Python whose confluent-kafka has a later librdkafka than Debian's 2.0.2. */
    private static final String LATER_PYTHON = System.getProperty("tidemark.librdkafka.python");

    /** Kafka 4 refuses the SCRAM of librdkafka 2.0.2. */
    static final String LIBRDKAFKA_MECHANISM = LATER_PYTHON == null ? "PLAIN" : "SCRAM-SHA-512";

    private static final String PYTHON = LATER_PYTHON == null ? "/usr/bin/python3" : LATER_PYTHON;
    private static final Duration POLL = Duration.ofMillis(200);

    enum Library {
        JAVA_CLASSIC,
        /** With the protocol of KIP-848. */
        JAVA_CONSUMER,
        LIBRDKAFKA
    }

    /** @param stop closes the consumer, and fails if it has failed */
    private record Member(Callable<List<Entry>> read, AutoCloseable stop, Runnable kill) {}

    final String group;
    private final Library library;
    private final List<String> topics;
    private final Path directory;
    private final List<Member> all = new ArrayList<>();
    private final Deque<Member> running = new ArrayDeque<>();

    Readers(Library library, List<String> topics, Path directory) {
        this.group = "app." + library;
        this.library = library;
        this.topics = topics;
        this.directory = directory;
    }

    /** All committed records that the topics have now, read without a group. */
    static List<Entry> readAll(Access access, List<String> topics) {
        try (var consumer = consumer(access.java())) {
            List<TopicPartition> partitions = topics.stream()
                    .flatMap(topic ->
                            IntStream.range(0, Load.PARTITIONS).mapToObj(index -> new TopicPartition(topic, index)))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<Entry> read = new ArrayList<>();
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                assertThat(System.nanoTime() - deadline)
                        .as("time left to read up to %s", ends)
                        .isNegative();
                consumer.poll(POLL).forEach(record -> read.add(entry(record)));
            }
            return read;
        }
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", 200));
        settings.putAll(own);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static Entry entry(ConsumerRecord<String, String> record) {
        return new Entry(record.topic(), record.partition(), record.offset(), Long.parseLong(record.value()));
    }

    void startMember(Access access) throws IOException {
        Member member = library == Library.LIBRDKAFKA ? process(access) : thread(access);
        all.add(member);
        running.add(member);
    }

    void stopOldestMember() throws Exception {
        running.remove().stop().close();
    }

    /** By all members that there ever were. */
    List<Entry> read() throws Exception {
        List<Entry> read = new ArrayList<>();
        for (Member member : all) {
            read.addAll(member.read().call());
        }
        return read;
    }

    private Member thread(Access access) {
        Map<String, Object> settings = new HashMap<>(access.java());
        settings.put("group.id", group);
        settings.put("group.protocol", library == Library.JAVA_CONSUMER ? "consumer" : "classic");
        var read = new ConcurrentLinkedQueue<Entry>();
        AtomicBoolean stopped = new AtomicBoolean();
        FutureTask<List<Entry>> task = new FutureTask<>(() -> {
            try (var consumer = consumer(settings)) {
                consumer.subscribe(topics);
                while (!stopped.get()) {
                    consumer.poll(POLL).forEach(record -> read.add(entry(record)));
                }
            }
            return List.copyOf(read);
        });
        Thread thread = new Thread(task, group);
        thread.setDaemon(true);
        thread.start();
        return new Member(
                () -> task.isDone() ? task.get() : List.copyOf(read),
                () -> {
                    stopped.set(true);
                    task.get(1, TimeUnit.MINUTES);
                },
                () -> stopped.set(true));
    }

    private Member process(Access access) throws IOException {
        Clients.require(
                Program.run(List.of("sh", "-c", PYTHON + " -c 'import confluent_kafka'"))
                                .status()
                        == 0,
                "confluent-kafka");
        List<String> command = new ArrayList<>(List.of(
                PYTHON,
                "-B",
                "src/test/resources/drivers/group-reader.py",
                String.join(",", topics),
                "group.id=" + group,
                "auto.offset.reset=earliest",
                "check.crcs=true",
                // Java's default. With this library's own 10 s, a member may give up its partitions while its
                // coordinator is down.
                "session.timeout.ms=45000"));
        access.librdkafka().forEach((key, value) -> command.add(key + "=" + value));
        Path out = directory.resolve(group + "-" + all.size() + ".out");
        Path err = directory.resolve(group + "-" + all.size() + ".err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        return new Member(
                () -> {
                    String text = Files.readString(out);
                    return text.substring(0, text.lastIndexOf('\n') + 1)
                            .lines()
                            .map(Entry::parse)
                            .toList();
                },
                () -> {
                    process.destroy();
                    assertThat(process.waitFor(1, TimeUnit.MINUTES) ? process.exitValue() : -1)
                            .as(Files.readString(err))
                            .isZero();
                },
                process::destroyForcibly);
    }

    @Override
    public void close() {
        all.forEach(member -> member.kill().run());
    }
}
