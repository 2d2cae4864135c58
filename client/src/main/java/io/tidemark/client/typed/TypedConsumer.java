package io.tidemark.client.typed;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.metrics.ConsumerMeters;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads records and deserializes them, with the guarantees of {@link Consumer}. Only one thread may use it at a time,
 * but any thread may close it.
 *
 * <p>A partition's position, and so a commit, never passes a record that cannot be deserialized, unless the application
 * decides so with {@link #skip} or {@link #onUnreadable}. Other partitions are read meanwhile.
 */
public final class TypedConsumer<K, V> implements AutoCloseable {
    private final Consumer consumer;
    private final Settings settings;
    private final RecordDecoder<K, V> decoder;
    private final @Nullable ConsumerMeters meters;
    /** Failures that wait until the records before them have been returned. */
    private final SortedMap<TopicPartition, Failure> failures = new TreeMap<>();

    private UnreadableHandler onUnreadable = failure -> {
        throw failure;
    };

    /**
     * What the typed consumer adds to the configuration of a {@link Consumer}.
     *
     * @param group empty if the consumer cannot subscribe
     * @param timeout how long a look-up may take, and how long {@link #readFromStart} may go without progress
     */
    public record Settings(Optional<GroupConfig> group, int maxPollRecords, Duration timeout) {}

    /** Handles a record that cannot be deserialized. It runs inside {@link #poll} and must not call the consumer. */
    @FunctionalInterface
    public interface UnreadableHandler {
        /**
         * Return normally to skip the record. If this throws, the position stays at the record, and a poll throws that
         * exception.
         */
        void handle(DeserializationException failure);
    }

    private record Failure(long offset, RuntimeException exception) {}

    /**
     * Wraps a consumer and its meters, which {@link #close} closes. Applications use
     * {@link io.tidemark.client.Tidemark#builder}.
     */
    public TypedConsumer(
            Consumer consumer,
            Settings settings,
            Deserializer<K> keys,
            Deserializer<V> values,
            @Nullable ConsumerMeters meters) {
        this.consumer = consumer;
        this.settings = settings;
        this.decoder = new RecordDecoder<>(keys, values);
        this.meters = meters;
    }

    /** Joins the group {@code group.id}, and reads the partitions of these topics that it assigns. */
    public void subscribe(Collection<String> topics) {
        consumer.subscribe(group(), topics);
    }

    /** As {@link #subscribe(Collection)}, with a listener for changes of the assignment. */
    public void subscribe(Collection<String> topics, RebalanceListener listener) {
        consumer.subscribe(group(), topics, listener);
    }

    /** Subscribes to all current and future topics whose whole name matches an RE2 expression. */
    public void subscribePattern(String pattern) {
        consumer.subscribePattern(group(), pattern);
    }

    /** As {@link #subscribePattern(String)}, with a listener for changes of the assignment. */
    public void subscribePattern(String pattern, RebalanceListener listener) {
        consumer.subscribePattern(group(), pattern, listener);
    }

    private GroupConfig group() {
        return settings.group()
                .orElseThrow(() -> new IllegalStateException("a subscription needs the setting group.id"));
    }

    /** See {@link Consumer#unsubscribe}. */
    public void unsubscribe() {
        consumer.unsubscribe();
    }

    /** Replaces the assignment with these partitions, each starting at the given offset, without a group. */
    public void assign(Map<TopicPartition, Long> offsets) {
        consumer.assign(new TreeMap<>(offsets));
    }

    /**
     * Reads a topic, and no other, from its oldest record, outside any group. The stream is lazy. It ends once it has returned all
     * records before the {@linkplain Consumer#endOf ends} as of this call; {@link #poll} then continues with later ones, also in added partitions.
     *
     * @throws TidemarkException if there is no such topic. The stream throws what a poll throws, and REQUEST_TIMED_OUT after {@code
     *     default.api.timeout.ms} without progress
     */
    public Stream<TypedRecord<K, V>> readFromStart(String topic) {
        assign(Map.of());
        SortedMap<TopicPartition, Long> ends =
                offsetsAt(consumer.partitionsOf(topic, settings.timeout()), LogPosition.LATEST);
        ends.values().removeIf(end -> end == 0);
        SortedMap<TopicPartition, Long> starts = offsetsAt(ends.keySet(), LogPosition.EARLIEST);
        ends.entrySet().removeIf(end -> Objects.requireNonNull(starts.get(end.getKey())) >= end.getValue());
        consumer.assignAll(topic, "", new TreeMap<>());
        return StreamSupport.stream(new UpToEnds(ends), false);
    }

    /**
     * Returns the fetched records, in offset order within each partition; empty if none arrived within {@code timeout}.
     *
     * @throws DeserializationException once all records before the unreadable one have been returned, and again until
     *     it is skipped
     * @throws TidemarkException as {@link Consumer#poll(Duration)}
     */
    public List<TypedRecord<K, V>> poll(Duration timeout) {
        throwFailure();
        List<ConsumerRecord> raw = meters == null
                ? consumer.poll(timeout, settings.maxPollRecords())
                : meters.poll(timeout, settings.maxPollRecords());
        List<TypedRecord<K, V>> records = null;
        try {
            records = decode(raw);
        } finally {
            if (records == null) {
                // An Error is propagating. Rewind, so that the close that follows does not commit records that were
                // never returned.
                failures.clear();
                SortedMap<TopicPartition, Long> firsts = new TreeMap<>();
                raw.forEach(record -> firsts.putIfAbsent(record.partition(), record.offset()));
                firsts.forEach(consumer::seek);
            }
        }
        if (records.isEmpty()) {
            throwFailure();
        }
        return records;
    }

    private List<TypedRecord<K, V>> decode(List<ConsumerRecord> raw) {
        List<TypedRecord<K, V>> records = new ArrayList<>(raw.size());
        for (ConsumerRecord record : raw) {
            if (failures.containsKey(record.partition())) {
                continue;
            }
            try {
                records.add(decoder.decode(record));
                if (meters != null) {
                    meters.returned(record);
                }
            } catch (DeserializationException e) {
                handle(record, e);
            }
        }
        return records;
    }

    private void handle(ConsumerRecord record, DeserializationException failure) {
        if (meters != null) {
            meters.failed(failure);
        }
        try {
            onUnreadable.handle(failure);
        } catch (RuntimeException e) {
            failures.put(record.partition(), new Failure(record.offset(), e));
            consumer.seek(record.partition(), record.offset());
        }
    }

    /** A failure is obsolete if its partition has been moved or given up since. */
    private void throwFailure() {
        while (!failures.isEmpty()) {
            TopicPartition partition = failures.firstKey();
            Failure failure = Objects.requireNonNull(failures.remove(partition));
            if (consumer.position(partition) == failure.offset()) {
                throw failure.exception();
            }
        }
    }

    /** Continues after the record that a poll could not deserialize. Does nothing if the position is no longer at that record. */
    public void skip(DeserializationException failure) {
        ConsumerRecord record = failure.record();
        if (consumer.position(record.partition()) == record.offset()) {
            consumer.seek(record.partition(), record.offset() + 1);
        }
    }

    /** Passes unreadable records to the handler from now on. That is cheaper than {@link #skip}, which fetches again each time. */
    public void onUnreadable(UnreadableHandler handler) {
        onUnreadable = handler;
    }

    /** Commits the position of every partition and waits until that is stored; see {@link Consumer#commit()}. */
    public void commit() {
        consumer.commit();
    }

    /** As {@link #commit()}; each offset is that of the next record to read. */
    public void commit(Map<TopicPartition, Long> offsets) {
        consumer.commit(new TreeMap<>(offsets));
    }

    /** See {@link Consumer#commitAsync()}. */
    public CompletableFuture<Void> commitAsync() {
        return consumer.commitAsync();
    }

    /** Returns the group's committed offsets for those of the partitions that have one. */
    public SortedMap<TopicPartition, Long> committed(Collection<TopicPartition> partitions) {
        return consumer.committed(partitions);
    }

    /** See {@link Consumer#positions}. */
    public SortedMap<TopicPartition, CommittedOffset> positions() {
        return consumer.positions();
    }

    /** See {@link Consumer#groupMembership}. */
    public GroupMembership groupMembership() {
        return consumer.groupMembership();
    }

    /** Returns the assigned partitions. */
    public SortedSet<TopicPartition> assignment() {
        return consumer.assignment();
    }

    /** The offset at which the next poll continues; -1 if the partition is not assigned or its start is not known yet. */
    public long position(TopicPartition partition) {
        return consumer.position(partition);
    }

    /** Sets the position of an assigned partition. */
    public void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
    }

    /** Looks up the start, the end or a time in a partition, for {@link #seek} or {@link #assign}. */
    public long offsetAt(TopicPartition partition, LogPosition position) {
        return consumer.endOf(partition, position, settings.timeout());
    }

    /** As {@link #offsetAt}, for many partitions in few requests. */
    public SortedMap<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, LogPosition position) {
        return consumer.offsetsAt(partitions, position, settings.timeout());
    }

    /** See {@link Consumer#close}. */
    @Override
    public void close() {
        try {
            consumer.close();
        } finally {
            if (meters != null) {
                meters.close();
            }
        }
    }

    /** Polls until each partition's position has reached its end. */
    private final class UpToEnds extends Spliterators.AbstractSpliterator<TypedRecord<K, V>> {
        private final SortedMap<TopicPartition, Long> ends;
        private Iterator<TypedRecord<K, V>> polled = Collections.emptyIterator();

        UpToEnds(SortedMap<TopicPartition, Long> ends) {
            super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
            this.ends = ends;
        }

        @Override
        public boolean tryAdvance(java.util.function.Consumer<? super TypedRecord<K, V>> action) {
            while (!polled.hasNext()) {
                long left = offsetsLeft();
                if (left == 0) {
                    return false;
                }
                polled = poll(settings.timeout()).iterator();
                if (!polled.hasNext() && offsetsLeft() == left) {
                    throw new TidemarkException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "no progress in " + ends.firstKey() + " within "
                                    + settings.timeout().toMillis() + " ms, or the consumer was closed or interrupted");
                }
            }
            action.accept(polled.next());
            return true;
        }

        private long offsetsLeft() {
            ends.entrySet().removeIf(end -> position(end.getKey()) >= end.getValue());
            return ends.entrySet().stream()
                    .mapToLong(end -> end.getValue() - Math.max(0, position(end.getKey())))
                    .sum();
        }
    }
}
