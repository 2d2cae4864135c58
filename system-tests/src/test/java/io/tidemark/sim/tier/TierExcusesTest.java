package io.tidemark.sim.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimZooKeeperBackups;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.excuse.Excuse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each run has the cause of an excuse first. It is clean with all rules, and a planted fault is still found afterwards. */
final class TierExcusesTest {
    private static final TopicPartition PARTITION = TierRig.PARTITION;
    private static final long PRODUCER = 7;
    private static final int MOST_FILE_CALLS = 100;
    private static final Duration WHILE = Duration.ofMillis(500);

    @Test
    void shouldCheckTheProducersAboveATrim() {
        assertFinds(SafetyRule.RESTART_KEEPS_PRODUCERS, "R7", rig -> {
            rig.write(4);
            rig.operator.trimTo(3);
            rig.await("the trim is done", rig.operator::isIdle);
            restartBehindAProducer(rig);
        });
    }

    @Test
    void shouldCheckTheProducersAfterALoss() {
        assertFinds(SafetyRule.RESTART_KEEPS_PRODUCERS, "R7", rig -> {
            loseRecords(rig);
            restartBehindAProducer(rig);
        });
    }

    @Test
    void shouldCheckTheReadsAfterALoss() {
        assertFinds(SafetyRule.PART_LISTS_LATER_ABORTS, "R6", rig -> {
            loseRecords(rig);
            long offset = openTransaction(rig);
            rig.write(5);
            abort(rig);
            rig.write(20);
            rig.awaitEvicted(offset + 1);

            Probe.Fetched fetched = rig.fetch(PARTITION, offset, Isolation.READ_COMMITTED);
            new ReadChecks(rig.tiers.checks().log(PARTITION).orElseThrow())
                    .checkFetch(new Probe.Fetch(PARTITION, offset, 1, Isolation.READ_COMMITTED, ""), fetched);
        });
    }

    @Test
    void shouldCheckASearchAfterALoss() {
        TierRig rig = new TierRig();
        loseRecords(rig);
        ReadChecks checks = new ReadChecks(rig.tiers.checks().log(PARTITION).orElseThrow());

        assertThatThrownBy(() -> checks.checkSearch(0, new OffsetLookup.Found(2, 0)))
                .hasMessageContainingAll("R6", "misses the record at 0");
    }

    @Test
    void shouldFollowTheRunbookForADivergedTierAndCheckWhatIsAcknowledgedAfterwards() {
        assertFinds(SafetyRule.ACK_WHEN_COMMITTED, "I13", rig -> {
            diverge(rig);
            assertThat(rig.cluster.checks().excuses().used()).contains(Excuse.DIVERGED_TIER);

            rig.tiers.reattach(() -> false);
            rig.await("all are in sync", rig.cluster.checks()::isAtRest);
            assertThat(rig.readAll()).containsExactly("tiered 0", "tiered 1", "tiered 2");

            rig.write(1);
            rig.awaitTiered(4);
        });
    }

    // Fails if: INTERRUPTED_RESTART also lets the replica lead
    @Test
    void shouldRequireThatAnInterruptedRestartIsRepeated() {
        int call = IntStream.rangeClosed(1, MOST_FILE_CALLS)
                .dropWhile(nth -> !interruptsRestart(new TierRig(), nth))
                .takeWhile(nth -> interruptsRestart(new TierRig(), nth))
                .max()
                .orElseThrow();
        System.out.println("the log is empty if the broker dies in file call " + call);
        TierRig rig = new TierRig(SafetyRules.without(SafetyRule.EMPTY_LOG_WAITS_FOR_TIER));

        assertThatThrownBy(() -> interruptsRestart(rig, call))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("broker 3 leads");
        assertThat(rig.cluster.checks().excuses().used()).contains(Excuse.INTERRUPTED_RESTART);
    }

    /** Broker 3 has the last copy, loses its last tiered records, and dies in that file call after it has been elected again. */
    private static boolean interruptsRestart(TierRig rig, int call) {
        rig.cluster.transferLeader(3);
        rig.awaitLeader(3);
        List.of(1, 2).forEach(rig.cluster::wipe);
        rig.write(2);
        rig.leader().log().force();
        rig.write(3);
        rig.awaitTiered(5);
        Runnable end = rig.fail(SimStore.Outage.DOWN);
        rig.cluster.powerLoss(3);
        rig.cluster.start(3);
        rig.await(
                "it is elected",
                () -> rig.cluster.checks().recorded(PARTITION).tier().lossEpoch() >= 0);
        rig.cluster.run(WHILE);
        rig.cluster.machine(3).crashInFileCall(call);
        end.run();
        rig.await("it dies", () -> !rig.cluster.isRunning(3));
        rig.cluster.start(3);
        rig.awaitLeader(3);
        append(rig, "next", 1);
        rig.awaitTiered(6);
        return rig.cluster.checks().excuses().used().contains(Excuse.INTERRUPTED_RESTART);
    }

    private static void assertFinds(SafetyRule waived, String rule, Consumer<TierRig> run) {
        run.accept(new TierRig());
        assertThatThrownBy(() -> run.accept(new TierRig(SafetyRules.without(waived))))
                .hasMessageStartingWith(rule + ":");
    }

    /** Two records go with all disks, and others take their offsets. */
    private static void loseRecords(TierRig rig) {
        rig.write(3);
        rig.awaitTiered(3);
        Runnable end = rig.fail(SimStore.Outage.DOWN);
        rig.write(2);
        rig.cluster.brokerIds().forEach(rig.cluster::wipe);
        rig.cluster.brokerIds().forEach(rig.cluster::start);
        end.run();
        rig.write(3);
        assertThat(rig.cluster.checks().durability().isIntact(PARTITION)).isFalse();
    }

    /** No disk is left that shows the restore, so no broker announces it. Nothing is acknowledged. */
    private static void diverge(TierRig rig) {
        SimZooKeeperBackups backups = new SimZooKeeperBackups(rig.cluster);
        rig.cluster.run(WHILE);
        rig.cluster.crash(3);
        backups.backup();
        append(rig, "tiered", 3);
        rig.awaitTiered(3);
        List.of(1, 2).forEach(rig.cluster::wipe);
        backups.restore();
        rig.cluster.start(3);
        rig.awaitLeader(3);
        append(rig, "dropped", 5);
        List.of(1, 2).forEach(rig.cluster::start);
        rig.await("all have the other records", rig.cluster.checks()::isAtRest);
    }

    private static void restartBehindAProducer(TierRig rig) {
        long offset = openTransaction(rig);
        abort(rig);
        rig.write(1);
        rig.awaitTiered(offset + 3);
        int follower = rig.cluster.leader().orElseThrow() % 3 + 1;
        rig.cluster.wipe(follower);
        rig.cluster.start(follower);
        rig.await("it has restarted", rig.cluster.checks()::isAtRest);
        rig.write(1);
    }

    private static void append(TierRig rig, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(rig.leader().appendAsLeader(batch(rig, prefix + " " + i, ProducerStamp.NONE), -1, Acks.ALL))
                    .isInstanceOf(LeaderAppend.Appended.class);
        }
    }

    /** Returns its first offset. */
    private static long openTransaction(TierRig rig) {
        long offset = rig.leader().log().end().offset();
        ProducerStamp stamp = new ProducerStamp(PRODUCER, (short) 0, 0);
        ByteBuffer batch = batch(rig, "aborted", stamp);
        RecordBatch.at(batch, 0).stampTransactional(stamp);
        assertThat(rig.leader().appendTransactional(batch, -1, TxnProtocol.V1, 1, 0))
                .isInstanceOf(LeaderAppend.Appended.class);
        return offset;
    }

    private static void abort(TierRig rig) {
        TxnMarker marker = new TxnMarker(new ProducerIdAndEpoch(PRODUCER, (short) 0), false, 0, 1);
        assertThat(rig.leader().appendMarker(marker, rig.cluster.world().clock().wallMs()))
                .isInstanceOf(LeaderAppend.Appended.class);
    }

    private static ByteBuffer batch(TierRig rig, String value, ProducerStamp stamp) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 10);
        builder.tryAppend(rig.cluster.world().clock().wallMs(), null, StandardCharsets.UTF_8.encode(value), List.of());
        return builder.build(stamp);
    }
}
