package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.RecordDeletion;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How the replicas of a mirror differ from others. */
final class MirrorRolesTest {
    private final CopyRig rig = new CopyRig();
    private final Partition leader = rig.leader;

    @Test
    void shouldTakeNoWriteButTheSources() {
        rig.source.add(Batches.inTransaction(0, 0, 9));
        rig.copy();

        for (Acks acks : Acks.values()) {
            assertThat(leader.appendAsLeader(Batches.batch(0, 1, -1), -1, acks))
                    .isInstanceOfSatisfying(LeaderAppend.Refused.class, refused -> {
                        assertThat(refused.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
                        assertThat(refused.message()).contains("is a mirror");
                    });
        }
        assertThat(leader.abortOpenAt(0, 0)).isInstanceOf(LeaderAppend.Refused.class);
        assertThat(((RecordDeletion.Refused) leader.deleteRecords(1)).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(rig.batches()).containsExactly("0..0@0");
    }

    @Test
    void shouldGiveItsEndWithTheEpochOfItsLastBatch() {
        rig.source.elect(3);
        rig.source.append(2, 1);
        rig.copy();

        assertThat(leader.consumerReads().lookup(OffsetLookup.Which.LATEST, -1))
                .isEqualTo(new OffsetLookup.Found(2, rig.epoch, -1, 3));
    }

    @Test
    void shouldGiveAStableOffsetBelowTheSwitchWithItsCopiedEpoch() {
        rig.source.append(1, 1);
        rig.source.add(Batches.inTransaction(1, 0, 8));
        rig.copy();
        // The follower does not fetch, so the marker that aborts the transaction is not committed.
        rig.lead(rig.mirror(Mode.FAILED_OVER, 0, -1), 2);

        assertThat(leader.consumerReads().lookup(OffsetLookup.Which.LAST_STABLE, -1))
                .isEqualTo(new OffsetLookup.Found(1, rig.epoch, -1, 0));
    }

    @Test
    void shouldGiveTheEndWithTheLeadersEpochAfterItsFirstCommit() {
        rig.source.append(2, 1);
        rig.copy();
        rig.lead(rig.mirror(Mode.FAILED_OVER, 0, -1), 1);

        assertThat(leader.consumerReads().lookup(OffsetLookup.Which.LATEST, -1))
                .isEqualTo(new OffsetLookup.Found(2, rig.epoch, -1, 0));

        leader.appendAsLeader(Batches.batch(0, 1, -1), -1, Acks.LEADER);

        assertThat(leader.consumerReads().lookup(OffsetLookup.Which.LATEST, -1))
                .isEqualTo(new OffsetLookup.Found(3, rig.epoch, -1, rig.epoch));
    }

    @Test
    void shouldTruncateAFollowerThatIsAheadOfAnEmptyLeader() {
        rig.source.isDown = true;
        Partition follower = followerWithFiveBatches(rig.lead(rig.mirror(Mode.COPYING, 0, -1), 2));

        follower.truncateAsFollower(rig.epoch, ((FollowerCount.Diverging) rig.count(follower)).end());

        assertThat(follower.log().end().offset()).isZero();
        assertThat(rig.count(follower)).isInstanceOf(FollowerCount.Counted.class);
    }

    @Test
    void shouldReportAResetOnlyWhenEveryReplicaHasTruncated() {
        rig.source.append(5, 1);
        Partition follower = followerWithFiveBatches(rig.lead(rig.mirror(Mode.COPYING, 0, -1), 2));

        PartitionState resetting = rig.lead(rig.mirror(Mode.RESETTING, 0, 2), 2);
        assertThat(rig.batches()).containsExactly("0..0@0", "1..1@0");
        assertThat(rig.reports).isEmpty();
        assertThat(rig.status().reason()).contains("brokers [2]");

        follower.become(resetting, 0);
        assertThat(follower.log().forcedEnd().offset()).isEqualTo(2);
        rig.count(follower);
        rig.settle();
        assertThat(rig.reports).containsExactly(new MirrorReport.ResetDone(resetting.partitionEpoch()));
    }

    @Test
    void shouldAbortCopiedTransactionsAtTheSwitchAndNoneOfItsOwnLater() {
        rig.source.add(Batches.inTransaction(0, 0, 8));
        rig.source.add(Batches.inTransaction(1, 0, 9));
        rig.source.add(Batches.marker(2, 0, 9));
        rig.copy();
        MirrorState failedOver = rig.mirror(Mode.FAILED_OVER, 0, -1);
        rig.source.append(1, 1);

        rig.lead(failedOver, 1);
        assertThat(leader.log().transactions().aborted(0, 4)).containsExactly(new AbortedTxn(8, 0, 3));
        assertThat(leader.view().lastStableOffset()).isEqualTo(4);

        leader.appendTransactional(Batches.inTransaction(0, -1, 10), -1, TxnProtocol.V1, 1, 0);
        rig.lead(failedOver, 1);
        assertThat(rig.batches()).containsExactly("0..0@0", "1..1@0", "2..2@0", "3..3@102", "4..4@102");
        assertThat(leader.view().lastStableOffset()).isEqualTo(4);
    }

    // M3. Fails if: LogAppender.fromProducer does not look at read.only, or refuses a retry
    @Test
    void shouldAddNoRecordAsAReadOnlySourceButKnowARetryAndEndATransaction() {
        rig.lead(MirrorState.NONE, 1);
        leader.appendTransactional(Batches.inTransaction(0, -1, 8), -1, TxnProtocol.V1, 1, 0);

        leader.log().reconfigure(StoredSettings.log(LogConfig.DEFAULTS, List.of(Map.of("read.only", "true"))));
        rig.lead(MirrorState.NONE, 1);

        assertThat(List.of(
                        leader.appendAsLeader(Batches.batch(0, 1, -1), -1, Acks.ALL),
                        leader.appendTransactional(Batches.inTransaction(0, -1, 9), -1, TxnProtocol.V1, 1, 0)))
                .extracting(outcome -> ((LeaderAppend.Refused) outcome).error())
                .containsOnly(ErrorCode.POLICY_VIOLATION);
        assertThat(leader.appendTransactional(Batches.inTransaction(0, -1, 8), -1, TxnProtocol.V1, 1, 0))
                .isInstanceOf(LeaderAppend.Appended.class);
        assertThat(leader.log().end().offset()).isOne();
        assertThat(leader.abortOpenAt(0, 0)).isInstanceOf(LeaderAppend.Appended.class);
    }

    private Partition followerWithFiveBatches(PartitionState state) {
        Partition follower = rig.replica(2);
        follower.become(state, 0);
        for (int offset = 0; offset < 5; offset++) {
            follower.log().appendAsFollower(Batches.batch(offset, 1, 0), state.leaderEpoch());
        }
        return follower;
    }
}
