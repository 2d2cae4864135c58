package io.tidemark.bench.groups;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** A consumer with default settings that commits one offset synchronously, again and again, on a thread of its own. */
final class Member implements ConsumerRebalanceListener {
    private static final Duration JOIN_POLL = Duration.ofMillis(100);

    private final MemberHistory history = new MemberHistory();
    private final Testbed testbed;
    private final Duration pause;
    private final Thread thread;
    private volatile boolean isStopping;
    private volatile @Nullable RuntimeException failure;

    private Member(Testbed testbed, String group, String protocol, Duration pause) {
        this.testbed = testbed;
        this.pause = pause;
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", testbed.brokers.kafkaBootstrap());
        config.put("group.id", group);
        config.put("group.protocol", protocol);
        config.put("enable.auto.commit", "false");
        thread = new Thread(() -> run(config), "member-" + group);
        thread.setDaemon(true);
    }

    /** @param pause how long it polls between two commits; if zero, it polls only to join */
    static Member start(Testbed testbed, String group, String protocol, Duration pause) {
        Member member = new Member(testbed, group, protocol, pause);
        member.thread.start();
        return member;
    }

    private void run(Map<String, Object> config) {
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(Testbed.TOPIC), this);
            boolean hasCommitted = false;
            while (!isStopping) {
                if (!hasCommitted || !pause.isZero()) {
                    consumer.poll(hasCommitted ? pause : JOIN_POLL);
                    history.polled(
                            consumer.groupMetadata().generationId(),
                            consumer.assignment().size());
                }
                hasCommitted = commit(consumer);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private boolean commit(KafkaConsumer<byte[], byte[]> consumer) {
        TopicPartition partition = consumer.assignment().stream().findFirst().orElse(null);
        if (partition == null) {
            return false;
        }
        long beganNs = testbed.clock.monotonicNs();
        try {
            // The topic is empty, and a larger offset would be out of range for the partition's next owner.
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(0, Long.toString(history.commits()))));
            history.committed(beganNs, testbed.clock.monotonicNs());
            return true;
        } catch (CommitFailedException | RebalanceInProgressException | RetriableException e) {
            return false;
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        history.assigned();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

    /** Its history, unless the consumer has failed. */
    MemberHistory checked() {
        if (failure != null) {
            throw new IllegalStateException(thread.getName() + " failed: " + failure, failure);
        }
        return history;
    }

    static void stop(List<Member> members) throws InterruptedException {
        members.forEach(member -> member.isStopping = true);
        for (Member member : members) {
            member.thread.join(Duration.ofSeconds(5).toMillis());
        }
    }
}
