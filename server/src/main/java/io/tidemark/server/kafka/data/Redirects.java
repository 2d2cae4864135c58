package io.tidemark.server.kafka.data;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Notices a Kafka client that makes no progress between leader and follower, from the fetches of its connection. Pure; a connection has one
 * fetch at a time.
 *
 * <ul>
 *   <li>A client that was sent to a follower comes back at the same offset if it cannot reach that broker, if its metadata has it as offline,
 *       or if the follower refuses. Then the leader serves it for a while.
 *   <li>Java before 3.3.2 (KAFKA-14379) and kafkajs stay with a follower for five minutes, whatever it says. If one asks again after a
 *       refusal, it is given the leader as its preferred replica.
 * </ul>
 */
final class Redirects {
    static final Duration FIRST_HOLD = Duration.ofSeconds(2);
    static final Duration LONGEST_HOLD = Duration.ofSeconds(60);

    /** A client that returns later to an idle partition only renews its preferred replica. */
    static final Duration PROMPT_RETURN = Duration.ofSeconds(5);

    /** Partitions that are remembered of each kind. They fail together, so some stand for all. */
    static final int SAMPLES = 32;

    private final Map<TopicPartition, Redirect> redirected = new LinkedHashMap<>();
    private final Map<TopicPartition, Long> refusedOffsets = new LinkedHashMap<>();
    private long holdNs;
    private long holdBeganNs;
    private boolean ignoresRefusals;

    private record Redirect(long offset, boolean hadRecords, long atNs) {}

    /** Begins a fetch of these entries. */
    void onFetch(List<ConsumerFetch.Entry> entries, long nowNs) {
        ignoresRefusals = false;
        if (redirected.isEmpty() && refusedOffsets.isEmpty()) {
            return;
        }
        boolean isBack = false;
        for (ConsumerFetch.Entry entry : entries) {
            Redirect sent = redirected.remove(entry.partition());
            isBack |= sent != null
                    && sent.offset == entry.fetchOffset()
                    && (sent.hadRecords || nowNs - sent.atNs < PROMPT_RETURN.toNanos());
            Long refusedAt = refusedOffsets.remove(entry.partition());
            ignoresRefusals |= refusedAt != null && refusedAt == entry.fetchOffset();
        }
        if (isBack && mayRedirect(nowNs)) {
            boolean isRepeated = nowNs - holdBeganNs < holdNs + LONGEST_HOLD.toNanos();
            holdNs = Math.min(LONGEST_HOLD.toNanos(), Math.max(FIRST_HOLD.toNanos(), isRepeated ? 2 * holdNs : 0));
            holdBeganNs = nowNs;
        }
    }

    boolean mayRedirect(long nowNs) {
        return holdNs == 0 || nowNs - holdBeganNs >= holdNs;
    }

    /** @param hasRecords whether there is something to read at that offset */
    void onRedirected(TopicPartition partition, long offset, boolean hasRecords, long nowNs) {
        // Idle partitions must not displace the busy ones, which show a slow failure too.
        if (hasRecords
                || redirected.size() < SAMPLES
                || redirected.values().stream().noneMatch(Redirect::hadRecords)) {
            sample(redirected, partition, new Redirect(offset, hasRecords, nowNs));
        }
    }

    /**
     * Notes that this broker does not serve the partition, and returns whether to name the leader as the preferred replica instead of saying
     * so. It is never twice in a row, because only the error makes a client refresh its metadata.
     */
    boolean onRefused(TopicPartition partition, long offset) {
        if (!ignoresRefusals) {
            sample(refusedOffsets, partition, offset);
        }
        return ignoresRefusals;
    }

    private static <V> void sample(Map<TopicPartition, V> samples, TopicPartition partition, V value) {
        samples.put(partition, value);
        if (samples.size() > SAMPLES) {
            samples.remove(samples.keySet().iterator().next());
        }
    }
}
