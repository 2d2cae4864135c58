package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupRecord.ShareHead;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRecords.ShareMember;
import io.tidemark.groups.ShareRequest.Claim;
import io.tidemark.groups.ShareRequest.DeleteStates;
import io.tidemark.groups.ShareRequest.ReadStates;
import io.tidemark.groups.ShareRequest.Save;
import io.tidemark.groups.ShareRequest.Seek;
import io.tidemark.groups.ShareRequest.ShareHeartbeat;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.model.StorageFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The members and the policy of a queue (KIP-932). Members own no partitions, so a new assignment applies at once. */
final class ShareGroup extends Group {
    static final int JOIN = 0;
    private static final int LEAVE = -1;
    private static final String EARLIEST = "earliest";
    private static final String LATEST = "latest";

    final ShareStates states;

    /** The version of the topics for which the epoch is current, and each subscribed partition has a state. */
    private long checkedTopicsVersion = -1;

    ShareGroup(StoredGroup stored, ShardContext shard) {
        super(stored, shard);
        states = new ShareStates(stored, shard);
    }

    /** The queue that a join, a seek or a link makes of a group that does not exist. */
    static ShareGroup create(Group missing) {
        Refusal.unless(
                missing.shard.topics.format() >= StorageFormat.QUEUES,
                GroupError.UNSUPPORTED_VERSION,
                QueueSettings.NEEDS_FORMAT);
        missing.shard.memory.checkNewQueue();
        return new ShareGroup(missing.stored, missing.shard);
    }

    static boolean isCreatedBy(ShareRequest request) {
        return request instanceof Seek || (request instanceof ShareHeartbeat heartbeat && heartbeat.epoch() == JOIN);
    }

    /** Refuses a name that another type of group has, even an empty one, or one that a link has only copied. */
    static void checkUnused(StoredGroup group) {
        Refusal.unless(
                group.head() == null
                        && group.pending().isEmpty()
                        && group.offsets().isEmpty(),
                GroupError.GROUP_ID_NOT_FOUND,
                "the group is a consumer group, not a queue (a share group)");
    }

    /** The response where no queue has the name, to a request that creates none. */
    static Response respondWithout(StoredGroup group, ShareRequest request) {
        if (request instanceof Claim || request instanceof Save) {
            return new ShareResponse.Fenced();
        }
        checkUnused(group);
        if (request instanceof ReadStates) {
            return new ShareResponse.States(Collections.emptySortedMap());
        }
        // GROUP_ID_NOT_FOUND would end a consumer, which only has to join again.
        throw request instanceof ShareHeartbeat
                ? Refusal.unknownMember()
                : new Refusal(GroupError.GROUP_ID_NOT_FOUND, "the group does not exist");
    }

    /** Refuses the requests of the other protocols, with Kafka's codes. Their tools may still look at a queue, and delete it. */
    static void checkProtocol(GroupRequest sent) {
        GroupEvent request = sent instanceof GroupEvent.Validation validation ? validation.change() : sent;
        if (request instanceof GroupEvent.Join) {
            throw ofAnotherType(GroupError.INCONSISTENT_GROUP_PROTOCOL);
        } else if (request instanceof GroupEvent.Sync
                || request instanceof GroupEvent.Heartbeat
                || request instanceof GroupEvent.Leave) {
            throw ofAnotherType(GroupError.UNKNOWN_MEMBER_ID);
        } else if (!(request instanceof ShareRequest
                || request instanceof GroupEvent.Describe
                || request instanceof GroupEvent.FetchOffsets
                || request instanceof GroupEvent.DeleteGroups)) {
            throw ofAnotherType(GroupError.GROUP_ID_NOT_FOUND);
        }
    }

    private static Refusal ofAnotherType(GroupError error) {
        return new Refusal(error, "the group is a queue (a share group), not a consumer group");
    }

    Response respond(ShareRequest request) {
        if (request instanceof ShareHeartbeat heartbeat) {
            return heartbeat(heartbeat);
        } else if (request instanceof Claim claim) {
            return states.claim(claim, this::policy);
        } else if (request instanceof Save save) {
            return states.save(save, this::policy);
        } else if (request instanceof ReadStates) {
            return new ShareResponse.States(states.withCopies());
        }
        Refusal.unless(isEmpty(), GroupError.NON_EMPTY_GROUP, "the group has members");
        return request instanceof Seek seek
                ? states.seek(seek.offsets(), headRecord(head()))
                : states.delete(((DeleteStates) request).topics());
    }

    private Response heartbeat(ShareHeartbeat request) {
        checkId("member id", request.memberId());
        checkId("rack id", request.rackId());
        Refusal.unless(request.epoch() >= LEAVE, GroupError.INVALID_REQUEST, "the member epoch is below -1");
        if (request.epoch() == JOIN) {
            return join(request);
        }
        String id = request.memberId();
        ShareMember old = members().get(id);
        if (old == null) {
            throw Refusal.unknownMember();
        } else if (request.epoch() == LEAVE) {
            remove(id);
            return new Assigned(id, LEAVE, settings().timing().sessionTimeoutMs(), 0, null);
        }
        // An older epoch is harmless, and only shows that the member lacks its assignment.
        Refusal.unless(
                request.epoch() <= stored.epoch(),
                GroupError.FENCED_MEMBER_EPOCH,
                "the member epoch is above the group's; join again");
        // A member is alive even if it gets an error and must retry.
        renewSession(id);
        ShareMember member = new ShareMember(
                request.client(),
                request.rackId() == null ? old.rackId() : request.rackId(),
                Objects.requireNonNullElse(request.topics(), old.topics()),
                request.isNative());
        return advance(id, member, request);
    }

    private Response join(ShareHeartbeat request) {
        SortedSet<String> topics = Objects.requireNonNullElse(request.topics(), new TreeSet<>());
        Refusal.unless(!topics.isEmpty(), GroupError.INVALID_REQUEST, "a joining member must name its topics");
        String id = request.memberId().isEmpty() ? shard.now.memberIds().get() : request.memberId();
        if (!members().containsKey(id)) {
            checkRoom(members().size(), settings().maxMembers());
        }
        return advance(id, new ShareMember(request.client(), request.rackId(), topics, request.isNative()), request);
    }

    private Response advance(String id, ShareMember member, ShareHeartbeat request) {
        if (!member.equals(members().get(id)) || checkedTopicsVersion != shard.topicsVersion) {
            checkedTopicsVersion = store(id, member) ? shard.topicsVersion : -1;
        }
        storeChoices();
        ConsumerTiming timing = renewSession(id);
        if (checkedTopicsVersion != shard.topicsVersion) {
            return new Failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "the queue's partitions need another write");
        }
        boolean sendsAssignment = request.topics() != null || request.epoch() != stored.epoch();
        return new Assigned(
                id,
                stored.epoch(),
                timing.sessionTimeoutMs(),
                timing.heartbeatIntervalMs(),
                sendsAssignment ? new ShareAssignment(members(), shard.topics).of(id, member) : null);
    }

    /** Writes what has changed. Returns false if the batch filled up before each subscribed partition had a state. */
    private boolean store(String id, ShareMember member) {
        checkMemberSize(member.size());
        SortedMap<String, ShareMember> next = new TreeMap<>(members());
        ShareMember old = next.put(id, member);
        SortedSet<String> topics = TopicSharing.union(next.values().stream().map(ShareMember::topics));
        long hash = ConsumerGroup.hash(shard.topics.partitionCounts(topics));
        ShareHead head = head();
        boolean rebalances = old == null
                || !old.topics().equals(member.topics())
                || old.isNative() != member.isNative()
                || hash != head.topicsHash();
        List<GroupRecord> records = new ArrayList<>();
        if (rebalances) {
            boolean isNativeFirst = head.epoch() == 0 ? member.isNative() : head.isNativeFirst();
            records.add(headRecord(
                    new ShareHead(head.epoch() + 1, hash, head.chosen(), isNativeFirst, GroupRecord.NOT_EMPTY)));
        }
        if (!member.equals(old)) {
            records.add(memberRecord(id, member));
        }
        List<GroupRecord> starts = states.starts(topics, awaitedTopics(head));
        shard.writeOrRefuse(stored, records, GroupError.UNKNOWN_SERVER_ERROR);
        shard.rebalances += rebalances ? 1 : 0;
        return shard.writeWhatFits(stored, starts);
    }

    /**
     * If one of these has no state, it was created after a member had subscribed to it. {@code latest} would skip what was written before
     * the next heartbeat. While the topics are those of the head, a state is missing only because a batch filled up.
     */
    private Collection<String> awaitedTopics(ShareHead head) {
        SortedSet<String> topics = subscribedTopics();
        return ConsumerGroup.hash(shard.topics.partitionCounts(topics)) == head.topicsHash() ? List.of() : topics;
    }

    private void remove(String id) {
        ShareHead head = head();
        long emptySinceMs = members().size() == 1 ? shard.now.wallMs() : GroupRecord.NOT_EMPTY;
        shard.write(stored, memberRecord(id, null));
        shard.write(
                stored,
                headRecord(new ShareHead(
                        head.epoch() + 1, head.topicsHash(), head.chosen(), head.isNativeFirst(), emptySinceMs)));
        shard.rebalances += members().isEmpty() ? 0 : 1;
        checkedTopicsVersion = -1;
        cancel(Timers.Kind.SESSION, id);
    }

    /** The head, with what the group's settings choose now. */
    ShareHead head() {
        ShareHead head = stored.head() instanceof ShareHead known
                ? known
                : new ShareHead(0, 0, new SharePolicy("", null), false, shard.now.wallMs());
        SharePolicy chosen = settings().choices().appliedTo(head.chosen());
        return new ShareHead(head.epoch(), head.topicsHash(), chosen, head.isNativeFirst(), head.emptySinceMs());
    }

    /** If the batch is full, the next request stores them. */
    private void storeChoices() {
        ShareHead head = head();
        if (!head.equals(stored.head())) {
            shard.writeWhatFits(stored, List.of(headRecord(head)));
        }
    }

    private SharePolicy policy() {
        storeChoices();
        ShareHead head = head();
        SharePolicy chosen = head.chosen();
        return chosen.start().isEmpty()
                ? new SharePolicy(
                        head.isNativeFirst() ? EARLIEST : LATEST,
                        chosen.deadLetters(),
                        chosen.readsCommitted(),
                        chosen.deliveryLimit())
                : chosen;
    }

    /** The retention check. Only the states of deleted topics expire. Returns false if the batch filled up first. */
    boolean expire() {
        // A head that is missing here may be one that cannot be decoded, which must stay.
        if (stored.head() != null) {
            storeChoices();
        }
        return states.deleteGone();
    }

    private QueueSettings settings() {
        return shard.settings.queues().apply(stored.id);
    }

    private SortedMap<String, ShareMember> members() {
        return stored.shares().members();
    }

    private ConsumerTiming renewSession(String id) {
        ConsumerTiming timing = settings().timing();
        schedule(Timers.Kind.SESSION, id, timing.sessionTimeoutMs());
        return timing;
    }

    @Override
    void resume() {
        members().keySet().forEach(this::renewSession);
    }

    @Override
    void onTimer(Timer timer) {
        if (timer.kind() == Timers.Kind.SESSION && members().containsKey(timer.memberId())) {
            remove(timer.memberId());
        }
    }

    @Override
    void admitCommit(CommitOffsets request) {
        throw ofAnotherType(GroupError.GROUP_ID_NOT_FOUND);
    }

    @Override
    GroupType type() {
        return GroupType.SHARE;
    }

    @Override
    GroupState state() {
        return members().isEmpty() ? GroupState.EMPTY : GroupState.STABLE;
    }

    @Override
    int memberCount() {
        return members().size();
    }

    @Override
    String protocolType() {
        return "share";
    }

    @Override
    SortedSet<String> subscribedTopics() {
        return TopicSharing.union(topicSets());
    }

    @Override
    Stream<SortedSet<String>> topicSets() {
        return members().values().stream().map(ShareMember::topics);
    }

    @Override
    Response describe() {
        ShareAssignment assignment = new ShareAssignment(members(), shard.topics);
        SortedMap<String, ShareResponse.Member> described = new TreeMap<>();
        members()
                .forEach((id, member) -> described.put(
                        id,
                        new ShareResponse.Member(
                                member.client(),
                                member.rackId(),
                                stored.epoch(),
                                member.topics(),
                                assignment.of(id, member))));
        return new ShareResponse.ShareDescription(state(), stored.epoch(), described);
    }
}
