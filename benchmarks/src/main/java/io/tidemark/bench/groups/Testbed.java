package io.tidemark.bench.groups;

import io.tidemark.bench.compare.Brokers;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;

/** A running cluster, and the administrative calls that the measurements share. */
public final class Testbed implements AutoCloseable {
    public static final String TOPIC = "records";
    static final int TOPIC_PARTITIONS = 10;
    static final String OFFSETS_TOPIC = "__consumer_offsets";
    public static final int BROKERS = 3;

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    public final Brokers brokers;
    public final Clock clock;
    public final Admin admin;

    public Testbed(Brokers brokers, Clock clock) {
        this.brokers = brokers;
        this.clock = clock;
        // The default backoff of 100 ms would hide a load that takes less. Members keep the default.
        admin = Admin.create(Map.of(
                "bootstrap.servers", brokers.kafkaBootstrap(), "retry.backoff.ms", "5", "retry.backoff.max.ms", "5"));
    }

    /** Creates the topic that groups read, and has the offsets topic created. */
    public void prepare() throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, TOPIC_PARTITIONS, (short) BROKERS)))
                .all()
                .get();
        admin.listConsumerGroupOffsets("first").all().get();
        awaitInSync();
    }

    public List<TopicPartitionInfo> offsetsPartitions() throws ExecutionException, InterruptedException {
        var topics =
                admin.describeTopics(List.of(OFFSETS_TOPIC)).allTopicNames().get();
        return Objects.requireNonNull(topics.get(OFFSETS_TOPIC)).partitions();
    }

    /** The broker that has responded as the group's coordinator. */
    int coordinator(String group) throws ExecutionException, InterruptedException {
        var groups = admin.describeConsumerGroups(List.of(group)).all().get();
        return Objects.requireNonNull(groups.get(group)).coordinator().id();
    }

    void awaitInSync() throws Exception {
        await(
                "all replicas of the offsets topic to be in sync",
                100,
                () -> offsetsPartitions().stream().allMatch(each -> each.isr().size() == BROKERS));
    }

    /** Spreads the coordinators over the brokers again, as both systems do by themselves after some minutes. */
    void balance() throws Exception {
        await("the preferred leaders of the offsets topic", 200, () -> {
            Set<TopicPartition> displaced = Set.copyOf(offsetsPartitions().stream()
                    .filter(each -> !each.replicas().getFirst().equals(each.leader()))
                    .map(each -> new TopicPartition(OFFSETS_TOPIC, each.partition()))
                    .toList());
            if (!displaced.isEmpty()) {
                admin.electLeaders(ElectionType.PREFERRED, displaced)
                        .partitions()
                        .get();
            }
            return displaced.isEmpty();
        });
    }

    public void await(String what, int intervalMs, Callable<Boolean> condition) throws Exception {
        long deadlineNs = clock.monotonicNs() + PATIENCE.toNanos();
        while (!holds(condition)) {
            if (clock.monotonicNs() > deadlineNs) {
                throw new TimeoutException("waited " + PATIENCE.toSeconds() + " s for " + what);
            }
            sleepUntil(clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(intervalMs));
        }
    }

    private static boolean holds(Callable<Boolean> condition) throws Exception {
        try {
            return condition.call();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    public void sleepUntil(long atNs) {
        for (long nowNs = clock.monotonicNs(); nowNs < atNs; nowNs = clock.monotonicNs()) {
            LockSupport.parkNanos(atNs - nowNs);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
