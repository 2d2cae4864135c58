package io.tidemark.chaos.model;

import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the clients of a run do.
 *
 * @param brokers how many there are; each topic has as many partitions, so that every broker leads
 * @param recordsPerSecond of all producers together, while nothing holds them up
 * @param topicConfigs settings of the topics that replace the workload's own
 * @param client native if the file does not name one
 * @param groups whether consumer groups read the topics too
 * @param transactions whether the clients of {@link TxnPlan} run too
 * @param otherClients whether the clients of each {@link Library} run too
 * @param queues whether the queue of {@link QueuePlan} reads the topics too
 */
public record WorkloadPlan(
        int brokers,
        int recordsPerSecond,
        List<ProducerKind> producers,
        Consumers consumers,
        Map<String, String> topicConfigs,
        ClientKind client,
        boolean groups,
        boolean transactions,
        boolean otherClients,
        boolean queues) {
    /** The topic that keeps every record. */
    public static final String EVENTS = "chaos-events";

    /** The compacted topic. */
    public static final String KEYED = "chaos-keyed";

    private static final int DEFAULT_RECORDS_PER_SECOND = 400;

    /** Throws {@link IllegalArgumentException} for a plan that would send nothing. */
    public WorkloadPlan {
        if (brokers < 1 || recordsPerSecond < 1 || producers.isEmpty()) {
            throw new IllegalArgumentException("a workload needs a broker, a producer and a positive rate");
        }
        client = Objects.requireNonNullElse(client, ClientKind.NATIVE);
        producers = List.copyOf(producers);
        topicConfigs = Collections.unmodifiableMap(new TreeMap<>(topicConfigs));
    }

    /** How the consumers behave. */
    public enum Consumers {
        CORRECT,
        /** A planted fault: one consumer drops a record now and then. */
        SKIPPING
    }

    /** The native client with every kind of producer that it has, and correct consumers. */
    public static WorkloadPlan of(int brokers) {
        return of(brokers, ClientKind.NATIVE);
    }

    /** Every kind of producer that the client has, and correct consumers. */
    public static WorkloadPlan of(int brokers, ClientKind client) {
        List<ProducerKind> producers = Stream.of(ProducerKind.values())
                .filter(kind -> kind != ProducerKind.NO_RETRIES || client == ClientKind.KAFKA)
                .toList();
        return new WorkloadPlan(
                brokers,
                DEFAULT_RECORDS_PER_SECOND,
                producers,
                Consumers.CORRECT,
                Map.of(),
                client,
                false,
                false,
                false,
                false);
    }

    /** The topics that are written to. */
    public List<String> topics() {
        return producers.stream().map(ProducerKind::topic).distinct().sorted().toList();
    }

    /** All partitions. The position of one in this list is its <i>key</i> in the history and in samples. */
    public List<TopicPartition> partitions() {
        return topics().stream()
                .flatMap(topic -> IntStream.range(0, brokers).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }

    /** The consumer groups, if the run has them. */
    public List<GroupPlan> groupPlans() {
        return groups ? GroupPlan.ALL : List.of();
    }

    /** The consumer groups and the queue, as far as the run has them. */
    public List<GroupPlan> allGroups() {
        return Stream.concat(groupPlans().stream(), queues ? Stream.of(QueuePlan.GROUP) : Stream.empty())
                .toList();
    }

    /** The same with or without the queue. */
    public WorkloadPlan withQueues(boolean other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                consumers,
                topicConfigs,
                client,
                groups,
                transactions,
                otherClients,
                other);
    }

    /** The same with or without consumer groups. */
    public WorkloadPlan withGroups(boolean other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                consumers,
                topicConfigs,
                client,
                other,
                transactions,
                otherClients,
                queues);
    }

    /** The same with or without transactional clients. */
    public WorkloadPlan withTransactions(boolean other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                consumers,
                topicConfigs,
                client,
                groups,
                other,
                otherClients,
                queues);
    }

    /** The same with or without the clients of other libraries. */
    public WorkloadPlan withOtherClients(boolean other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                consumers,
                topicConfigs,
                client,
                groups,
                transactions,
                other,
                queues);
    }

    /** Whether some client is Kafka's, so that the brokers need a listener for it. */
    public boolean usesKafka() {
        return groups || queues || transactions || otherClients || client == ClientKind.KAFKA;
    }

    /** The same at another number of records per second. */
    public WorkloadPlan withRate(int other) {
        return new WorkloadPlan(
                brokers, other, producers, consumers, topicConfigs, client, groups, transactions, otherClients, queues);
    }

    /** The same with other producers. */
    public WorkloadPlan withProducers(List<ProducerKind> other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                other,
                consumers,
                topicConfigs,
                client,
                groups,
                transactions,
                otherClients,
                queues);
    }

    /** The same with other consumers. */
    public WorkloadPlan withConsumers(Consumers other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                other,
                topicConfigs,
                client,
                groups,
                transactions,
                otherClients,
                queues);
    }

    /** The same with other topic settings. */
    public WorkloadPlan withTopicConfigs(Map<String, String> other) {
        return new WorkloadPlan(
                brokers,
                recordsPerSecond,
                producers,
                consumers,
                other,
                client,
                groups,
                transactions,
                otherClients,
                queues);
    }
}
