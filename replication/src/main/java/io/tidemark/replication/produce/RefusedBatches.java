package io.tidemark.replication.produce;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The batches of Kafka's idempotent producers that this broker has refused and expects again, whether or not it led their partitions.
 *
 * <p>A log takes any sequence from a Kafka producer that it does not know. If it took a batch that was in flight behind a refused one, the
 * retry of the first would be out of order for good. So such a batch is refused too.
 *
 * <p>The first batch may never come again, because another leader has written it or the producer has given it up. A producer repeats its
 * batches in order, so one that is still sending the later batch after {@link #MAX_DELAY} has no earlier one left.
 *
 * <p>A new leader cannot see what is in flight to the old one. So it refuses the first batch of an unknown producer once, and the producer
 * then sends all that it has in order.
 *
 * <p>Thread-safe. Takes no lock for a producer that has no refused batch.
 */
final class RefusedBatches {
    /** Longer than a request is in flight: Java's {@code request.timeout.ms} is 30 s. */
    static final Duration RETENTION = Duration.ofSeconds(60);

    /** For how long a refused batch delays a later one. kafkajs stops retrying after about 9 s. */
    static final Duration MAX_DELAY = Duration.ofSeconds(5);

    /** Pairs of producer and partition. Beyond them the one that was refused longest ago is forgotten. */
    static final int MAX_PRODUCERS = 16_384;

    /** As many as a producer may have in flight. */
    private static final int MAX_BATCHES = 5;

    /** No topic has a longer name, and a request's may be far longer. */
    private static final int MAX_TOPIC_LENGTH = 249;

    private final Clock clock;

    /** The lists are immutable and not empty, with the latest refusal last. Changed under this object's lock. */
    private final Map<Key, List<Refusal>> refusals = new ConcurrentHashMap<>();

    /** The keys of {@link #refusals}, refused longest ago first. Guarded by this. */
    private final Set<Key> byAge = new LinkedHashSet<>();

    /** A request by topic id is remembered without the name, which this broker may not know yet. */
    record Key(String topic, @Nullable TopicId topicId, int partition, long producerId) {
        static Key of(Produce.Part part, long producerId) {
            TopicPartition partition = part.partition();
            return new Key(
                    part.topicId() == null ? partition.topic() : "", part.topicId(), partition.partition(), producerId);
        }
    }

    /** A batch's place among those of its producer in a partition. */
    record Batch(Key key, short epoch, int sequence) {
        /** One for each part of a Kafka client's request; none for another. */
        static List<@Nullable Batch> allOf(Produce.Request request) {
            if (request.origin() != Produce.Origin.KAFKA) {
                return List.of();
            }
            List<@Nullable Batch> batches = new ArrayList<>(request.parts().size());
            request.parts().forEach(part -> batches.add(of(request.origin(), part)));
            return Collections.unmodifiableList(batches);
        }

        /** Null unless the part is from an idempotent Kafka producer. The bytes need not be valid. */
        static @Nullable Batch of(Produce.Origin origin, Produce.Part part) {
            if (origin != Produce.Origin.KAFKA || part.partition().topic().length() > MAX_TOPIC_LENGTH) {
                return null;
            }
            try {
                RecordBatch header =
                        RecordBatch.at(part.batches(), part.batches().position());
                return header.hasProducerId()
                        ? new Batch(Key.of(part, header.producerId()), header.producerEpoch(), header.baseSequence())
                        : null;
            } catch (InvalidBatchException e) {
                return null;
            }
        }
    }

    private record Refusal(short epoch, int sequence, long untilNs) {
        boolean isOf(Batch batch) {
            return epoch == batch.epoch() && sequence == batch.sequence();
        }

        /** Sequences wrap, so "before" means the shorter way. A new epoch starts its own. */
        boolean isBefore(Batch batch) {
            int distance = (batch.sequence() - sequence) & Integer.MAX_VALUE;
            return epoch == batch.epoch() && distance > 0 && distance <= Integer.MAX_VALUE / 2;
        }

        boolean hasExpired(long nowNs) {
            return nowNs - untilNs >= 0;
        }

        Refusal endingBy(long latestNs) {
            return untilNs - latestNs <= 0 ? this : new Refusal(epoch, sequence, latestNs);
        }
    }

    RefusedBatches(Clock clock) {
        this.clock = clock;
    }

    /** Whether an earlier batch of the same producer is expected, or may be on its way back from the partition's last leader. */
    boolean mayOvertake(Batch batch, Partition partition) {
        return isOvertaking(batch)
                || (partition.mayHaveBeenLedElsewhereSince(clock.monotonicNs() - RETENTION.toNanos())
                        && !isInOrderOfRetries(batch));
    }

    /** Whether this batch or a later one was refused, so that its producer is now repeating its batches in order. */
    private boolean isInOrderOfRetries(Batch batch) {
        List<Refusal> known = refusals.get(batch.key());
        if (known == null) {
            return false;
        }
        long nowNs = clock.monotonicNs();
        return known.stream()
                .anyMatch(refusal ->
                        refusal.epoch() == batch.epoch() && !refusal.isBefore(batch) && !refusal.hasExpired(nowNs));
    }

    /** Whether an earlier batch of the same producer is expected. */
    boolean isOvertaking(Batch batch) {
        List<Refusal> known = refusals.get(batch.key());
        if (known == null) {
            return false;
        }
        long nowNs = clock.monotonicNs();
        return known.stream().anyMatch(refusal -> refusal.isBefore(batch) && !refusal.hasExpired(nowNs));
    }

    /**
     * Refuses a batch that {@linkplain #mayOvertake may overtake}, with an error that all clients retry unchanged. OUT_OF_ORDER_SEQUENCE_NUMBER
     * and UNKNOWN_PRODUCER_ID can be fatal to librdkafka, and fail the records in sarama and kafkajs.
     */
    synchronized LeaderAppend.Refused delay(Batch batch) {
        long latestNs = clock.monotonicNs() + MAX_DELAY.toNanos();
        refusals.computeIfPresent(
                batch.key(),
                (key, known) -> known.stream()
                        .map(refusal -> refusal.isBefore(batch) ? refusal.endingBy(latestNs) : refusal)
                        .toList());
        return new LeaderAppend.Refused(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "producer " + batch.key().producerId() + " sent sequence " + batch.sequence()
                        + ", and an earlier batch may be missing here; send the batches again in order",
                -1,
                -1);
    }

    /** @param errors by index in {@code batches} */
    void onOutcomes(List<@Nullable Batch> batches, IntFunction<ErrorCode> errors) {
        for (int i = 0; i < batches.size(); i++) {
            onOutcome(batches.get(i), errors.apply(i));
        }
    }

    /** The batch was appended, or has failed with that error. */
    void onOutcome(@Nullable Batch batch, ErrorCode error) {
        if (batch == null) {
            return;
        }
        if (isSentAgain(error)) {
            remember(batch);
        } else if (error == ErrorCode.NONE && refusals.containsKey(batch.key())) {
            forgetThrough(batch);
        }
    }

    int size() {
        return refusals.size();
    }

    /** Kafka's clients also retry a corrupt batch, and Java's splits one that is too large and keeps its sequences. */
    private static boolean isSentAgain(ErrorCode error) {
        return error.isRetriable() || error == ErrorCode.CORRUPT_MESSAGE || error == ErrorCode.MESSAGE_TOO_LARGE;
    }

    private synchronized void remember(Batch batch) {
        long nowNs = clock.monotonicNs();
        List<Refusal> kept = new ArrayList<>(refusals.getOrDefault(batch.key(), List.of()));
        kept.removeIf(refusal -> refusal.isOf(batch) || refusal.hasExpired(nowNs));
        if (kept.size() == MAX_BATCHES) {
            // What is still in flight is behind the latest refusal too.
            kept.remove(0);
        }
        kept.add(new Refusal(batch.epoch(), batch.sequence(), nowNs + RETENTION.toNanos()));
        refusals.put(batch.key(), List.copyOf(kept));
        byAge.remove(batch.key());
        byAge.add(batch.key());
        trim(nowNs);
    }

    private void trim(long nowNs) {
        Key oldest = byAge.iterator().next();
        while (byAge.size() > MAX_PRODUCERS
                || refusals.getOrDefault(oldest, List.of()).stream().allMatch(refusal -> refusal.hasExpired(nowNs))) {
            forget(oldest);
            oldest = byAge.iterator().next();
        }
    }

    private synchronized void forgetThrough(Batch batch) {
        List<Refusal> later = refusals.getOrDefault(batch.key(), List.of()).stream()
                .filter(refusal -> refusal.epoch() >= batch.epoch() && !refusal.isOf(batch) && !refusal.isBefore(batch))
                .toList();
        if (later.isEmpty()) {
            forget(batch.key());
        } else {
            refusals.put(batch.key(), later);
        }
    }

    private void forget(Key key) {
        refusals.remove(key);
        byAge.remove(key);
    }
}
