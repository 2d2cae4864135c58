package io.tidemark.sim.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.ProducerConfig.Idempotence;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.server.tier.TierFeature;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimZooKeeperBackups;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.client.ClientObserver;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.client.Workload;
import io.tidemark.sim.client.WorkloadSettings;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.ClientPlan;
import io.tidemark.sim.plan.TierFault;
import io.tidemark.sim.plan.TxnClientPlan;
import io.tidemark.sim.txn.ScriptedProducer;
import io.tidemark.sim.txn.TxnTopic;
import io.tidemark.sim.txn.TxnWorkload;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.TieredReplicas;
import io.tidemark.tiering.format.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How tiered storage failed in other systems, and what happens here instead. */
final class TierFailuresTest {
    private static final TopicPartition PARTITION = TierRig.PARTITION;
    private static final Duration WHILE = Duration.ofSeconds(2);

    // R4; KAFKA-15168, KAFKA-15241 and KAFKA-16890: an unclean election confused the tier's end and start.
    // Fails if: a leader ignores the loss epoch
    @Test
    void shouldContinueAtTheTierEndAfterAnUncleanElection() {
        TierRig rig = new TierRig("unclean.leader.election.enable=true");
        rig.write(2);
        rig.cluster.crash(3);
        rig.write(18);
        rig.awaitTiered(20);

        rig.cluster.crash(1);
        rig.cluster.crash(2);
        rig.cluster.start(3);
        rig.awaitLeader(3);
        rig.write(5);
        rig.awaitTiered(25);

        assertThat(rig.cluster.checks().durability().isIntact(PARTITION))
                .as("the election was clean")
                .isFalse();
        assertThat(rig.lookUp(Probe.earliest(PARTITION))).contains(0L);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 25));
    }

    // The exception to R4.
    @Test
    void shouldKeepTheTierAgainstALeaderThatCannotDetectARestoreOfZooKeeper() {
        TierRig rig = new TierRig();
        SimZooKeeperBackups backups = new SimZooKeeperBackups(rig.cluster);
        rig.write(2);
        rig.cluster.run(WHILE);
        backups.backup();
        rig.cluster.crash(3);
        rig.write(18);
        rig.awaitTiered(20);
        rig.cluster.crash(1);
        rig.cluster.crash(2);

        backups.restore();
        rig.cluster.start(3);
        rig.awaitLeader(3);
        rig.write(30);
        rig.cluster.run(WHILE);
        assertThat(rig.cluster
                        .machine(3)
                        .running()
                        .broker()
                        .feature(TierFeature.class)
                        .replicas()
                        .status(PARTITION)
                        .map(TierStatus::state))
                .contains(TierStatus.State.STUCK);
        assertThat(rig.cluster.checks().excuses().used()).contains(Excuse.DIVERGED_TIER);
        assertThat(rig.head().endOffset()).isEqualTo(20);

        rig.cluster.start(1);
        rig.cluster.start(2);
        rig.awaitTiered(20);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 20));
    }

    // R2; Redpanda's issue 3272, a deposed leader overwrote a segment; Redpanda's issue 14222, work began from a stale
    // manifest.
    // Fails if: a manifest is confirmed without a listing
    @Test
    void shouldKeepTheHeadOfANewLeaderAgainstADeposedOne() {
        TierRig rig = new TierRig();
        rig.write(5);
        rig.awaitTiered(5);
        Runnable reconnect = rig.store.fail(SimStore.Outage.DOWN, OptionalInt.of(1));
        rig.write(5);
        var unused = rig.cluster.network().block(1, kind -> true);
        rig.cluster.cutFromZooKeeper(1);
        rig.awaitLeader(2);
        rig.write(5);
        rig.awaitTiered(15);
        Manifest head = rig.head();

        reconnect.run();
        TieredReplicas deposed = rig.cluster
                .machine(1)
                .running()
                .broker()
                .feature(TierFeature.class)
                .replicas();
        rig.await(
                "the old leader is fenced",
                () -> deposed.status(PARTITION).map(TierStatus::state).equals(Optional.of(TierStatus.State.FENCED)));

        assertThat(rig.head()).isEqualTo(head);
        assertThat(rig.cluster.partitionOf(1).orElseThrow().tier().endOffset()).isEqualTo(5);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 15));
    }

    // R3; KAFKA-15352, segments were deleted before the new start was known; Pulsar's issue 13219 and Pulsar's issue
    // 17516, offloaded
    // data was missing. A full store takes no manifest, and would delete.
    // Fails if: a sweep does not wait for its manifest
    @Test
    void shouldDeleteNoPartBeforeTheNewStartIsConfirmed() {
        TierRig rig = new TierRig();
        rig.write(20);
        rig.awaitTiered(20);
        List<String> before = rig.data();
        Runnable makeRoom = rig.fail(SimStore.Outage.FULL);

        rig.operator.trimTo(15);
        rig.cluster.run(WHILE);
        assertThat(rig.operator.isIdle()).as("the trim is acknowledged").isFalse();
        assertThat(rig.data()).isEqualTo(before);

        makeRoom.run();
        rig.tiers.finish();
        rig.await("the trim is acknowledged", rig.operator::isIdle);
        assertThat(rig.head().startOffset()).isEqualTo(15);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(15, 20));
        rig.await("the first part is deleted", () -> !rig.data().contains(before.get(0)));
    }

    // R5; KAFKA-15351: after a leader change the log start jumped to the local one.
    // Fails if: the local start is reported as the log start
    @Test
    void shouldNotGuessTheLogStartBeforeTheTierIsOpen() {
        TierRig rig = new TierRig();
        rig.write(30);
        rig.awaitEvicted(10);
        Runnable recover = rig.fail(SimStore.Outage.DOWN);
        rig.cluster.transferLeader(2);
        rig.awaitLeader(2);

        Probe.Fetched fetched = rig.fetch(PARTITION, 0, Isolation.READ_UNCOMMITTED);
        assertThat(fetched.error()).isEqualTo(ErrorCode.NONE);
        assertThat(fetched.batches()).isEmpty();
        assertThat(rig.lookUp(Probe.earliest(PARTITION))).isEmpty();

        recover.run();
        rig.awaitTiered(30);
        assertThat(rig.lookUp(Probe.earliest(PARTITION))).contains(0L);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 30));
    }

    // R5; KAFKA-16073: a read that eviction overtook was out of range. Here the fetch waits for more bytes while its
    // segment is evicted.
    // Fails if: a parked fetch below the local start is out of range
    @Test
    void shouldNotRejectAFetchThatEvictionOvertakes() {
        TierRig rig = new TierRig();
        rig.write(1);
        List<List<ConsumerFetch.Result>> results = new ArrayList<>();
        fetch(rig, 5_000, 2_000, List.of(PARTITION), results::add);

        rig.write(3);
        rig.awaitTiered(4);
        rig.cluster.run(Duration.ofMillis(300));
        assertThat(rig.leader().log().startOffset()).as("the local start").isZero();
        rig.write(1);
        rig.awaitEvicted(1);
        rig.await("the fetch ends", () -> !results.isEmpty());

        assertThat(results.get(0).get(0).error()).isEqualTo(ErrorCode.NONE);
        assertThat(rig.fetch(PARTITION, 0, Isolation.READ_UNCOMMITTED).batches())
                .extracting(BatchMark::text)
                .containsExactly("r100@0");
    }

    // R5; KAFKA-17062, failed copies counted towards retention; KAFKA-15479, a segment counted twice. A batch has 72
    // bytes.
    // Fails if: retention counts local bytes below the tier end
    @Test
    void shouldCountEachByteOnceTowardsRetention() {
        TierRig rig = new TierRig("retention.bytes=2200");
        rig.store.flaky(300);
        rig.write(30);
        rig.awaitTiered(30);
        rig.store.flaky(0);
        rig.cluster.run(WHILE);
        assertThat(rig.store.lateChanges()).isPositive();
        assertThat(rig.head().sizeBytes()).isEqualTo(30 * 72);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 30));

        rig.write(30);
        rig.awaitTiered(60);
        rig.cluster.run(WHILE);

        // 31 batches are the fewest that reach the limit, and a part has at most three.
        assertThat(rig.head().startOffset()).isBetween(27L, 29L);
    }

    // R5; KAFKA-15479 again: a segment has one large record that is tiered, and three small ones that are not.
    // Fails if: a new leader estimates the bytes above the tier end
    @Test
    void shouldCountThePartlyTieredSegmentOfANewLeaderOnce() {
        TierRig rig = new TierRig("retention.bytes=1930", "segment.ms=60000");
        rig.write(14);
        rig.write("x".repeat(700));
        rig.awaitTiered(15);
        var unused = rig.store.fail(SimStore.Outage.DOWN, OptionalInt.of(1));
        rig.write(3);

        rig.cluster.transferLeader(2);
        rig.awaitTiered(18);
        rig.cluster.run(WHILE);

        assertThat(rig.head().sizeBytes() - rig.head().extents().get(0).sizeBytes())
                .as("without the first part")
                .isLessThan(1_930);
        assertThat(rig.head().startOffset()).isZero();
    }

    // R7; KAFKA-16073 for a follower: its offset is evicted while its session has it, and it must not restart at the
    // local start.
    // Fails if: a follower's read of an evicted offset is out of range
    @Test
    void shouldSendAFollowerThatEvictionOvertakesToTheTier() {
        TierRig rig = new TierRig();
        rig.write(2);
        rig.cluster.run(WHILE);
        Runnable release = new ClusterLevers(rig.cluster).hold(MessageKind.FETCH, 3, 1);
        rig.cluster.run(Duration.ofMillis(250));
        rig.write(20);
        rig.await("the leader has evicted", () -> rig.leader().log().startOffset() > 2);

        release.run();
        Partition follower = rig.cluster.partitionOf(3).orElseThrow();
        rig.await("the follower restarts", () -> follower.log().end().offset() > 2);

        assertThat(follower.log().end().lastEpoch()).isZero();
    }

    // R6; KAFKA-16780: the aborts of a read were sought in all later segments.
    // Fails if: a part omits the aborts whose marker is in a later one
    @Test
    void shouldAnswerReadCommittedFromOnePart() {
        TierRig rig = new TierRig();
        TxnWorkload transactions = new TxnWorkload(
                rig.cluster,
                new ClientSite(
                        rig.cluster.world(), rig.cluster.network(), rig.cluster.hosts(), rig.cluster::acknowledging),
                rig.tiers.topics());
        transactions.prepare();
        ScriptedProducer producer =
                transactions.script(new TxnClientPlan.Writer(300, TxnClientPlan.Protocol.V2, 10_000, false));
        for (int i = 0; i < 30; i++) {
            rig.await("the last step is done", () -> producer.state().equals("done"));
            producer.send(TxnTopic.KEPT);
        }
        rig.await("all is sent", () -> producer.state().equals("done"));
        producer.end(false);
        TopicPartition kept = TxnTopic.KEPT.partition();
        rig.cluster.run(WHILE);
        StoredTier stored = rig.tiers.checks().log(kept).orElseThrow().stored();
        Manifest head = Objects.requireNonNull(stored.head());
        assertThat(head.endOffset()).isEqualTo(31);

        // Only the first page and its first part are left.
        rig.store.bucket().keys(stored.keys().dataPrefix()).stream()
                .filter(key -> !key.startsWith(stored.keys().beforeData(0)))
                .forEach(rig.store.bucket().memory().objects()::remove);
        Probe.Fetched fetched = rig.fetch(kept, 0, Isolation.READ_COMMITTED);

        assertThat(fetched.localStart()).isPositive();
        assertThat(fetched.batches()).hasSize(1);
        assertThat(fetched.aborted())
                .containsExactly(
                        new AbortedTxn(fetched.batches().get(0).details().producerId(), 0, 30));
    }

    // R6; KAFKA-17552 and KAFKA-17637: searches by time missed records in the tier, or those that were only local.
    // Fails if: a search takes only the tier, or only the local log
    @Test
    void shouldFindEveryRecordByItsTime() {
        TierRig rig = new TierRig();
        rig.write(25);
        rig.awaitTiered(25);
        rig.awaitEvicted(10);
        var unused = rig.fail(SimStore.Outage.FULL);
        rig.write(5);

        List<BatchMark> batches = rig.cluster.checks().durability().committed(PARTITION, 0);
        assertThat(batches).hasSize(30);
        for (BatchMark batch : batches) {
            OffsetQuery query = new OffsetQuery(
                    PARTITION,
                    null,
                    -1,
                    OffsetQuery.Position.TIMESTAMP,
                    batch.details().timestampsMs().get(0));
            assertThat(rig.lookUp(query)).contains(batch.baseOffset());
        }
    }

    // R7; KAFKA-16209: a segment without its producer snapshot stopped all uploads.
    // Fails if: an upload takes its producer states from a snapshot file
    @Test
    void shouldUploadWithoutSnapshotFiles() throws IOException {
        TierRig rig = new TierRig();
        Runnable recover = rig.fail(SimStore.Outage.DOWN);
        rig.write(30);
        rig.cluster.brokerIds().forEach(rig.cluster::stopCleanly);
        rig.await("all have stopped", () -> rig.cluster.brokerIds().stream().noneMatch(rig.cluster::isRunning));
        int deleted = 0;
        for (SimHost host : rig.cluster.hosts().values()) {
            Path directory = host.logDirectory().resolve(PARTITION.toString());
            for (String name : host.disk().list(directory).stream()
                    .filter(name -> name.endsWith(".snapshot"))
                    .toList()) {
                host.disk().delete(directory.resolve(name));
                deleted++;
            }
        }

        recover.run();
        rig.cluster.brokerIds().forEach(rig.cluster::start);
        rig.awaitTiered(30);

        assertThat(deleted).isPositive();
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 30));
    }

    // R8; KAFKA-14915, a fetch served one remote partition; Aiven's issue 404, a fetch's timeout discarded its
    // download.
    // Fails if: a load ends with its fetch
    @Test
    void shouldServeAllRemotePartitionsFromLoadsThatOutliveTheirFetch() {
        TierRig rig = new TierRig();
        TopicPartition second = new TopicPartition(PARTITION.topic(), 1);
        Workload producer = new Workload(
                new ClientSite(
                        rig.cluster.world(), rig.cluster.network(), rig.cluster.hosts(), rig.cluster::acknowledging),
                WorkloadSettings.of(PARTITION.topic(), 2).withConsumers(0).withoutDeaths(),
                List.of(new ClientPlan(100, Acks.ALL, Idempotence.ON, 1, 100)),
                event -> {},
                ClientObserver.NONE);
        producer.start();
        rig.write(30);
        rig.awaitEvicted(10);
        rig.await(
                "the second is evicted",
                () -> rig.cluster.partitionOf(1, second).orElseThrow().log().startOffset() > 0);
        producer.end();
        Runnable recover = rig.fail(SimStore.Outage.SLOW);

        List<ConsumerFetch.Result> early = rig.<List<ConsumerFetch.Result>>call(
                        done -> fetch(rig, 1, 1, List.of(PARTITION, second), done::accept))
                .orElseThrow();
        rig.cluster.run(WHILE);
        recover.run();
        var unused = rig.fail(SimStore.Outage.DOWN);
        List<ConsumerFetch.Result> late = rig.<List<ConsumerFetch.Result>>call(
                        done -> fetch(rig, 0, 1, List.of(PARTITION, second), done::accept))
                .orElseThrow();

        assertThat(early).extracting(ConsumerFetch.Result::sizeBytes).containsExactly(0, 0);
        assertThat(late)
                .extracting(result -> LogContents.marks(result.batches()).get(0).baseOffset())
                .containsExactly(0L, 0L);
    }

    // R8; KAFKA-20033, the metadata topic grew without bound; KAFKA-19599, a new leader took long to load it.
    // Fails if: a sweep leaves older manifests; parts do not move into pages
    @Test
    void shouldKeepOneSmallManifestAndNothingInZooKeeper() {
        TierRig rig = new TierRig();
        // The first part is the only one that ZooKeeper hears of.
        rig.write(1);
        rig.cluster.run(WHILE);
        SortedMap<String, String> zooKeeper =
                new TreeMap<>(rig.cluster.zooKeeper().tree().contents());
        rig.write(89);
        rig.awaitTiered(90);
        rig.tiers.finish();

        assertThat(rig.cluster.zooKeeper().tree().contents()).containsExactlyEntriesOf(zooKeeper);
        assertThat(rig.store.bucket().keys(rig.stored().keys().metaPrefix()))
                .as("a claim and the head")
                .hasSizeLessThanOrEqualTo(2);
        assertThat(rig.head().extents().stream().filter(extent -> !extent.isPage()))
                .as("the first and the last parts")
                .hasSizeLessThanOrEqualTo(6);

        long before = rig.store.callsForObjects();
        rig.cluster.transferLeader(2);
        rig.awaitLeader(2);
        rig.awaitTiered(90);
        assertThat(rig.store.callsForObjects() - before)
                .as("calls of an opening, beside %d objects", rig.data().size())
                .isLessThan(12);
    }

    // R10; KAFKA-16511, Redpanda's issue 9072 and Pulsar's issue 14693: what a failed leader had uploaded stayed
    // forever.
    // Fails if: a leader sweeps only its own objects
    @Test
    void shouldSweepThePartOfALeaderThatDiedBeforeItsManifest() {
        TierRig rig = new TierRig();
        rig.cluster.run(WHILE);
        rig.write(1);
        rig.await("a part is being put", rig.store::hasPendingChanges);
        var unused = rig.store.fail(SimStore.Outage.DOWN, OptionalInt.of(1));
        rig.await("the part is there", () -> !rig.data().isEmpty());
        rig.cluster.crash(1);
        String part = rig.data().get(0);

        rig.awaitLeader(2);
        rig.awaitTiered(1);
        rig.cluster.run(WHILE);

        assertThat(rig.data()).hasSize(1).doesNotContain(part);
        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 1));
    }

    // R10; AutoMQ's issue 3477: retries of failed deletions flooded the controller.
    // Fails if: a failed purge is repeated without a pause, or is forgotten
    @Test
    void shouldRepeatAPurgeQuietlyUntilTheStoreAllowsIt() {
        TierRig rig = new TierRig();
        rig.write(20);
        rig.awaitTiered(20);
        Runnable allow = rig.fail(SimStore.Outage.DENIED);
        rig.operator.change(TierFault.Change.DELETE);
        rig.cluster.run(WHILE.multipliedBy(2));
        SortedMap<String, String> zooKeeper =
                new TreeMap<>(rig.cluster.zooKeeper().tree().contents());
        long calls = rig.store.calls();

        rig.cluster.run(Duration.ofSeconds(10));
        assertThat(rig.store.calls() - calls)
                .as("calls of three brokers in 10 s")
                .isBetween(1L, 50L);
        assertThat(rig.cluster.zooKeeper().tree().contents()).containsExactlyEntriesOf(zooKeeper);

        allow.run();
        rig.tiers.finish();
        assertThat(rig.head().closed()).isTrue();
        assertThat(rig.data()).isEmpty();
    }

    // R10; KAFKA-20609 and Aiven's issue 596: uploads did not resume, and disks filled.
    // Fails if: a failed upload is not repeated
    @ParameterizedTest
    @EnumSource(names = {"DOWN", "HUNG", "FULL", "DENIED"})
    void shouldKeepAllDuringAnOutageAndEvictAfterIt(SimStore.Outage outage) {
        TierRig rig = new TierRig();
        Runnable recover = rig.fail(outage);
        rig.write(40);
        rig.cluster.run(WHILE);
        assertThat(rig.leader().log().startOffset()).isZero();

        recover.run();
        rig.awaitTiered(40);
        rig.awaitEvicted(26);

        assertThat(rig.readAll()).isEqualTo(TierRig.values(0, 40));
    }

    // R8. Fails if: a leader keeps sending a follower to a tier that it cannot read
    @Test
    void shouldReplicateToABrokerThatAloneLacksTheStore() {
        TierRig rig = new TierRig();

        new WithoutStore(rig.cluster, rig.store, rig.probe).replicate(PARTITION, rig.operator);

        Partition wiped = rig.cluster.partitionOf(2).orElseThrow();
        assertThat(wiped.log().startOffset()).isEqualTo(1);
        assertThat(wiped.log().end().offset()).isEqualTo(2);
    }

    /** From offset 0 at broker 1, without a timeout of the client. */
    private static void fetch(
            TierRig rig,
            int maxWaitMs,
            int minBytes,
            List<TopicPartition> partitions,
            Consumer<List<ConsumerFetch.Result>> callback) {
        List<ConsumerFetch.Entry> entries = partitions.stream()
                .map(partition -> new ConsumerFetch.Entry(partition, -1, 0, -1, 4_096))
                .toList();
        SimHost host = rig.cluster.machine(1);
        Objects.requireNonNull(host.threads()).enter(() -> {
            var unused = host.running()
                    .api()
                    .fetch()
                    .fetch(
                            Caller.ANONYMOUS,
                            new ConsumerFetch.Request(maxWaitMs, minBytes, 8_192, entries),
                            callback::accept);
        });
    }
}
