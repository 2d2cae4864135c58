package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Recording;
import io.tidemark.history.Action;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The last consumer of a run. It reads every partition from offset 0 to the high watermark: what it is not given is lost. */
final class FinalRead {
    private static final Duration POLL = Duration.ofMillis(100);

    /** How long a new leader's high watermark may stay below what clients were told, before the log is taken to end there. */
    private static final Duration LAG_LIMIT = Duration.ofSeconds(10);

    /** How long the read may go without progress. */
    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

    private static final int MAX_FAILED_POLLS = 1_000;

    private final Recording recording;
    private final Ledger ledger;
    private final RecordingConsumer consumer;

    FinalRead(Recording recording, Ledger ledger, RecordingConsumer consumer) {
        this.recording = recording;
        this.ledger = ledger;
        this.consumer = consumer;
    }

    /** Blocks until everything is read or the read is stuck, and notes which. An interrupt ends it without a note. */
    void run() {
        consumer.begin(Action.Start.FINAL_READ);
        List<TopicPartition> unread = new ArrayList<>(ledger.partitions());
        long progressNanos = recording.nowNanos();
        long furthest = 0;
        int failedPolls = 0;
        while (!Thread.currentThread().isInterrupted()) {
            failedPolls += consumer.poll(POLL) ? 0 : 1;
            long reached =
                    ledger.partitions().stream().mapToLong(consumer::position).sum();
            if (reached > furthest) {
                furthest = reached;
                progressNanos = recording.nowNanos();
                continue;
            }
            long stalledNanos = recording.nowNanos() - progressNanos;
            unread.removeIf(partition -> isRead(partition, stalledNanos));
            if (unread.isEmpty()) {
                recording.history().note(Recording.DRAINED, List.of());
                return;
            }
            if (stalledNanos > STALL_LIMIT.toNanos() || failedPolls > MAX_FAILED_POLLS) {
                List<String> places = unread.stream()
                        .map(partition -> partition + " at offset " + consumer.position(partition))
                        .toList();
                consumer.giveUp("stuck: " + places);
                recording.history().note(Recording.STUCK, places);
                return;
            }
        }
    }

    private boolean isRead(TopicPartition partition, long stalledNanos) {
        long position = consumer.position(partition);
        boolean hasAllKnown = position >= ledger.end(ledger.partitions().indexOf(partition));
        return (hasAllKnown || stalledNanos > LAG_LIMIT.toNanos())
                && position >= consumer.highWatermark(partition).orElse(Long.MAX_VALUE);
    }
}
