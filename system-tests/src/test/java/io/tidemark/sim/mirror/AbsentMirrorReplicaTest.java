package io.tidemark.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.ProducerStamp;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.time.Duration;
import java.util.List;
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

    // I27. Fails if: RevivedKeys looks only at the leader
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
        int away = 1 + rig.cluster.leader().orElseThrow() % 3;
        deleteWhileAway(rig, away);
        rig.cluster.start(away);
        rig.settle();
        // It excuses the value, since its tombstone has expired.
        rig.cluster.checks().compareReplicas();
        RevivedKeys keys = new RevivedKeys(
                rig.log(), new MissingRecords(rig.log(), rig.history().endOffset(), false));

        assertThatThrownBy(keys::check).hasMessageContainingAll("broker " + away, "the tombstone at 3 deleted");
    }

    private static void deleteWhileAway(MirrorRig rig, int away) {
        rig.cluster.stopCleanly(away);
        rig.await("it has stopped", () -> !rig.cluster.isRunning(away));
        rig.write(rig.batch(ProducedBatch.Kind.PLAIN, ProducerStamp.NONE, KEY, null));
        for (int round = 0; round < 5; round++) {
            rig.write(15);
            rig.cluster.run(Duration.ofSeconds(1));
        }
    }

    private static List<RecordMark> recordsOfKey(SimCluster cluster, int broker) {
        return cluster.checks().reread(MirrorRig.PARTITION, broker).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(record -> KEY.equals(record.key()))
                .toList();
    }
}
