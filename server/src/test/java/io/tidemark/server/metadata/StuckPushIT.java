package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Placeholder;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.internal.WatchedPartitions;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.status.States;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A push that waits for the lock of a log, on real threads. */
final class StuckPushIT extends PushFixture {
    @ParameterizedTest
    @ValueSource(ints = {2, PartitionState.NO_LEADER})
    void shouldWakeAFetchSessionWhileAPushWaitsForAHungAppend(int nextLeader) throws InterruptedException {
        push(1, true, States.partition(0, 1, 1, 1));
        Partition replica = replicas.replicas().find(ORDERS_0).orElseThrow();
        WatchedPartitions<TopicPartition> session = replicas.watches().open();
        session.put(ORDERS_0, new ConsumerFetch.Entry(ORDERS_0, 1, 0, -1, 1_000));
        session.takeMarked();
        List<TopicPartition> woken = new CopyOnWriteArrayList<>();
        session.await(Isolation.READ_UNCOMMITTED, 1, 500, leftMs -> woken.addAll(session.takeMarked()));
        List<Runnable> queued = new ArrayList<>();
        LedReplicas led = new LedReplicas(replicas, queued::add);
        Thread append =
                new Thread(() -> replica.appendAsLeader(Placeholder.unassigned().bytes(), 1, Acks.LEADER));
        Thread demotion = new Thread(() -> push(2, false, States.partition(0, nextLeader, 2, 2)));

        // Every operation of the disk needs its monitor.
        synchronized (disk) {
            append.start();
            await().until(() -> append.getState() == Thread.State.BLOCKED);
            led.releaseWaiters();
            assertThat(queued).as("while it leads").isEmpty();
            demotion.start();
            await().until(() ->
                    demotion.getState() == Thread.State.WAITING && led.led().isEmpty());
            assertThat(woken).isEmpty();

            led.releaseWaiters();
            led.releaseWaiters();

            assertThat(queued).hasSize(1);
            queued.remove(0).run();
            assertThat(woken).containsExactly(ORDERS_0);
        }
        append.join();
        demotion.join();
        led.releaseWaiters();
        assertThat(queued).as("after the push").isEmpty();
    }
}
