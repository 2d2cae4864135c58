package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Administers either system with Kafka's client. What fails or takes over 3 minutes throws {@link JobFailure}. */
record ClusterAdmin(Address address, Clock clock) {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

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
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        run(
                "create topic " + topic,
                admin -> {
                    admin.createTopics(List.of(creation)).all().get();
                    return true;
                },
                admin -> admin.listOffsets(ends).all().get().size() == partitions);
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
