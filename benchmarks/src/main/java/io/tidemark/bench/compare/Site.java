package io.tidemark.bench.compare;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A running cluster of either system, with Kafka's admin client and producer. */
public final class Site {
    public static final int RECORD_BYTES = 1024;
    public static final int RECORDS_PER_MIB = 1024;

    private static final int BATCH_BYTES = 256 << 10;
    private static final int RECORDS_PER_RUN = 240;
    private static final int PART_RECORDS = 65 * RECORDS_PER_MIB;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    public final String system;
    public final Brokers brokers;
    public final Clock clock;

    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final byte[] value = new byte[RECORD_BYTES];

    /** A topic of the cluster. */
    public record Topic(String name, int partitions) {
        public List<TopicPartition> all() {
            return IntStream.range(0, partitions)
                    .mapToObj(index -> new TopicPartition(name, index))
                    .toList();
        }
    }

    /** Starts the brokers. They end with this process at the latest. */
    public Site(String system, Brokers brokers, Clock clock) throws IOException, InterruptedException {
        this.system = system;
        this.brokers = brokers;
        this.clock = clock;
        brokers.start();
        admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()));
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        brokers.kafkaBootstrap(),
                        "batch.size",
                        BATCH_BYTES,
                        "send.buffer.bytes",
                        -1),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        Randomness randomness = new SystemRandomness();
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) randomness.nextInt(256);
        }
    }

    public static double mibPerSecond(long records, long elapsedNs) {
        return records * 1e9 / RECORDS_PER_MIB / (double) elapsedNs;
    }

    /** @param configs KEY=VALUE. The first partition's leader is broker 1 */
    public Topic create(String name, int partitions, int replicas, List<String> configs)
            throws ExecutionException, InterruptedException {
        return create(name, partitions, replicas, 1, configs);
    }

    /** @param leader of the first partition */
    public Topic create(String name, int partitions, int replicas, int leader, List<String> configs)
            throws ExecutionException, InterruptedException {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            assignment.put(
                    partition,
                    IntStream.range(partition, partition + replicas)
                            .mapToObj(index -> (index + leader - 1) % 3 + 1)
                            .toList());
        }
        Map<String, String> all = new HashMap<>(Map.of(
                "min.insync.replicas",
                Integer.toString(Math.min(2, replicas)),
                "retention.ms",
                "-1",
                "file.delete.delay.ms",
                "0"));
        configs.forEach(each -> all.put(each.split("=", -1)[0], each.split("=", -1)[1]));
        admin.createTopics(List.of(new NewTopic(name, assignment).configs(all)))
                .all()
                .get();
        producer.partitionsFor(name);
        Topic topic = new Topic(name, partitions);
        // If a Kafka leader refuses a producer's first batch and takes its second, the first stays out of sequence for
        // good.
        await("opened", topic, OffsetSpec::latest, partition -> 0);
        return topic;
    }

    /** Writes to the partitions in turn while the count of records so far passes the test. Returns it when all are acknowledged. */
    public long produce(Topic topic, LongPredicate goesOn) throws ExecutionException {
        AtomicReference<Exception> failure = new AtomicReference<>();
        Callback callback = (done, error) -> {
            if (error != null) {
                failure.set(error);
            }
        };
        long sent = 0;
        while (goesOn.test(sent)) {
            int partition = (int) (sent / RECORDS_PER_RUN % topic.partitions());
            for (int i = 0; i < RECORDS_PER_RUN; i++) {
                var _ = producer.send(new ProducerRecord<>(topic.name(), partition, null, value), callback);
            }
            sent += RECORDS_PER_RUN;
        }
        producer.flush();
        if (failure.get() != null) {
            throw new ExecutionException(failure.get());
        }
        return sent;
    }

    /** Of all partitions together. */
    public long tieredRecords(Topic topic) throws ExecutionException, InterruptedException {
        return offsets(topic, OffsetSpec::latestTiered).stream()
                .mapToLong(last -> last + 1)
                .sum();
    }

    /** Of all partitions together. Waits for a topic that does not exist yet. */
    public long committedRecords(Topic topic) throws ExecutionException, InterruptedException {
        return offsets(topic, OffsetSpec::latest).stream().mapToLong(end -> end).sum();
    }

    public void delete(Topic topic) throws ExecutionException, InterruptedException {
        admin.deleteTopics(List.of(topic.name())).all().get();
    }

    /** Returns when no partition has a whole part or segment left to upload. */
    public void awaitUploads(Topic topic) throws ExecutionException, InterruptedException {
        List<Long> ends = offsets(topic, OffsetSpec::latest);
        await("uploaded", topic, OffsetSpec::latestTiered, partition -> ends.get(partition) - PART_RECORDS - 1);
    }

    /** Returns when no partition has a record below the offset on its disk. */
    public void awaitEviction(Topic topic, long offset) throws ExecutionException, InterruptedException {
        await("evicted", topic, OffsetSpec::earliestLocal, partition -> offset);
    }

    private void await(String what, Topic topic, Supplier<OffsetSpec> spec, IntToLongFunction atLeast)
            throws ExecutionException, InterruptedException {
        long deadlineNs = clock.monotonicNs() + PATIENCE.toNanos();
        while (true) {
            List<Long> now = offsets(topic, spec);
            if (IntStream.range(0, now.size()).allMatch(index -> now.get(index) >= atLeast.applyAsLong(index))) {
                return;
            }
            if (clock.monotonicNs() > deadlineNs) {
                throw new IllegalStateException(system + " has " + what + " " + topic.name() + " only up to " + now);
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    private List<Long> offsets(Topic topic, Supplier<OffsetSpec> spec) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        topic.all().forEach(partition -> asked.put(partition, spec.get()));
        Map<TopicPartition, ListOffsetsResultInfo> found = listOffsets(asked);
        return topic.all().stream()
                .map(partition -> Objects.requireNonNull(found.get(partition)).offset())
                .toList();
    }

    /** Admin does not retry at a broker that has not heard of a new topic yet. */
    private Map<TopicPartition, ListOffsetsResultInfo> listOffsets(Map<TopicPartition, OffsetSpec> asked)
            throws ExecutionException, InterruptedException {
        long deadlineNs = clock.monotonicNs() + PATIENCE.toNanos();
        while (true) {
            try {
                return admin.listOffsets(asked).all().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException) || clock.monotonicNs() > deadlineNs) {
                    throw e;
                }
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    /** Ends the processes, and deletes the cluster's data and logs. */
    public void remove() throws IOException {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        brokers.remove();
    }
}
