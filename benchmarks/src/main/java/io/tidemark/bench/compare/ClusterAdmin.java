package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Administers either system with Kafka's client. What fails or takes over 3 minutes throws {@link JobFailure}. */
record ClusterAdmin(Address address, Clock clock) {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    /** Returns whether it is done; is repeated otherwise, and after a retriable error. */
    private interface Step {
        boolean run(Admin admin) throws ExecutionException, InterruptedException, IOException;
    }

    void awaitBrokers() throws IOException, InterruptedException {
        run(
                "wait for the brokers",
                admin -> admin.describeCluster().nodes().get().size() == Workload.REPLICAS);
    }

    void create(String topic, int partitions, Map<String, String> configs) throws IOException, InterruptedException {
        create(topic, partitions, Workload.REPLICAS, configs);
    }

    /** Creates the topic unless it exists. Returns when every partition's leader serves requests. */
    void create(String topic, int partitions, int replicas, Map<String, String> configs)
            throws IOException, InterruptedException {
        NewTopic creation = new NewTopic(topic, partitions, (short) replicas).configs(configs);
        Map<TopicPartition, OffsetSpec> ends = each(topic, partitions, OffsetSpec.latest());
        run(
                "create topic " + topic,
                admin -> {
                    admin.createTopics(List.of(creation)).all().get();
                    return true;
                },
                admin -> admin.listOffsets(ends).all().get().size() == partitions);
    }

    private static Map<TopicPartition, OffsetSpec> each(String topic, int partitions, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            asked.put(new TopicPartition(topic, partition), spec);
        }
        return asked;
    }

    /** Returns when the sum of the partitions' offsets is at least that, with the sum. An offset that does not exist counts as 0. */
    long awaitOffsets(String topic, int partitions, OffsetSpec spec, long atLeast)
            throws IOException, InterruptedException {
        AtomicLong sum = new AtomicLong();
        run("wait for the offsets of " + topic, admin -> {
            sum.set(admin.listOffsets(each(topic, partitions, spec)).all().get().values().stream()
                    .mapToLong(found -> Math.max(0, found.offset()))
                    .sum());
            return sum.get() >= atLeast;
        });
        return sum.get();
    }

    /**
     * Returns when the broker is in the in-sync sets of all partitions of the topics, or in none. While one topic is not that far it asks
     * for that one alone, so that the asking costs the brokers little.
     */
    void awaitInSync(List<String> topics, int broker, boolean isInSync) throws IOException, InterruptedException {
        List<String> left = new ArrayList<>(topics);
        Predicate<TopicPartitionInfo> isDone =
                partition -> partition.isr().stream().anyMatch(node -> node.id() == broker) == isInSync;
        run("wait until broker " + broker + (isInSync ? " is in sync" : " is out of sync"), admin -> {
            if (left.removeAll(matching(admin, List.of(left.getFirst()), isDone))) {
                left.removeAll(matching(admin, left, isDone));
            }
            return left.isEmpty();
        });
    }

    /** The topics whose partitions all pass the test. */
    private static List<String> matching(Admin admin, List<String> topics, Predicate<TopicPartitionInfo> test)
            throws ExecutionException, InterruptedException {
        if (topics.isEmpty()) {
            return List.of();
        }
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .filter(topic -> topic.partitions().stream().allMatch(test))
                .map(TopicDescription::name)
                .toList();
    }

    /** Returns when its files are gone, so that their deletion overlaps no window. */
    void delete(String topic, List<Path> logDirectories) throws IOException, InterruptedException {
        run(
                "delete topic " + topic,
                admin -> {
                    admin.deleteTopics(List.of(topic)).all().get();
                    return true;
                },
                admin -> isGone(topic, logDirectories));
    }

    private static boolean isGone(String topic, List<Path> logDirectories) throws IOException {
        for (Path directory : logDirectories) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.anyMatch(file -> file.getFileName().toString().startsWith(topic + "-"))) {
                    return false;
                }
            }
        }
        return true;
    }

    private void run(String what, Step... steps) throws IOException, InterruptedException {
        long deadlineNs = clock.monotonicNs() + LIMIT.toNanos();
        Admin admin = Admin.create(address.kafkaConfig());
        try {
            for (Step step : steps) {
                while (!isDone(what, step, admin, deadlineNs)) {
                    LockSupport.parkNanos(LOOK_AGAIN.toNanos());
                }
            }
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private boolean isDone(String what, Step step, Admin admin, long deadlineNs)
            throws IOException, InterruptedException {
        if (clock.monotonicNs() > deadlineNs) {
            throw new JobFailure("could not " + what + " within " + LIMIT.toSeconds() + " s");
        }
        try {
            return step.run(admin);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) {
                return true;
            }
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw new JobFailure("could not " + what + ": " + e.getCause());
        }
    }
}
