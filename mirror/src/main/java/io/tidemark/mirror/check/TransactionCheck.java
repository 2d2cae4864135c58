package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.mirror.sync.SourceOffsets;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds transactions that hang at the source (KIP-664). One of them holds the last stable offset, for which {@code promote} waits. */
final class TransactionCheck {
    /** Kafka's default for the longest timeout of a transaction. */
    static final Duration LONGEST = Duration.ofMinutes(15);

    private static final int PARTITIONS_PER_REQUEST = 500;

    private final Inspection inspection;

    /** The producers whose transaction has been silent for too long. */
    private final SortedMap<TopicPartition, Set<Long>> suspects = new TreeMap<>();

    private final Set<Long> running = new HashSet<>();

    TransactionCheck(Inspection inspection) {
        this.inspection = inspection;
    }

    CompletableFuture<Void> run() {
        List<TopicPartition> partitions = inspection.partitions(inspection.topics());
        partitions.stream()
                .filter(name -> inspection.metadata().leader(name).isEmpty())
                .forEach(name -> unknown("it has no leader", name));
        var byLeader = SourceOffsets.byLeader(inspection.metadata(), partitions);
        return inspection
                .atEachBroker(
                        Area.TRANSACTIONS,
                        "whether a transaction hangs",
                        broker -> InTurn.slices(
                                byLeader.getOrDefault(broker, new TreeMap<>()).keySet(),
                                PARTITIONS_PER_REQUEST,
                                slice -> describe(broker, slice)))
                .thenCompose(described -> suspects.isEmpty()
                        ? CompletableFuture.allOf()
                        : inspection.atEachBroker(Area.TRANSACTIONS, "which transactions run", this::listRunning))
                .thenRun(() -> suspects.forEach((name, producers) -> {
                    if (!running.containsAll(producers)) {
                        String text = "a transaction is open, has been silent for " + LONGEST.toMinutes()
                                + " minutes, and no coordinator lists it. promote waits for it; abort it at the source";
                        inspection.findings().addPartition(Verdict.BLOCKER, Area.TRANSACTIONS, text, name);
                    }
                }));
    }

    private CompletableFuture<Void> describe(int broker, List<TopicPartition> partitions) {
        Map<TopicPartition, Boolean> left = new LinkedHashMap<>();
        partitions.forEach(name -> left.put(name, true));
        DescribeProducersMessages.Request request = new DescribeProducersMessages.Request(
                OffsetQueries.byTopic(left, (number, asked) -> number, DescribeProducersMessages.Topic::new));
        return inspection
                .source()
                .call(broker, DescribeProducersMessages.API, request)
                .thenAccept(response -> {
                    for (DescribeProducersMessages.TopicResult topic : response.topics()) {
                        topic.partitions()
                                .forEach(result -> LogSample.name(topic.name(), result.partitionIndex())
                                        .filter(name -> left.remove(name) != null)
                                        .ifPresent(name -> judge(name, result)));
                    }
                    left.keySet().forEach(name -> unknown("the source has not sent its producers", name));
                });
    }

    private void judge(TopicPartition name, DescribeProducersMessages.PartitionResult result) {
        if (result.errorCode() != KafkaError.NONE) {
            unknown("the source responds with " + result.errorCode(), name);
        }
        long limitMs = inspection.clock().wallMs() - LONGEST.toMillis();
        result.activeProducers().stream()
                .filter(producer -> producer.currentTxnStartOffset() >= 0 && producer.lastTimestamp() < limitMs)
                .forEach(producer ->
                        suspects.computeIfAbsent(name, first -> new HashSet<>()).add(producer.producerId()));
    }

    /** A producer may give its records old timestamps. */
    private CompletableFuture<Void> listRunning(int broker) {
        List<String> states = List.of("Ongoing", "PrepareCommit", "PrepareAbort");
        return inspection
                .source()
                .call(
                        broker,
                        ListTransactionsMessages.API,
                        new ListTransactionsMessages.Request(states, List.of(), -1, null))
                .thenAccept(response -> {
                    Inspection.require(response.errorCode(), "DESCRIBE");
                    response.transactionStates().forEach(each -> running.add(each.producerId()));
                });
    }

    private void unknown(String why, TopicPartition name) {
        inspection
                .findings()
                .addPartition(Verdict.UNKNOWN, Area.TRANSACTIONS, "whether a transaction hangs: " + why, name);
    }
}
