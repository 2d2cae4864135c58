package io.tidemark.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.queue.internal.HeldRecord;
import io.tidemark.client.queue.internal.QueueMember;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.sim.Detection;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failover that benchmarks/queues measures, in simulated time: this counts the timers and round trips, whatever the machine's load. */
final class QueueFailoverTest implements QueueMember.Owner {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String QUEUE = "workers";

    private final SimWorld world = new SimWorld(1, Trace.lastLines(60));
    private final SimCluster cluster =
            new SimCluster(world, 3, SimSettings.of(TruncationMode.LEADER_EPOCH).withDetection(Detection.FAST));
    private final List<Long> delivered = new ArrayList<>();
    private final List<ErrorCode> outcomes = new ArrayList<>();
    private QueueMember member;

    /** One of the three brokers is the controller too. */
    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,3", "1,2", "2,3", "3,1"})
    void shouldConfirmAcceptsWithinASecondOfALeadersKill(int leader, int coordinator) {
        cluster.startAll(PATIENCE);
        cluster.createTopic(2);
        join();
        place(SimCluster.PARTITION, leader);
        place(SimCluster.offsetsOf(QUEUE), coordinator);
        cluster.run(Duration.ofSeconds(2));
        IntStream.range(0, 40).forEach(number -> cluster.produce(leader, "job-" + number));
        cluster.await("the worker is busy", () -> outcomes.size() >= 10, PATIENCE);

        cluster.crash(leader);
        int before = outcomes.size();
        long killedMs = world.clock().wallMs();
        // Up to two may have been on their way.
        cluster.await("accepts are confirmed", () -> outcomes.size() > before + 2, PATIENCE);

        assertThat(world.clock().wallMs() - killedMs).isLessThan(1_000);
        cluster.await("all are accepted", () -> outcomes.size() >= 40, PATIENCE);
        assertThat(outcomes).containsOnly(ErrorCode.NONE);
        assertThat(delivered).doesNotHaveDuplicates();
    }

    private void join() {
        ClientSite site = new ClientSite(world, cluster.network(), cluster.hosts(), cluster::acknowledging);
        ClientLife life = new ClientLife(site, 700, 1);
        QueueCalls calls = new QueueCalls(
                site.network(),
                life.threads(),
                host -> host.running().broker().feature(ShareFeature.class).api());
        ClusterClient client = new ClusterClient(
                new ClusterClient.Settings(site.bootstrap(), PATIENCE, RetryRules.DEFAULT),
                life.runtime(),
                new SimClientTransport(site, life.threads(), calls));
        var settings =
                new QueueMember.Settings(QUEUE, List.of(SimCluster.PARTITION.topic()), "test", 1 << 20, PATIENCE, true);
        member = new QueueMember(settings, client, new GroupCalls(client), this);
        life.soon(() -> {
            member.start();
            member.demand(1);
        });
        cluster.await("the worker has joined", () -> member.epoch() > 0 && cluster.allCaughtUp(), PATIENCE);
    }

    private void place(TopicPartition partition, int broker) {
        cluster.transferLeader(partition, broker);
        cluster.await(
                broker + " leads " + partition, () -> cluster.leader(partition).equals(Optional.of(broker)), PATIENCE);
    }

    @Override
    public void onRecords(List<HeldRecord> records) {
        delivered.add(records.get(0).record().offset());
        member.acknowledge(records.get(0).hold(), QueueWire.AckType.ACCEPT, QueueWire.QUEUE_DELAY, outcomes::add);
        member.demand(1);
    }

    @Override
    public void onFailure(Reply.Failure<?> failure) {
        throw failure.exception();
    }
}
