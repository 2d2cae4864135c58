package io.tidemark.sim.queue;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.ClientLife;
import io.tidemark.sim.plan.QueuePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes to the queue's own topic, adds a partition to it, and seeks. */
final class QueueOperator {
    private static final int ID = 499;
    private static final int RETRY_MS = 100;
    private static final int LONGEST_PAUSE_MS = 800;
    private static final int LARGEST_BATCH = 12;
    private static final TopicPartition ADDED = new TopicPartition(SimQueue.JOBS.topic(), 1);

    final Calls calls;

    private final SimQueue queue;
    private final QueueChecks checks;
    private final ClientLife life;
    private final SeededRandomness random;
    private int written;

    QueueOperator(SimQueue queue, QueueChecks checks) {
        this.queue = queue;
        this.checks = checks;
        this.life = new ClientLife(queue.site, ID, 1);
        this.random = life.threads().randomness();
        this.calls = new Calls(queue.cluster, life.threads());
    }

    /** All ends with the faults. */
    void start(QueuePlan plan) {
        after(0, () -> write(SimQueue.JOBS));
        if (plan.growsAtMs() > 0) {
            after(plan.growsAtMs(), this::grow);
        }
        if (plan.seeksAtMs() > 0) {
            after(plan.seeksAtMs(), this::seek);
        }
    }

    private void write(TopicPartition partition) {
        List<RecordMark> records = new ArrayList<>();
        for (int left = random.nextInt(LARGEST_BATCH); left >= 0; left--) {
            records.add(new RecordMark(0, null, "job" + written++));
        }
        calls.produce(partition, records, error -> after(random.nextInt(LONGEST_PAUSE_MS), () -> write(partition)));
    }

    /** The first records usually come before any member knows of the partition (KAFKA-20742). */
    private void grow() {
        if (queue.cluster.leader(ADDED).isPresent()) {
            write(ADDED);
        } else {
            queue.cluster.ask(token -> new ClusterEvent.PartitionsRequested(
                    token, ADDED.topic(), 2, List.of(), ClusterEvent.Effect.APPLIED));
            after(RETRY_MS / 2, this::grow);
        }
    }

    private void seek() {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        for (TopicPartition partition : List.of(SimCluster.PARTITION, random.pick(queue.partitions()))) {
            offsets.put(partition, (long)
                    random.nextInt(1 + (int) queue.cluster.checks().durability().committedEnd(partition)));
        }
        offsets.forEach((partition, offset) -> checks.of(partition).sought.add(offset));
        calls.askCoordinator(token -> new ShareRequest.Seek(token, SimQueue.NAME, offsets), response -> {
            if (!(response instanceof Response.PartitionResults)) {
                after(RETRY_MS, this::seek);
            }
        });
    }

    private void after(int delayMs, Runnable task) {
        var _ = life.after(Duration.ofMillis(delayMs), () -> {
            if (!queue.isHealed) {
                task.run();
            }
        });
    }
}
