package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.DefaultClient;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A producer and a consumer of Tidemark with every setting at its default, which live through all faults on a topic of their own. The other
 * clients have short timeouts and small buffers, and so may recover where an application would not. Only their progress is judged.
 */
public final class DefaultClients implements AutoCloseable {
    private static final Duration REST = Duration.ofMillis(250);
    private static final int REPLICAS = 3;
    private static final int VALUE_BYTES = 512;

    /** Beyond the silence that the rule allows, so that some verdicts fall into a longer one. */
    private static final Duration WATCH_ON = Duration.ofSeconds(30);

    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final List<TopicPartition> partitions;
    private final Thread thread = new Thread(this::run, "chaos-default-clients");

    /** For each client, the partitions on which it has got past the final heal. */
    private final Map<DefaultClient, Set<Integer>> resumed = new EnumMap<>(DefaultClient.class);

    private volatile long healedNanos = Long.MAX_VALUE;
    private volatile boolean stopping;

    /** Starts nothing yet. */
    public DefaultClients(Recording recording, List<Endpoint> bootstrap) {
        this.recording = recording;
        this.bootstrap = bootstrap;
        this.partitions = IntStream.range(0, recording.info().workload().brokers())
                .mapToObj(number -> new TopicPartition(DefaultClient.TOPIC, number))
                .toList();
        for (DefaultClient client : DefaultClient.values()) {
            resumed.put(client, new HashSet<>());
        }
    }

    /** Creates their topic, and waits for that. */
    public static void createTopic(Admin admin, int brokers) {
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", "2");
        // A clock that jumps must not age records out under the consumer.
        configs.put("retention.ms", "-1");
        admin.createTopic(new Wire.TopicCreation(DefaultClient.TOPIC, brokers, REPLICAS, configs))
                .join();
    }

    /** The topic must exist. */
    public void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Only records that are sent from now on show progress. */
    public void faultsEnded() {
        healedNanos = recording.nowNanos();
    }

    /** Waits until both clients have resumed, and stops them; if one does not, the run fails. Does nothing if they never started. */
    public void drain() {
        if (thread.getState() == Thread.State.NEW) {
            return;
        }
        Duration untilRule = DefaultClient.SILENCE_LIMIT.minusNanos(recording.nowNanos() - healedNanos);
        if (!Pause.until(() -> stuck().isEmpty(), untilRule.isNegative() ? WATCH_ON : untilRule.plus(WATCH_ON))) {
            recording.expectationFailed("no progress on some partition since the final heal: " + stuck());
        }
        recording.history().note(DefaultClient.ENDED, List.of());
        close();
    }

    @Override
    public void close() {
        stopping = true;
    }

    private void run() {
        Producer producer = Tidemark.producer(
                ProducerConfig.of(bootstrap), recording.login(Account.PRODUCER).tls());
        try (Consumer consumer = Tidemark.consumer(
                ConsumerConfig.of(bootstrap), recording.login(Account.CONSUMER).tls())) {
            SortedMap<TopicPartition, Long> starts = new TreeMap<>();
            partitions.forEach(partition -> starts.put(partition, 0L));
            consumer.assign(starts);
            while (!stopping) {
                partitions.forEach(partition -> send(producer, partition));
                read(consumer);
                Pause.rest(REST);
            }
        } catch (RuntimeException e) {
            recording.history().note(Recording.CLIENT_ERROR, List.of(e.toString()));
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void send(Producer producer, TopicPartition partition) {
        long sentNanos = recording.nowNanos();
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES).putLong(0, sentNanos);
        try {
            var _ = producer.send(
                            new ProducerRecord(partition.topic(), partition.partition(), null, null, value, List.of()))
                    .thenRun(() -> progressed(DefaultClient.PRODUCER, partition, sentNanos));
        } catch (TidemarkException notTaken) {
            // No metadata within max.block.ms, as is usual among faults. The next round sends again.
        }
    }

    private void read(Consumer consumer) {
        try {
            for (ConsumerRecord read : consumer.poll(Duration.ZERO)) {
                ByteBuffer value = Objects.requireNonNull(read.record().value());
                progressed(DefaultClient.CONSUMER, read.partition(), value.getLong(value.position()));
            }
        } catch (LogTruncatedException truncated) {
            consumer.seek(truncated.partition(), truncated.firstDivergingOffset());
        } catch (TidemarkException refused) {
            partitions.forEach(partition -> consumer.seek(partition, consumer.position(partition)));
        }
    }

    private synchronized void progressed(DefaultClient client, TopicPartition partition, long sentNanos) {
        Set<Integer> done = Objects.requireNonNull(resumed.get(client));
        if (sentNanos >= healedNanos && done.add(partition.partition()) && done.size() == partitions.size()) {
            recording.history().note(client.resumedNote(), List.of());
        }
    }

    private synchronized List<DefaultClient> stuck() {
        return resumed.entrySet().stream()
                .filter(client -> client.getValue().size() < partitions.size())
                .map(Map.Entry::getKey)
                .toList();
    }
}
