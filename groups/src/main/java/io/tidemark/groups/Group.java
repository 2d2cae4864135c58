package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Timers.Timer;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A group under one of the two consumer protocols, or a queue. */
abstract sealed class Group permits ClassicGroup, ConsumerGroup, ShareGroup {
    static final String CONSUMER_PROTOCOL_TYPE = "consumer";

    final StoredGroup stored;
    final ShardContext shard;

    Group(StoredGroup stored, ShardContext shard) {
        this.stored = stored;
        this.shard = shard;
    }

    /** The group of the type that is stored. */
    static Group of(StoredGroup stored, ShardContext shard) {
        if (stored.isQueue()) {
            return new ShareGroup(stored, shard);
        }
        return stored.head() instanceof GroupRecord.ConsumerHead
                ? new ConsumerGroup(stored, shard)
                : new ClassicGroup(stored, shard);
    }

    /** Gives every stored member a full session after a load. */
    abstract void resume();

    /** Releases the state that is not stored, when an empty group is deleted or changes its protocol. */
    void discard() {}

    abstract GroupState state();

    abstract int memberCount();

    abstract String protocolType();

    abstract Response describe();

    /** The topics whose offsets the members may need; null if that is unknown. */
    abstract @Nullable SortedSet<String> subscribedTopics();

    /** Those of all members, stored or not. */
    abstract Stream<SortedSet<String>> topicSets();

    /** Refuses a commit from a sender that may not make it. */
    abstract void admitCommit(CommitOffsets request);

    void admitCommitInTransaction(CommitOffsets request) {
        admitCommit(request);
    }

    /**
     * Whether a commit was probably meant for a deleted topic that had the name of {@code current}'s. Its topic id does not prove otherwise:
     * Java's consumer takes that from its latest metadata, not from its assignment.
     */
    boolean isForDeletedTopic(CommitOffsets request, PartitionId current) {
        return false;
    }

    abstract void onTimer(Timer timer);

    GroupType type() {
        return this instanceof ClassicGroup ? GroupType.CLASSIC : GroupType.CONSUMER;
    }

    final boolean isEmpty() {
        return state() == GroupState.EMPTY;
    }

    final void reply(long token, Response response) {
        shard.reply(new Reply(token, response, List.of(stored.id), false));
    }

    final void schedule(Timers.Kind kind, String memberId, long delayMs) {
        shard.timers.set(new Timer(stored.id, kind, memberId), shard.now.monotonicMs() + delayMs);
    }

    final void cancel(Timers.Kind kind, String memberId) {
        shard.timers.cancel(new Timer(stored.id, kind, memberId));
    }

    final GroupRecord headRecord(@Nullable Head head) {
        return new GroupRecord(RecordKey.head(stored.id), head);
    }

    final GroupRecord memberRecord(String memberId, @Nullable Value member) {
        return new GroupRecord(RecordKey.member(stored.id, memberId), member);
    }

    /** Deletes as many lists of topics that no member refers to as the batch has room for. The retention check finds the others. */
    final void deleteUnusedLists() {
        if (stored.topicLists().isEmpty()) {
            return;
        }
        Set<Integer> unused = new TreeSet<>(stored.topicLists().keySet());
        topicSets().map(SharedTopics::numberOf).forEach(unused::remove);
        for (int number : unused) {
            GroupRecord tombstone = new GroupRecord(RecordKey.topicList(stored.id, number), null);
            if (shard.fits(List.of(tombstone))) {
                shard.write(stored, tombstone);
            }
        }
    }

    final void checkRoom(int memberCount, int maxMembers) {
        if (memberCount >= maxMembers) {
            throw new Refusal(
                    GroupError.GROUP_MAX_SIZE_REACHED, "the group has reached the limit of " + maxMembers + " members");
        }
        shard.memory.checkAddition(stored);
    }

    final void checkMemberSize(long bytes) {
        if (bytes > shard.settings.maxMemberBytes()) {
            throw new Refusal(
                    GroupError.INVALID_REQUEST,
                    "the member's metadata has " + bytes + " bytes; the limit is " + shard.settings.maxMemberBytes());
        }
    }

    static void checkId(String what, @Nullable String id) {
        if (id != null && id.length() > GroupSettings.MAX_ID_LENGTH) {
            throw new Refusal(
                    GroupError.INVALID_REQUEST,
                    "the " + what + " is longer than " + GroupSettings.MAX_ID_LENGTH + " characters");
        }
    }
}
