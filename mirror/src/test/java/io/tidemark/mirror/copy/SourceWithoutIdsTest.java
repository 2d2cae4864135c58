package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.partition.Partition;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Such a source may create its topic anew with the same epochs, so no replica may keep an earlier leader's uncommitted batches (I2). */
final class SourceWithoutIdsTest {
    private final CopyRig rig = new CopyRig();

    @Test
    void shouldCopyOnlyOnceTheInSyncFollowersHaveFetched() {
        rig.source.topicId = new UUID(0, 0);
        rig.source.append(2, 1);
        Partition follower = rig.replica(2);
        follower.become(rig.lead(rig.mirror(Mode.COPYING, 0, -1), 2), 0);
        assertThat(rig.leader.log().end().offset()).isZero();

        rig.count(follower);
        rig.settle();

        assertThat(rig.leader.log().end().offset()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "0, COPYING, false, 1",
        "0, FAILED_OVER, false, 1",
        "0, COPYING, true, 3",
        "7, COPYING, false, 3",
    })
    void shouldDropUncommittedBatchesOfAReplicaThatMayHaveMissedATerm(int id, Mode mode, boolean isInSync, long end) {
        rig.source.topicId = new UUID(id, id);
        Partition follower = rig.replica(2);
        follower.become(rig.lead(rig.mirror(Mode.COPYING, 0, -1), 2), 0);
        follower.appendAsFollower(
                rig.epoch, new ReplicaFetch.Result(CopyRig.NAME, ErrorCode.NONE, 1, 0, Batches.batch(0, 1, 0), null));
        follower.log().appendAsFollower(Batches.batch(1, 2, 0), rig.epoch);
        PartitionState next = rig.lead(rig.mirror(mode, 0, -1), 2);

        follower.become(
                isInSync
                        ? next
                        : next.toBuilder().isr(List.of(new Member(1, 1))).build(),
                0);

        assertThat(follower.log().end().offset()).isEqualTo(end);
    }
}
