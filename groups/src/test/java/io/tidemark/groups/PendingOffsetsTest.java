package io.tidemark.groups;

import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.RETENTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.EndTransaction;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PendingOffsetsTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    private final TestShard shard = new TestShard();

    private GroupError add(long producerId, long number, long offset) {
        return add(GROUP, Identity.NONE, -1, producerId, number, new Commit(offset, 0, "", null));
    }

    private GroupError add(String group, Identity member, int epoch, long producerId, long number, Commit commit) {
        return TestShard.error(shard.send(t -> new CommitInTransaction(
                new CommitOffsets(t, group, member, epoch, new TreeMap<>(Map.of(ORDERS_0, commit))),
                producerId,
                number)));
    }

    private GroupError end(long producerId, long number, boolean commit) {
        TxnMarker marker = new TxnMarker(new ProducerIdAndEpoch(producerId, (short) 0), commit, 0, number);
        return TestShard.error(shard.send(t -> new EndTransaction(t, marker)));
    }

    private Fetched stable() {
        return (Fetched) shard.send(t -> new FetchOffsets(t, GROUP, Identity.NONE, -1, null, true));
    }

    @Test
    void shouldApplyAnOffsetWithItsCommitAlsoAfterAFailover() {
        shard.commit(GROUP, Identity.NONE, -1, 0, 5);
        add(1, 1, 9);
        shard.failOver();

        assertThat(shard.offsets(GROUP)).containsExactly(5L);
        assertThat(stable().offsets()).isEmpty();
        assertThat(stable().unstable()).containsExactly(ORDERS_0);

        assertThat(end(1, 1, true)).isEqualTo(GroupError.NONE);
        assertThat(shard.last.replies().get(0).awaitsAllGroups()).isTrue();
        assertThat(stable().offsets().get(ORDERS_0).offset()).isEqualTo(9);
    }

    @Test
    void shouldLeaveNothingOfAnAbortedTransactionAfterAnHour() {
        add(1, 1, 9);
        end(1, 1, false);
        assertThat(shard.offsets(GROUP)).isEmpty();

        shard.failOver();
        shard.advance(PendingOffsets.ENDED_RETENTION_MS);

        assertThat(shard.log).isEmpty();
        assertThat(shard.shard.heapBytes()).isZero();
    }

    @Test
    void shouldLetTheLaterRecordWin() {
        add(2, 1, 10);
        add(1, 1, 20);
        end(1, 1, true);
        end(2, 1, true);
        assertThat(shard.offsets(GROUP)).containsExactly(20L);

        add(1, 2, 30);
        add(2, 2, 40);
        end(1, 2, true);
        assertThat(shard.offsets(GROUP)).containsExactly(30L);
        assertThat(stable().unstable()).containsExactly(ORDERS_0);

        shard.commit(GROUP, Identity.NONE, -1, 0, 35);
        end(2, 2, true);
        assertThat(shard.offsets(GROUP)).containsExactly(35L);
    }

    @Test
    void shouldKeepLateRequestsOutOfTheNextTransaction() {
        end(1, 1, true);
        shard.failOver();
        assertThat(add(1, 1, 7)).isEqualTo(GroupError.INVALID_TXN_STATE);

        add(1, 2, 9);
        assertThat(end(1, 1, true)).isEqualTo(GroupError.NONE);

        assertThat(shard.offsets(GROUP)).isEmpty();
        assertThat(stable().unstable()).containsExactly(ORDERS_0);
    }

    @Test
    void shouldNotExpireAnOffsetWhileAnotherIsPending() {
        shard.commit(GROUP, Identity.NONE, -1, 0, 5);
        add(1, 1, 9);

        shard.advance(2L * RETENTION);
        end(1, 1, false);

        assertThat(shard.offsets(GROUP)).containsExactly(5L);
    }

    @Test
    void shouldCheckTheMemberOnlyIfTheProducerNamesOne() {
        Identity member = TestShard.id("m");
        int epoch = ((Assigned) shard.send(t -> TestShard.heartbeatRequest(t, GROUP, member, 0, TestShard.orders())))
                .epoch();
        Commit commit = new Commit(9, 0, "", null);

        assertThat(add(GROUP, TestShard.id("gone"), epoch, 1, 1, commit)).isEqualTo(GroupError.UNKNOWN_MEMBER_ID);
        assertThat(add(GROUP, member, epoch + 1, 1, 1, commit)).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        assertThat(add(GROUP, member, epoch, 1, 1, commit)).isEqualTo(GroupError.NONE);
        assertThat(add(1, 1, 9)).isEqualTo(GroupError.NONE);
    }

    @Test
    void shouldBoundTheProducersOfAPartition() {
        for (int producer = 0; producer < PendingOffsets.MAX_PRODUCERS; producer++) {
            assertThat(add(producer, 1, 9)).isEqualTo(GroupError.NONE);
        }

        assertThat(add(99, 1, 9)).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(add(0, 1, 10)).isEqualTo(GroupError.NONE);

        end(0, 1, false);
        assertThat(add(99, 1, 11)).isEqualTo(GroupError.NONE);
        end(99, 1, true);
        assertThat(shard.offsets(GROUP)).containsExactly(11L);
    }

    @Test
    void shouldFinishAMarkerThatExceedsABatchWhenItIsRepeated() {
        int groups = GroupSettings.MIN_BATCH_BYTES / 4096 + 1;
        for (int group = 0; group < groups; group++) {
            add("g" + group, Identity.NONE, -1, 1, 1, new Commit(9, 0, "x".repeat(4096), null));
        }

        assertThat(end(1, 1, true)).isEqualTo(GroupError.COORDINATOR_NOT_AVAILABLE);
        assertThat(end(1, 1, true)).isEqualTo(GroupError.NONE);

        for (int group = 0; group < groups; group++) {
            assertThat(shard.offsets("g" + group)).containsExactly(9L);
        }
    }

    @Test
    void shouldShowTheOldestPendingOffsetUntilAnOperatorOverwritesIt() {
        add(2, 1, 10);
        shard.advance(1000);
        add(1, 1, 20);
        add(3, 1, 30);
        shard.failOver();

        assertThat(shard.shard.summaries().get(GROUP).pending().get(ORDERS_0).offset())
                .isEqualTo(10);

        shard.commit(GROUP, Identity.NONE, -1, 0, 5);
        assertThat(shard.shard.summaries().get(GROUP).pending()).isEmpty();
        assertThat(stable().offsets().get(ORDERS_0).offset()).isEqualTo(5);
    }

    @Test
    void shouldReadItsRecordsBack() {
        end(1, 1, true);
        add(1, 2, 9);

        assertThat(shard.log)
                .hasSize(2)
                .allSatisfy((key, value) -> assertThat(
                                RecordCodec.decode(RecordCodec.encode(key), RecordCodec.encode(value)))
                        .isEqualTo(new GroupRecord(key, value)));
    }
}
