package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.net.Wire;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Start;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.RecordedClient;
import io.tidemark.history.Step;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One consumer whose assignments and polls go into the history. Used by one thread at a time. */
final class RecordingConsumer implements AutoCloseable {
    private static final Transfer ASKED = Transfer.of(Action.Function.POLL, List.of(new Step.Asked()));
    private static final Duration REQUEST = Duration.ofSeconds(3);
    private static final Duration MAX_WAIT = Duration.ofMillis(500);
    private static final int FETCH_BYTES = 1 << 20;
    private static final int PARTITION_BYTES = 128 << 10;
    private static final int SKIP_ONE_IN = 200;

    private final ConsumerConfig config;
    private final Ledger ledger;
    private final WorkloadPlan.Consumers behaviour;
    private final RecordedClient recorded;
    private final Map<Integer, Long> lastValues = new TreeMap<>();
    private List<TopicPartition> assigned = List.of();
    private Consumer consumer;

    RecordingConsumer(List<Endpoint> bootstrap, Ledger ledger, WorkloadPlan.Consumers behaviour) {
        this.config = new ConsumerConfig(
                bootstrap, ConsumerConfig.OnOutOfRange.FAIL, FETCH_BYTES, PARTITION_BYTES, MAX_WAIT, REQUEST);
        this.ledger = ledger;
        this.behaviour = behaviour;
        this.recorded = ledger.newThread();
        this.consumer = Tidemark.consumer(config);
    }

    /** Reads all partitions from offset 0. */
    void begin(Start start) {
        SortedMap<TopicPartition, Long> beginnings = new TreeMap<>();
        ledger.partitions().forEach(partition -> beginnings.put(partition, 0L));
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
        consumer = Tidemark.consumer(config);
        assign(positions, Start.KEPT);
    }

    /** Polls once, and answers false if that failed. A poll without records is left out of the history. */
    boolean poll(Duration timeout) {
        try {
            record(consumer.poll(timeout));
            return true;
        } catch (LogTruncatedException cut) {
            failed(ASKED.toldOf(new TreeMap<>(Map.of(key(cut.partition()), cut.firstDivergingOffset()))), cut);
            goBack(cut.partition(), cut.firstDivergingOffset());
        } catch (TidemarkException refused) {
            failed(ASKED, refused);
            positions().forEach(consumer::seek);
        }
        return false;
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
        try {
            return OptionalLong.of(consumer.endOf(partition, Wire.LogPosition.LATEST, REQUEST));
        } catch (TidemarkException unavailable) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void close() {
        consumer.close();
    }

    private void goBack(TopicPartition partition, long offset) {
        SortedMap<TopicPartition, Long> positions = positions();
        positions.put(partition, offset);
        jump(positions);
    }

    private void assign(SortedMap<TopicPartition, Long> offsets, Start start) {
        assigned = List.copyOf(offsets.keySet());
        Action assignment = new Action.Assignment(
                Action.Via.ASSIGN, assigned.stream().map(this::key).toList(), start);
        recorded.invoke(assignment);
        consumer.assign(offsets);
        recorded.ok(assignment);
    }

    private void record(List<ConsumerRecord> records) {
        SortedMap<Integer, List<ConsumerRecord>> byKey = records.stream()
                .filter(record -> behaviour == WorkloadPlan.Consumers.CORRECT || record.offset() % SKIP_ONE_IN != 1)
                .collect(Collectors.groupingBy(record -> key(record.partition()), TreeMap::new, Collectors.toList()));
        List<ReadRecords> read = new ArrayList<>();
        byKey.forEach((key, given) -> {
            ConsumerRecord last = given.get(given.size() - 1);
            ledger.saw(key, last.offset());
            lastValues.put(key, Payloads.valueOf(last.record().value()));
            read.add(ReadRecords.of(
                    key,
                    given.stream().mapToLong(ConsumerRecord::offset).toArray(),
                    given.stream()
                            .mapToLong(
                                    record -> Payloads.valueOf(record.record().value()))
                            .toArray()));
        });
        if (!read.isEmpty()) {
            recorded.invoke(ASKED);
            recorded.ok(Transfer.of(Action.Function.POLL, List.of(new Step.Poll(read))));
        }
    }

    private void failed(Transfer poll, RuntimeException why) {
        recorded.invoke(ASKED);
        recorded.fail(poll, String.valueOf(why.getMessage()));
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
