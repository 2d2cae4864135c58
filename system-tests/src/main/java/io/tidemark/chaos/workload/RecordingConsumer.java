package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.workload.ConsumerClient.Fetched;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Start;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.RecordedClient;
import io.tidemark.history.Step;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One consumer whose assignments and polls go into the history. Used by one thread at a time. */
final class RecordingConsumer implements AutoCloseable {
    private static final Transfer ASKED = Transfer.of(Action.Function.POLL, List.of(new Step.Asked()));
    private static final int SKIP_ONE_IN = 200;

    private final Supplier<ConsumerClient> clients;
    private final Ledger ledger;
    private final WorkloadPlan.Consumers behaviour;
    private final RecordedClient recorded;
    private final Map<Integer, Long> lastValues = new TreeMap<>();
    private List<TopicPartition> assigned = List.of();
    private boolean hasReadSinceAssignment;
    private ConsumerClient consumer;

    RecordingConsumer(Supplier<ConsumerClient> clients, Ledger ledger, WorkloadPlan.Consumers behaviour) {
        this.clients = clients;
        this.ledger = ledger;
        this.behaviour = behaviour;
        this.recorded = ledger.newThread();
        this.consumer = clients.get();
    }

    /** Reads all partitions from offset 0. */
    void begin(Start start) {
        begin(start, ledger.partitions());
    }

    /** Reads these from offset 0. */
    void begin(Start start, List<TopicPartition> partitions) {
        SortedMap<TopicPartition, Long> beginnings = new TreeMap<>();
        partitions.forEach(partition -> beginnings.put(partition, 0L));
        assign(beginnings, start);
    }

    /** Goes on elsewhere. It gives everything up first, which tells the checker that the jump is meant. */
    void jump(SortedMap<TopicPartition, Long> offsets) {
        assign(new TreeMap<>(), Start.KEPT);
        assign(offsets, Start.KEPT);
    }

    /** Drops the client; a new one goes on at the same positions and owes the records from there. */
    void crash() {
        SortedMap<TopicPartition, Long> positions = positions();
        consumer.close();
        consumer = clients.get();
        assign(positions, Start.KEPT);
    }

    /** Polls once, and answers false if that failed. A poll without records is left out of the history. */
    boolean poll(Duration timeout) {
        return pollForFailure(timeout).isEmpty();
    }

    /** The same; answers the error. */
    Optional<String> pollForFailure(Duration timeout) {
        ConsumerClient.Polled polled = consumer.poll(timeout);
        if (polled instanceof ConsumerClient.Failure failure) {
            failed(failure);
            return Optional.of(failure.error());
        }
        record(((ConsumerClient.Records) polled).records());
        return Optional.empty();
    }

    /** Polls once, unless the current assignment has returned records already. */
    void pollForFirstRecords() {
        if (!hasReadSinceAssignment) {
            poll(Duration.ZERO);
        }
    }

    /** Tells the checker that this consumer did not get as far as it should have. */
    void giveUp(String why) {
        recorded.invoke(ASKED);
        recorded.info(ASKED, why);
    }

    /** Whether each partition has given it a record that was sent after the one with that value. */
    boolean hasReadAfter(long value) {
        return assigned.stream().allMatch(partition -> lastValues.getOrDefault(key(partition), value) > value);
    }

    long position(TopicPartition partition) {
        return consumer.position(partition);
    }

    /** Asks the leader; empty if none answers within a few seconds. */
    OptionalLong highWatermark(TopicPartition partition) {
        return consumer.highWatermark(partition);
    }

    @Override
    public void close() {
        consumer.close();
    }

    private void assign(SortedMap<TopicPartition, Long> offsets, Start start) {
        assigned = List.copyOf(offsets.keySet());
        hasReadSinceAssignment = false;
        Action assignment = new Action.Assignment(
                Action.Via.ASSIGN, assigned.stream().map(this::key).toList(), start);
        recorded.invoke(assignment);
        consumer.assign(offsets);
        recorded.ok(assignment);
    }

    private void record(List<Fetched> records) {
        SortedMap<Integer, List<Fetched>> byKey = records.stream()
                .filter(record -> behaviour == WorkloadPlan.Consumers.CORRECT || record.offset() % SKIP_ONE_IN != 1)
                .collect(Collectors.groupingBy(record -> key(record.partition()), TreeMap::new, Collectors.toList()));
        List<ReadRecords> read = new ArrayList<>();
        byKey.forEach((key, given) -> {
            Fetched last = given.getLast();
            ledger.saw(key, last.offset());
            lastValues.put(key, last.value());
            read.add(ReadRecords.of(
                    key,
                    given.stream().mapToLong(Fetched::offset).toArray(),
                    given.stream().mapToLong(Fetched::value).toArray()));
        });
        if (!read.isEmpty()) {
            hasReadSinceAssignment = true;
            recorded.invoke(ASKED);
            recorded.ok(Transfer.of(Action.Function.POLL, List.of(new Step.Poll(read))));
        }
    }

    /** After a truncation it goes back to the first offset that is gone. */
    private void failed(ConsumerClient.Failure failure) {
        SortedMap<Integer, Long> truncated = new TreeMap<>();
        failure.truncated().forEach((partition, offset) -> truncated.put(key(partition), offset));
        recorded.invoke(ASKED);
        recorded.fail(ASKED.toldOf(truncated), failure.error());
        if (!truncated.isEmpty()) {
            SortedMap<TopicPartition, Long> positions = positions();
            positions.putAll(failure.truncated());
            jump(positions);
        }
    }

    private SortedMap<TopicPartition, Long> positions() {
        SortedMap<TopicPartition, Long> positions = new TreeMap<>();
        assigned.forEach(partition -> positions.put(partition, consumer.position(partition)));
        return positions;
    }

    private int key(TopicPartition partition) {
        return ledger.partitions().indexOf(partition);
    }
}
