package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.TierEvent;
import io.tidemark.chaos.model.TierEvent.TierType;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.history.Action;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the tiered partitions from offset 0, again and again. Used by one thread at a time. */
final class Replayer {
    /** Each pass waits until the logs have grown by an eighth, so all passes together read each record at most nine times. */
    private static final int GROWTH_DIVISOR = 8;

    private static final int MIN_GROWTH = 2_000;

    private final Recording recording;
    private final Ledger ledger;
    private final RecordingConsumer consumer;
    private final List<TopicPartition> partitions;

    /** How far the pass must get; empty between two passes. */
    private final Map<TopicPartition, Long> goals = new TreeMap<>();

    private long nextPassAtRecords = MIN_GROWTH;

    Replayer(Recording recording, Ledger ledger, RecordingConsumer consumer) {
        this.recording = recording;
        this.ledger = ledger;
        this.consumer = consumer;
        this.partitions = ledger.partitions().stream()
                .filter(partition -> TierPlan.isTiered(recording.info(), partition.topic()))
                .toList();
    }

    /** Does not block. */
    void step() {
        if (goals.isEmpty()) {
            beginIfDue();
            return;
        }
        Optional<String> failure = consumer.pollForFailure(Duration.ZERO);
        if (failure.isPresent()) {
            end(TierType.REPLAY_FAILED, failure.get());
        } else if (goals.entrySet().stream().allMatch(goal -> consumer.position(goal.getKey()) >= goal.getValue())) {
            end(TierType.REPLAYED, "");
        }
    }

    private void beginIfDue() {
        long records = partitions.stream().mapToLong(this::endOf).sum();
        if (records >= nextPassAtRecords) {
            nextPassAtRecords = records + Math.max(MIN_GROWTH, records / GROWTH_DIVISOR);
            partitions.forEach(partition -> goals.put(partition, endOf(partition)));
            consumer.begin(Action.Start.BEGINNING, partitions);
        }
    }

    private long endOf(TopicPartition partition) {
        return ledger.end(ledger.partitions().indexOf(partition));
    }

    private void end(TierType type, String detail) {
        goals.clear();
        consumer.jump(new TreeMap<>());
        recording.tiered(new TierEvent(recording.nowNanos(), type, "", -1, detail));
    }
}
