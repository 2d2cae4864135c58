package io.tidemark.client.queue;

import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicNames;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/**
 * The settings of a queue's consumer. Start with {@link #of}. Those of the queue itself, such as its delivery limit, are in the cluster.
 *
 * @param queue the name of the group ({@code group.id})
 * @param maxRecords of one poll ({@code max.poll.records})
 * @param maxBytes of one poll, unless a single batch or record is larger ({@code fetch.max.bytes})
 * @param maxHold a record that is not acknowledged within this time is released ({@code max.poll.interval.ms})
 */
public record QueueConfig(
        List<Endpoint> bootstrap,
        String queue,
        List<String> topics,
        String clientId,
        int maxRecords,
        int maxBytes,
        Duration maxHold) {
    public QueueConfig {
        bootstrap = List.copyOf(bootstrap);
        topics = List.copyOf(new TreeSet<>(topics));
        if (bootstrap.isEmpty() || queue.isEmpty() || topics.isEmpty()) {
            throw new IllegalArgumentException("a queue needs a bootstrap address, a name, and a topic");
        }
        for (String topic : topics) {
            if (!TopicNames.isLegal(topic)) {
                throw new IllegalArgumentException("no topic can have the name \"" + topic
                        + "\"; a queue takes each name by itself, and no patterns");
            }
        }
        if (maxRecords < 1 || maxBytes < 1 || maxHold.toMillis() < 1 || maxHold.toMillis() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a poll's limits must be at least 1, and a hold between 1 ms and 24 days");
        }
    }

    /** Polls up to 10 records and 4 MiB, and holds a record for up to 5 minutes. */
    public static QueueConfig of(List<Endpoint> bootstrap, String queue, List<String> topics) {
        return new QueueConfig(bootstrap, queue, topics, "tidemark-java", 10, 4 << 20, Duration.ofMinutes(5));
    }

    public QueueConfig withClientId(String other) {
        return new QueueConfig(bootstrap, queue, topics, other, maxRecords, maxBytes, maxHold);
    }
}
