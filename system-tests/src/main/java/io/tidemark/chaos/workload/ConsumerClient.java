package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Login;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;

/** What the workload needs of a client library's consumer. Used by one thread at a time. */
interface ConsumerClient extends AutoCloseable {
    int FETCH_BYTES = 1 << 20;
    int PARTITION_BYTES = 128 << 10;
    Duration MAX_WAIT = Duration.ofMillis(500);
    Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** @param value the number that {@link Payloads} reads from the record */
    record Fetched(TopicPartition partition, long offset, long value) {}

    /** The result of a poll. */
    sealed interface Polled {}

    record Records(List<Fetched> records) implements Polled {}

    /** @param truncated for each partition whose log was truncated below the position, the first offset known to be gone */
    record Failure(String error, Map<TopicPartition, Long> truncated) implements Polled {}

    /** @param rack empty to read from leaders */
    static ConsumerClient open(ClientKind client, List<Endpoint> bootstrap, Login login, String rack) {
        return client == ClientKind.KAFKA
                ? KafkaConsumerClient.open(bootstrap, login, rack)
                : new NativeConsumerClient(bootstrap, login, rack);
    }

    /** Replaces the assignment; each partition is read from its offset. */
    void assign(SortedMap<TopicPartition, Long> offsets);

    Polled poll(Duration timeout);

    /** The next offset of an assigned partition. Does not block. */
    long position(TopicPartition partition);

    /** Asks the leader; empty if none responds within a few seconds. */
    OptionalLong highWatermark(TopicPartition partition);

    @Override
    void close();
}
