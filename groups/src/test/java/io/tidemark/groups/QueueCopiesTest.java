package io.tidemark.groups;

import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.ORDERS;
import static io.tidemark.groups.TestShard.error;
import static io.tidemark.groups.share.ShareState.LOG_START;
import static io.tidemark.model.internal.GroupCopy.UNKNOWN_START;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.ShareResponse.Claimed;
import io.tidemark.groups.ShareResponse.Fenced;
import io.tidemark.groups.Topics.Mirror;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.internal.GroupCopy.Intent;
import io.tidemark.model.internal.GroupCopy.Position;
import io.tidemark.model.internal.GroupCopy.Stored;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueCopiesTest {
    private static final String LINK = "old";
    private static final Mirror COPYING = new Mirror(LINK, false, new TreeMap<>());
    private static final Stored STORED = new Stored(0, 0);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final long ABSENT = Long.MIN_VALUE;

    private final TestShard shard = new TestShard();
    private int partitions = 4;
    private int format = StorageFormat.QUEUES;
    private long version;

    @BeforeEach
    void createLink() {
        change(COPYING);
    }

    private void change(Mirror orders) {
        shard.changeTopics(new Topics(
                new TreeMap<>(Map.of(
                        "orders",
                        new Topics.Topic(ORDERS, partitions, orders),
                        "other",
                        new Topics.Topic(new TopicId(2, 2), 1, COPYING))),
                id -> true,
                new Links(new TreeMap<>(Map.of(LINK, new Links.Scope(group -> true, topic -> true))), ++version),
                format));
        shard.advance(0);
    }

    private GroupCopy.Result copy(Intent intent, long... offsets) {
        return copyAs(true, intent, offsets);
    }

    private GroupCopy.Result copyAs(boolean isQueue, Intent intent, long... offsets) {
        return ((Response.Copied) send(isQueue, intent, offsets)).result();
    }

    private Response send(boolean isQueue, Intent intent, long... offsets) {
        SortedMap<TopicPartition, Position> positions = new TreeMap<>();
        for (int i = 0; i < offsets.length; i++) {
            positions.put(new TopicPartition("orders", i), new Position(ORDERS, offsets[i], -1, ""));
        }
        positions.values().removeIf(position -> position.offset() == ABSENT);
        return shard.send(t ->
                new GroupEvent.CopyOffsets(t, new GroupCopy(LINK, GROUP, positions, new TreeSet<>(), intent, isQueue)));
    }

    private static SortedSet<String> names(String... names) {
        return new TreeSet<>(List.of(names));
    }

    private GroupError heartbeat(int epoch) {
        return error(shard.send(t ->
                new ShareRequest.ShareHeartbeat(t, GROUP, "m", epoch, TestShard.CLIENT, null, names("orders"), false)));
    }

    private GroupError seek(long offset) {
        return error(shard.send(t ->
                new ShareRequest.Seek(t, GROUP, new TreeMap<>(Map.of(new TopicPartition("orders", 0), offset)))));
    }

    private List<Long> starts() {
        var read = (ShareResponse.States) shard.send(t -> new ShareRequest.ReadStates(t, GROUP));
        return read.states().values().stream().map(ShareState::next).toList();
    }

    private Response claim() {
        return shard.send(t -> new ShareRequest.Claim(t, GROUP, FIRST, 1));
    }

    private Response save(Response claimed, long next, Run... runs) {
        ShareState state = new ShareState(next, List.of(runs), List.of(), 0);
        return shard.send(t -> new ShareRequest.Save(t, GROUP, FIRST, ((Claimed) claimed).claim(), t, state));
    }

    private static Run released(long first, long last) {
        return new Run(first, last, 2, ShareState.Status.AVAILABLE, 0, "", null);
    }

    private SortedSet<String> forget(String topic) {
        Response response = shard.send(t -> new GroupEvent.ForgetOffsets(t, LINK, names(topic)));
        return ((Response.Forgotten) response).reading();
    }

    @Test
    void shouldKeepCopiesAsAQueueThatDeliversNothingUntilItHasMoved() {
        assertThat(copy(Intent.FOLLOW, 5, 6)).isEqualTo(STORED);
        assertThat(shard.describe(GROUP)).isInstanceOf(ShareResponse.ShareDescription.class);
        copy(Intent.FOLLOW, 5, 6);
        assertThat(shard.last.records()).isEmpty();
        shard.failOver();
        shard.advance(2L * TestShard.RETENTION);

        assertThat(starts()).containsExactly(5L, 6L);
        assertThat(claim()).isEqualTo(new Fenced());
        assertThat(seek(9)).isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(heartbeat(0)).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(shard.shard.waiting()).containsExactly(new GroupCopy.Waiting(LINK, GROUP, true));

        assertThat(copy(Intent.MOVE, 7, 8)).isEqualTo(STORED);
        assertThat(shard.offsets(GROUP)).isEmpty();
        assertThat(heartbeat(0)).isEqualTo(GroupError.NONE);
        assertThat(((Claimed) claim()).state()).isEqualTo(ShareState.startingAt(7));
        assertThat(copy(Intent.FOLLOW, 9, 9)).isEqualTo(new GroupCopy.HasMoved());
    }

    @Test
    void shouldHoldANewQueueUntilTheSourceHasSaidThatItHasNone() {
        assertThat(heartbeat(0)).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(shard.log).isEmpty();
        copyAs(false, Intent.MOVE);
        assertThat(heartbeat(0)).isEqualTo(GroupError.NONE);
        assertThat(starts()).containsOnly(ShareState.UNSET);
    }

    @Test
    void shouldSkipNothingAfterAFailoverWhereAStartIsUnknownOrWasNeverCopied() {
        copy(Intent.FOLLOW, ABSENT, 6);
        copy(Intent.FOLLOW, ABSENT, UNKNOWN_START, UNKNOWN_START);
        change(null);

        assertThat(heartbeat(0)).isEqualTo(GroupError.NONE);
        assertThat(starts()).containsExactly(LOG_START, 6L, 0L, LOG_START);
    }

    @Test
    void shouldMoveAQueueThatTakesSeveralBatchesAlsoAcrossAFailover() {
        partitions = 500;
        change(COPYING);
        long[] offsets = LongStream.range(0, partitions).toArray();
        for (int writes = 1; copy(Intent.MOVE, offsets) instanceof GroupCopy.Failed; writes++) {
            assertThat(writes).isLessThan(10);
        }
        shard.failOver();
        assertThat(heartbeat(0)).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        shard.advance(0);

        assertThat(heartbeat(0)).isEqualTo(GroupError.NONE);
        assertThat(starts()).isEqualTo(LongStream.of(offsets).boxed().toList());
        long bytes = shard.shard.heapBytes();
        shard.failOver();
        assertThat(shard.shard.heapBytes()).isEqualTo(bytes);
    }

    @Test
    void shouldStoreNothingBelowTheFormatOfQueues() {
        format = StorageFormat.MIRRORS;
        change(COPYING);
        for (Intent intent : Intent.values()) {
            assertThat(((Response.Failed) send(true, intent, 5)).message()).contains("cluster upgrade-format");
        }
        assertThat(heartbeat(0)).isEqualTo(GroupError.UNSUPPORTED_VERSION);
        assertThat(shard.log).isEmpty();

        format = StorageFormat.QUEUES;
        change(COPYING);
        assertThat(copy(Intent.FOLLOW, 5)).isEqualTo(STORED);
    }

    @Test
    void shouldReplaceOnlyStatesThatHaveNotStartedHere() {
        seek(2);
        assertThat(copy(Intent.MOVE, 5, 6, 7, 8)).isEqualTo(new Stored(1, 0));
        assertThat(starts()).containsExactly(2L, 6L, 7L, 8L);
    }

    @Test
    void shouldFollowAChangeOfTypeAtTheSource() {
        copyAs(false, Intent.FOLLOW, 50, 50);
        assertThat(heartbeat(0)).isEqualTo(GroupError.GROUP_ID_NOT_FOUND);
        assertThat(copy(Intent.MOVE, 5)).isInstanceOf(GroupCopy.Failed.class);
        copy(Intent.FOLLOW, 5);
        assertThat(starts()).containsExactly(5L);

        assertThat(copyAs(false, Intent.MOVE, 3)).isInstanceOf(GroupCopy.Failed.class);
        copyAs(false, Intent.MOVE, 3);
        assertThat(shard.offsets(GROUP)).containsExactly(3L);
    }

    @Test
    void shouldLeaveAConsumerGroupOfTheSameNameItsOwnOffsets() {
        shard.commit(GROUP, Identity.NONE, -1, 3, 9);
        assertThat(copy(Intent.FOLLOW, 5, 6)).isEqualTo(new Stored(2, 0));
        assertThat(shard.offsets(GROUP)).containsExactly(9L);
    }

    @Test
    void shouldMoveAStateBackAndFenceItsLeaderWhenTheMirrorIsReset() {
        copy(Intent.MOVE, 5, 50);
        Response first = claim();
        save(first, 40, released(15, 25), released(30, 31));
        change(new Mirror(LINK, false, new TreeMap<>(Map.of(0, 20L))));

        assertThat(save(first, 20)).isEqualTo(new Fenced());
        Claimed second = (Claimed) claim();
        assertThat(second.state().runs()).containsExactly(released(15, 19));
        assertThat(save(second, 21)).isEqualTo(new Fenced());
        assertThat(starts()).containsExactly(20L, 50L);
    }

    @Test
    void shouldDeleteCopiesWithTheProgressInTheirTopic() {
        copy(Intent.FOLLOW, 5);
        assertThat(shard.send(t -> new ShareRequest.DeleteStates(t, GROUP, names("orders"))))
                .isEqualTo(new ShareResponse.TopicResults(new TreeMap<>(Map.of("orders", GroupError.NONE))));
        assertThat(starts()).isEmpty();
    }

    @Test
    void shouldCopyAgainOnceItsStatesInAReversedTopicAreForgotten() {
        copy(Intent.MOVE, 5);
        heartbeat(0);
        Response claimed = claim();
        assertThat(forget("orders")).containsExactly(GROUP);
        heartbeat(-1);
        assertThat(forget("other")).isEmpty();
        assertThat(copy(Intent.FOLLOW, 9)).isEqualTo(new GroupCopy.HasMoved());

        assertThat(forget("orders")).isEmpty();
        assertThat(save(claimed, 30)).isEqualTo(new Fenced());
        assertThat(heartbeat(0)).isEqualTo(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(copy(Intent.FOLLOW, 9)).isEqualTo(STORED);
        assertThat(starts()).containsExactly(9L);
    }
}
