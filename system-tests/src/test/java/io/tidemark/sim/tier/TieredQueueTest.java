package io.tidemark.sim.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatches;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.plan.TxnClientPlan;
import io.tidemark.sim.txn.ScriptedProducer;
import io.tidemark.sim.txn.TxnTopic;
import io.tidemark.sim.txn.TxnWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A queue on whole brokers, whose records are in the tier as soon as they can be. */
final class TieredQueueTest {
    private static final String GROUP = "workers";

    @Test
    void shouldDeliverEvictedRecordsAndGoOnAtANewLeader() {
        TierRig rig = new TierRig();
        rig.write(20);
        rig.awaitEvicted(10);
        Worker worker = new Worker(rig, TierRig.PARTITION, "share.auto.offset.reset", "earliest");

        assertThat(worker.take(8)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L);
        rig.cluster.crash(1);
        rig.awaitLeader(2);
        worker.acknowledge(
                new Acknowledgement(0, 5, Acknowledgement.Type.ACCEPT),
                new Acknowledgement(6, 7, Acknowledgement.Type.RELEASE));

        assertThat(worker.take(14))
                .containsExactlyElementsOf(LongStream.range(6, 20).boxed().toList());
        assertThat(worker.leader().requests().budgets().responseBytes().used()).isZero();
    }

    // Fails if: a claim goes back to where the tier's first epoch began, although the log starts later
    @Test
    void shouldStayAtTheLogStartAtANewLeader() {
        TierRig rig = new TierRig();
        rig.write(1);
        Worker worker = new Worker(rig, TierRig.PARTITION, "share.auto.offset.reset", "earliest");
        worker.take(1);
        rig.cluster.transferLeader(2);
        rig.awaitLeader(2);
        worker.acknowledge(new Acknowledgement(0, 0, Acknowledgement.Type.ACCEPT));
        rig.write(19);
        rig.awaitTiered(20);
        rig.operator.trimTo(10);
        rig.cluster.run(Duration.ofSeconds(11));
        assertThat(worker.stored().next()).isEqualTo(10);
        assertThat(worker.stored().epochs())
                .extracting(ShareState.EpochStart::offset)
                .containsExactly(0L, 1L);

        rig.cluster.transferLeader(3);
        rig.awaitLeader(3);
        rig.awaitTiered(20);
        worker.acknowledge(new Acknowledgement(0, 0, Acknowledgement.Type.ACCEPT));

        assertThat(worker.stored().next()).isEqualTo(10);
    }

    // R8. Fails if: a claim waits for the tier although no election has lost records
    @Test
    void shouldGoOnAtANewLeaderWithoutTheStore() {
        TierRig rig = new TierRig();
        rig.write(20);
        Worker worker = new Worker(rig, TierRig.PARTITION, "share.auto.offset.reset", "earliest");
        worker.take(20);
        rig.awaitEvicted(10);

        rig.fail(SimStore.Outage.HUNG);
        rig.cluster.crash(1);
        rig.awaitLeader(2);
        worker.acknowledge(new Acknowledgement(0, 19, Acknowledgement.Type.ACCEPT));
        rig.write(1);

        assertThat(worker.take(1)).containsExactly(20L);
    }

    @Test
    void shouldStartByAge() {
        TierRig rig = new TierRig();
        rig.write(3);
        rig.cluster.run(Duration.ofSeconds(4));
        rig.write(2);
        Worker worker = new Worker(rig, TierRig.PARTITION, "share.auto.offset.reset", "by_duration:PT3S");

        assertThat(worker.take(2)).containsExactly(3L, 4L);
    }

    @Test
    void shouldEndADelayWithoutAMemberAfterAllBrokersHaveRestarted() {
        TierRig rig = new TierRig();
        rig.write(1);
        Worker worker = new Worker(rig, TierRig.PARTITION, "share.auto.offset.reset", "earliest");
        worker.take(1);
        worker.acknowledge(new Acknowledgement(0, 0, Acknowledgement.Type.RELEASE, 1_000));
        assertThat(worker.stored().runs().get(0).delayMs()).isPositive();

        rig.cluster.brokerIds().forEach(rig.cluster::crash);
        rig.cluster.healAndStart(TierRig.PATIENCE);
        rig.cluster.run(Duration.ofSeconds(6));

        assertThat(worker.stored().runs()).extracting(ShareState.Run::delayMs).containsExactly(0);
    }

    @Test
    void shouldSkipAbortedRecordsAndMarkers() {
        assertThat(firstAfterAnAbort(SafetyRules.ALL)).containsExactly(2L);
        assertThat(firstAfterAnAbort(SafetyRules.without(SafetyRule.SHARE_SKIPS_ABORTED)))
                .containsExactly(0L);
    }

    private static List<Long> firstAfterAnAbort(SafetyRules rules) {
        TierRig rig = new TierRig(rules);
        SimCluster cluster = rig.cluster;
        TxnWorkload transactions = new TxnWorkload(
                cluster,
                new ClientSite(cluster.world(), cluster.network(), cluster.hosts(), cluster::acknowledging),
                rig.tiers.topics());
        transactions.prepare();
        ScriptedProducer producer =
                transactions.script(new TxnClientPlan.Writer(300, TxnClientPlan.Protocol.V2, 10_000, false));
        for (boolean commits : List.of(false, true)) {
            rig.await("the producer is ready", () -> producer.state().equals("done"));
            producer.send(TxnTopic.KEPT);
            rig.await("the record is sent", () -> producer.state().equals("done"));
            producer.end(commits);
        }
        return new Worker(rig, TxnTopic.KEPT.partition(), "share.isolation.level", "read_committed").take(1);
    }

    /** A member that calls the request layer of whichever broker is in charge, and opens a share session for each request. */
    private static final class Worker {
        private static final int ATTEMPTS = 50;

        private final TierRig rig;
        private final TopicPartition partition;
        private final PartitionId id;

        Worker(TierRig rig, TopicPartition partition, String setting, String value) {
            this.rig = rig;
            this.partition = partition;
            this.id = new PartitionId(
                    rig.cluster.currentLeader(partition).orElseThrow().topicId(), partition.partition());
            for (int broker : rig.cluster.brokerIds()) {
                process(broker)
                        .broker()
                        .groupOverrides()
                        .adopt(Collections.singletonMap(GROUP, Collections.singletonMap(setting, value)));
            }
            SortedSet<String> topics = new TreeSet<>(List.of(partition.topic()));
            ask(token -> new ShareRequest.ShareHeartbeat(
                    token, GROUP, "ann", 0, new GroupRecord.Client("", ""), null, topics, true));
        }

        SimProcess leader() {
            return process(rig.cluster.leader(partition).orElseThrow());
        }

        ShareState stored() {
            return ((ShareResponse.States) ask(token -> new ShareRequest.ReadStates(token, GROUP)))
                    .states()
                    .get(partition);
        }

        List<Long> take(int count) {
            List<Long> offsets = new ArrayList<>();
            for (int i = 0; i < ATTEMPTS && offsets.size() < count; i++) {
                SharePort.Result result = exchange(
                        new TreeMap<>(),
                        new SharePort.Fetch(
                                new TreeSet<>(List.of(id)),
                                new TreeSet<>(),
                                1_000,
                                1 << 20,
                                count - offsets.size(),
                                true));
                result.partitions()
                        .forEach(part -> RecordBatches.of(part.batches()).forEach(batch -> {
                            assertThat(batch.isCrcValid()).isTrue();
                            offsets.add(batch.baseOffset());
                        }));
                result.release().run();
            }
            return offsets;
        }

        void acknowledge(Acknowledgement... acknowledgements) {
            SharePort.Result result =
                    exchange(new TreeMap<>(Collections.singletonMap(id, List.of(acknowledgements))), null);
            assertThat(result.partitions().get(0).acknowledgeError()).isNull();
        }

        private SharePort.Result exchange(
                SortedMap<PartitionId, List<Acknowledgement>> acknowledgements, SharePort.@Nullable Fetch fetch) {
            SimProcess leader = leader();
            SharePort.Request request = new SharePort.Request(
                    new SharePort.Member(GROUP, "ann", this, true), SharePort.OPEN, acknowledgements, fetch);
            return call(
                    leader,
                    done -> leader.broker()
                            .feature(ShareFeature.class)
                            .api()
                            .exchange(Caller.ANONYMOUS, request, done));
        }

        private Response ask(LongFunction<ShareRequest> request) {
            Response response = null;
            for (int i = 0; i < ATTEMPTS; i++) {
                response = call(leader(), done -> leader().api().groups().find(Caller.ANONYMOUS, GROUP, done));
                if (response instanceof Response.Located located) {
                    SimProcess coordinator = process(located.brokerId());
                    GroupApi groups = coordinator.api().groups();
                    response = call(
                            coordinator, done -> groups.call(Caller.ANONYMOUS, request.apply(groups.newToken()), done));
                }
                if (!(response instanceof Response.Failed)) {
                    return response;
                }
                rig.cluster.run(Duration.ofMillis(100));
            }
            throw new AssertionError(response);
        }

        private <T> T call(SimProcess process, Consumer<Consumer<T>> request) {
            return rig.<T>call(done -> process.requests().describer().execute(() -> request.accept(done)))
                    .orElseThrow();
        }

        private SimProcess process(int brokerId) {
            return rig.cluster.machine(brokerId).running();
        }
    }
}
