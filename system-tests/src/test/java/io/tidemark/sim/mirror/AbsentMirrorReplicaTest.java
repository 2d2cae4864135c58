package io.tidemark.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.MirrorState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.record.ProducerStamp;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica of a compacted mirror is away for longer than {@code delete.retention.ms}, while the source deletes a key. */
final class AbsentMirrorReplicaTest {
    private static final String KEY = "r0";

    // I27. Fails if: a mirror's leader holds no tombstone for its followers; MissedDeletions.screen() lets it append
    @ParameterizedTest
    @CsvSource({"600000, 0", "0, 1"})
    void shouldNotReviveTheKey(int waitMs, int recopies) {
        MirrorRig rig = new MirrorRig(
                Origin.KAFKA_4, 0, "cleanup.policy=compact", "delete.retention.ms=500", "min.cleanable.dirty.ratio=0");
        SimCluster cluster = rig.cluster;
        rig.link.expireTombstones();
        rig.createLink();
        for (int id : cluster.brokerIds()) {
            cluster.machine(id).configure("log.cleaner.replica.wait.max.ms", waitMs);
            cluster.crash(id);
            cluster.start(id);
        }
        rig.write(3);
        rig.settle();
        int leader = cluster.leader().orElseThrow();
        int away = 1 + leader % 3;
        assertThat(recordsOfKey(cluster, away)).hasSize(1);
        deleteWhileAway(rig, away);
        assertThat(recordsOfKey(cluster, leader)).as("tombstones").hasSize(1 - recopies);
        cluster.start(away);
        rig.await("it has caught up", cluster.checks()::isAtRest);

        assertThat(cluster.partitionOf(away).orElseThrow().compaction().restarts())
                .isEqualTo(recopies);
        rig.await("it has lost the key", () -> recordsOfKey(cluster, away).isEmpty());
        rig.moveLeader();
        assertThat(rig.readAll()).isEqualTo(MirrorRig.values(1, 78));
    }

    // I27. Fails if: RevivedKeys looks only at the leader; Link does not call it
    @Test
    void shouldFindAKeyThatAFollowerRevives() {
        MirrorRig rig = new MirrorRig(
                SafetyRules.without(SafetyRule.TOMBSTONE_OUTLIVES_ABSENT_REPLICA),
                Origin.KAFKA_4,
                0,
                "cleanup.policy=compact",
                "delete.retention.ms=500",
                "min.cleanable.dirty.ratio=0");
        rig.createLink();
        rig.write(3);
        rig.settle();
        int away = follower(rig);
        deleteWhileAway(rig, away);
        rig.cluster.start(away);
        rig.settle();
        // It excuses the value, since its tombstone has expired.
        rig.cluster.checks().compareReplicas();

        assertThatThrownBy(() -> rig.link.compare(false))
                .hasMessageContainingAll("broker " + away, "the tombstone at 3 deleted");
    }

    // I2. Fails if: RunChecks does not compare the replicas of a compacted partition that was reset
    @Test
    void shouldCompareTheKeysAfterAReset() {
        compareAfterReset(SafetyRules.ALL);

        assertThatThrownBy(() -> compareAfterReset(SafetyRules.without(SafetyRule.CLEANER_KEEPS_QUIET_KEYS)))
                .hasMessageContainingAll("I2", "latest of key");
    }

    private static void compareAfterReset(SafetyRules rules) {
        MirrorRig rig =
                new MirrorRig(rules, Origin.KAFKA_4, 0, "cleanup.policy=compact", "min.cleanable.dirty.ratio=0");
        rig.createLink();
        rig.write(5);
        rig.settle();
        rig.operator.ask(new MirrorChange.Truncate(
                LinkOperator.LINK,
                Source.TOPIC,
                new TreeMap<>(Collections.singletonMap(0, 4L)),
                Optional.empty(),
                new TreeMap<>(Collections.singletonMap(0, 5L))));
        rig.await("it is reset", () -> rig.log().state().mode() == MirrorState.Mode.RESETTING);
        rig.write(15);
        rig.settle();
        // The others make a second pass, which this one misses.
        int away = follower(rig);
        stop(rig, away);
        rig.write(15);
        rig.cluster.run(Duration.ofSeconds(1));
        rig.cluster.start(away);
        rig.await("it has caught up", rig.cluster.checks()::isAtRest);
        rig.cluster.checks().compareReplicas();
    }

    private static void deleteWhileAway(MirrorRig rig, int away) {
        stop(rig, away);
        rig.write(rig.batch(ProducedBatch.Kind.PLAIN, ProducerStamp.NONE, KEY, null));
        for (int round = 0; round < 5; round++) {
            rig.write(15);
            rig.cluster.run(Duration.ofSeconds(1));
        }
    }

    private static int follower(MirrorRig rig) {
        return 1 + rig.cluster.leader().orElseThrow() % 3;
    }

    private static void stop(MirrorRig rig, int away) {
        rig.cluster.stopCleanly(away);
        rig.await("it has stopped", () -> !rig.cluster.isRunning(away));
    }

    private static List<RecordMark> recordsOfKey(SimCluster cluster, int broker) {
        return cluster.checks().reread(MirrorRig.PARTITION, broker).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(record -> KEY.equals(record.key()))
                .toList();
    }
}
