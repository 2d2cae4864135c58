package io.tidemark.chaos.model;

import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The topics and clients of a run with {@code --transactions}. */
public final class TxnPlan {
    public static final String EVENTS = "chaos-txn-events";
    public static final String KEYED = "chaos-txn-keyed";
    public static final List<String> TOPICS = List.of(EVENTS, KEYED);
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Consecutive names hash to consecutive partitions, so each protocol version has an id on all three coordinators. */
    public static final List<Client> PRODUCERS = List.of(
            new Client("txn-v1-1", false),
            new Client("txn-v1-2", false),
            new Client("txn-v1-3", false),
            new Client("txn-v2-1", true),
            new Client("txn-v2-2", true),
            new Client("txn-v2-3", true));

    public static final List<Client> READERS = List.of(new Client("reader-1", false), new Client("reader-2", true));
    public static final Client FINAL_READER = new Client("final-reader", false);

    private TxnPlan() {}

    /**
     * A producer or a reader.
     *
     * @param name of a producer, also its transactional id and its group
     * @param newest whether it has the newest Kafka client, which uses version 2 of KIP-890
     */
    public record Client(String name, boolean newest) {}

    /** The position of a partition in this list is its key in a {@link TxnEvent}. */
    public static List<TopicPartition> partitions(int brokers) {
        return TOPICS.stream()
                .flatMap(topic -> IntStream.range(0, brokers).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }
}
