package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.Abandoned;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.EndTransaction;
import io.tidemark.groups.GroupEvent.Evict;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.ListGroups;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response.Deleted;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.Response.Listing;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.internal.GroupCopy;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Decides for the groups of one partition of the offsets topic. Mutable, and confined to one thread. */
public final class GroupShard {
    private final ShardContext shard;
    private final Offsets offsets;
    private final PendingOffsets pendingOffsets;
    private final CopiedOffsets copies;
    private final HeldJoins heldJoins;
    private final GroupTable groups;
    private final GroupRouter router;

    private int orphans;

    /** An empty shard that knows no topics yet. The first assignor is the default. */
    public GroupShard(GroupSettings settings, List<Assignor> assignors) {
        if (assignors.isEmpty()) {
            throw new IllegalArgumentException("a shard needs at least one assignor");
        }
        shard = new ShardContext(settings, assignors);
        offsets = new Offsets(shard);
        pendingOffsets = new PendingOffsets(shard, offsets);
        copies = new CopiedOffsets(shard);
        heldJoins = new HeldJoins(shard, copies);
        groups = new GroupTable(shard);
        router = new GroupRouter(shard, groups, offsets, pendingOffsets, heldJoins);
    }

    /**
     * Builds a shard from the last value of each key of the whole log, without the keys whose last record is a tombstone. Every member gets
     * a full session. A {@link GroupEvent.Tick} gives the first deadline.
     *
     * <p>A member without a head of its protocol, or without its list of topics, was deleted: this replica has missed the tombstone. The
     * first decision deletes it again, for all replicas.
     */
    public static GroupShard load(
            GroupSettings settings,
            List<Assignor> assignors,
            SortedMap<RecordKey, Value> values,
            Topics topics,
            Now now) {
        return load(settings, assignors, values, topics, now, SafetyRules.ALL);
    }

    /** Loads a shard with the given safety rules. */
    public static GroupShard load(
            GroupSettings settings,
            List<Assignor> assignors,
            SortedMap<RecordKey, Value> values,
            Topics topics,
            Now now,
            SafetyRules rules) {
        GroupShard loaded = new GroupShard(settings, assignors);
        loaded.shard.rules = rules;
        loaded.shard.now = now;
        loaded.shard.topics = topics;
        SortedMap<String, StoredGroup> stored = new TreeMap<>();
        values.forEach((key, value) -> {
            GroupRecord record = new GroupRecord(key, value);
            if (key.kind() == RecordKey.Kind.ENDED_TRANSACTION) {
                loaded.pendingOffsets.scheduleExpiry(key.producerId());
                loaded.shard.memory.charge(Footprint.of(key, value));
            } else if (key.kind() == RecordKey.Kind.MOVED) {
                loaded.shard.memory.charge(loaded.shard.moves.apply(record));
            } else {
                loaded.restore(stored.computeIfAbsent(key.group(), StoredGroup::new), key, value);
            }
            loaded.shard.transactions.apply(record);
        });
        for (StoredGroup each : stored.values()) {
            Group group = Group.of(each, loaded.shard);
            group.resume();
            loaded.groups.register(group);
            loaded.shard.setIdle(each, "", each.isBare());
        }
        loaded.copies.checkAll(loaded.groups.all().values());
        return loaded;
    }

    /** Keys come in order, so a member follows its group's head and lists. */
    private void restore(StoredGroup group, RecordKey key, Value value) {
        if (group.hasHeadFor(value) && TopicSharing.hasListsOf(value, group)) {
            group.apply(new GroupRecord(key, TopicSharing.linked(value, group)));
            shard.memory.charge(group, Footprint.of(key, value));
        } else if (shard.rules.keeps(SafetyRule.LOAD_DELETES_ORPHANS)) {
            orphans++;
            shard.deleteUnloaded(key);
        } else {
            throw new IllegalArgumentException("a group has members but no head of their protocol");
        }
    }

    /** How many members the load has deleted. */
    public int orphans() {
        return orphans;
    }

    /**
     * Stops serving the groups of these keys, whose values cannot be decoded, until they are deleted. Served without such an offset, a
     * consumer would start again at either end of its partition.
     */
    public void refuse(SortedSet<RecordKey> keys) {
        keys.forEach(groups::refuse);
    }

    /** The groups that are {@linkplain #refuse refused}, as a view. */
    public Set<String> unreadable() {
        return groups.unreadable();
    }

    /** @param heapBytesElsewhere the {@link #heapBytes} of the broker's other shards, which share one limit */
    public Decision decide(GroupEvent event, Now now, long heapBytesElsewhere) {
        shard.now = now;
        shard.warnings.clear();
        shard.memory.bytesElsewhere = heapBytesElsewhere;
        switch (event) {
            case GroupRequest request -> {
                try {
                    router.handle(request);
                } catch (Refusal refusal) {
                    shard.reply(new Reply(request.token(), refusal.response(), List.of(request.group()), false));
                }
            }
            case ListGroups request -> {
                List<Listing> listings = groups.all().values().stream()
                        .map(g -> new Listing(g.stored.id, g.type(), g.protocolType(), g.state()))
                        .toList();
                shard.reply(new Reply(request.token(), new Listed(listings), List.of(), true));
            }
            case DeleteGroups request -> {
                SortedMap<String, Response> results = new TreeMap<>();
                request.groups().forEach(id -> results.put(id, groups.delete(id)));
                shard.reply(new Reply(request.token(), new Deleted(results), List.copyOf(request.groups()), false));
            }
            case EndTransaction request ->
                shard.reply(new Reply(request.token(), end(request.marker()), List.of(), true));
            case GroupEvent.CopyOffsets request -> {
                GroupCopy copy = request.copy();
                shard.reply(new Reply(request.token(), unlessRefused(() -> copy(copy)), List.of(copy.group()), false));
            }
            case GroupEvent.ForgetOffsets request ->
                shard.reply(new Reply(request.token(), unlessRefused(() -> forget(request)), List.of(), true));
            case Abandoned abandoned -> {
                String id = shard.deferred.get(abandoned.token());
                if (id != null && !heldJoins.end(id, abandoned.token())) {
                    classic(id).abandon(abandoned.token());
                }
            }
            case TopicsChanged changed -> {
                long linksVersion = shard.topics.links().version();
                shard.topics = changed.topics();
                shard.topicsVersion++;
                if (shard.topics.links().version() != linksVersion) {
                    copies.checkAll(groups.all().values());
                }
            }
            case Evict _ -> shard.idle.next(now.monotonicMs()).ifPresent(oldest -> evict(oldest.getKey()));
            default -> tick();
        }
        return shard.finish();
    }

    /** The NOT_COORDINATOR replies to all open requests, for a shard that is dropped. They wait for no write. */
    public List<Reply> unload() {
        Failed failed = new Failed(GroupError.NOT_COORDINATOR, "this broker no longer coordinates the group");
        List.copyOf(shard.deferred.keySet()).forEach(token -> shard.reply(new Reply(token, failed, List.of(), false)));
        return shard.finish().replies();
    }

    /** A KIP-848 member's pattern. Clients send it once, so the caller reads it here to resolve it again after topics or ACLs change. */
    public ResolvedPattern pattern(String groupId, String memberId) {
        Group group = groups.find(groupId);
        ConsumerMember member =
                group == null ? null : group.stored.consumerMembers().get(memberId);
        return member == null ? ResolvedPattern.NONE : member.subscription().pattern();
    }

    /** The different patterns of a group's members, without their topics. One whose viewer is unknown is left out. */
    public List<ResolvedPattern> patterns(String groupId) {
        return groups.findOrEmpty(groupId).stored.consumerMembers().values().stream()
                .map(member -> member.subscription().pattern().unresolved())
                .filter(pattern -> pattern.viewer() != null)
                .distinct()
                .toList();
    }

    /** The groups whose joins are held back. */
    public List<GroupCopy.Waiting> waiting() {
        return heldJoins.waiting();
    }

    /** The partitions of which a link has copied offsets, for one group or for all that have some. */
    public SortedMap<String, SortedSet<TopicPartition>> copied(String link, Optional<String> only) {
        SortedMap<String, SortedSet<TopicPartition>> copied = new TreeMap<>();
        only.map(id -> groups.all().subMap(id, id + '\0'))
                .orElse(groups.all())
                .forEach((id, group) -> copied.put(id, group.stored.copiedBy(link)));
        copied.values().removeIf(Set::isEmpty);
        return copied;
    }

    /** What the last decision has for the log, by group. */
    public SortedMap<String, String> warnings() {
        return Collections.unmodifiableSortedMap(shard.warnings);
    }

    /** As in the last {@link Decision}. */
    public OptionalLong nextDeadlineMs() {
        return shard.timers.next();
    }

    /** The {@link Footprint} of all groups. */
    public long heapBytes() {
        return shard.memory.bytes();
    }

    /** How many requests were refused for lack of memory since the load. */
    public long memoryRefusals() {
        return shard.memory.refusals();
    }

    /** The group that an {@link Evict} at this monotonic time would remove, or take a pending member from. */
    public Optional<Evictable> evictable(long nowMs) {
        return shard.idle
                .next(nowMs)
                .map(oldest -> new Evictable(oldest.getKey().group(), false, oldest.getValue()));
    }

    /** How many assignments were made since the load. */
    public long rebalances() {
        return shard.rebalances;
    }

    public Stream<GroupState> states() {
        return groups.all().values().stream().map(Group::state);
    }

    public SortedMap<String, GroupCoordinator.Summary> summaries() {
        SortedMap<String, GroupCoordinator.Summary> all = new TreeMap<>();
        groups.all()
                .forEach((id, group) -> all.put(
                        id,
                        new GroupCoordinator.Summary(
                                group.state(),
                                group.memberCount(),
                                offsets.current(group, null),
                                PendingOffsets.oldestOf(group.stored),
                                group instanceof ShareGroup queue ? queue.states.current(ShareTotals::of) : null)));
        return all;
    }

    /** The states of queues that have held, dead or delayed runs. */
    public List<ShareResponse.Unattended> unattended() {
        return groups.queues().stream()
                .filter(queue -> !groups.unreadable().contains(queue.stored.id))
                .flatMap(queue -> queue.states.unattended().stream())
                .toList();
    }

    /** The offsets that wait for their transactions. */
    public List<GroupCoordinator.Unstable> unstableOffsets() {
        return shard.transactions.pending().stream()
                .map(key -> new GroupCoordinator.Unstable(
                        key.group(),
                        key.topicPartition(),
                        key.producerId(),
                        Objects.requireNonNull(groups.existing(key.group())
                                        .stored
                                        .pending()
                                        .get(key))
                                .number()))
                .toList();
    }

    /** All stored state, including writes that are not yet committed: what {@link #load} would get from the log. */
    public SortedMap<RecordKey, Value> snapshot() {
        SortedMap<RecordKey, Value> values = new TreeMap<>(shard.transactions.ended());
        values.putAll(shard.moves.all());
        groups.all().values().forEach(group -> values.putAll(group.stored.snapshot()));
        return values;
    }

    private static Response unlessRefused(Supplier<Response> request) {
        try {
            return request.get();
        } catch (Refusal refusal) {
            return refusal.response();
        }
    }

    private Response copy(GroupCopy copy) {
        groups.checkReadable(copy.group());
        Group group = groups.findOrCreate(copy.group());
        GroupCopy.Result result = copies.copy(group, copy);
        groups.register(
                group.stored.isQueue() && !(group instanceof ShareGroup) ? Group.of(group.stored, shard) : group);
        if (copy.intent() != GroupCopy.Intent.FOLLOW && result instanceof GroupCopy.Stored) {
            heldJoins.release(copy.group());
        }
        return new Response.Copied(result);
    }

    private Response forget(GroupEvent.ForgetOffsets request) {
        List<Group> all = List.copyOf(groups.all().values());
        Response response = new Response.Forgotten(copies.forget(all, request));
        all.forEach(groups::register);
        return response;
    }

    private Response end(TxnMarker marker) {
        pendingOffsets.fence(marker);
        for (RecordKey key : shard.transactions.pendingOf(marker.producer().id())) {
            Group group = groups.existing(key.group());
            if (!pendingOffsets.resolve(group.stored, key, marker)) {
                return new Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "the transaction's offsets need another write");
            }
            groups.register(group);
        }
        return new Done();
    }

    private ClassicGroup classic(String id) {
        if (groups.find(id) instanceof ClassicGroup group) {
            return group;
        }
        throw Refusal.unknownMember();
    }

    private void evict(IdleEntries.Key key) {
        if (key.memberId().isEmpty()) {
            // The deletion is refused if the group has classic members that are not stored yet.
            shard.setIdle(groups.existing(key.group()).stored, "", false);
            if (!groups.unreadable().contains(key.group())) {
                groups.delete(key.group());
            }
        } else {
            GroupRouter.hostOf(groups.find(key.group())).dropPending(key.memberId());
        }
    }

    /** Stops after the first timer that writes, so that each has a whole batch. The next deadline is then already due. */
    private void tick() {
        while (!shard.hasRecords()) {
            Timer timer = shard.timers.pollDue(shard.now.monotonicMs());
            if (timer == null) {
                return;
            }
            Group group = groups.find(timer.group());
            if (timer.kind() == Timers.Kind.ENDED_TRANSACTION) {
                pendingOffsets.expire(timer);
            } else if (timer.kind() == Timers.Kind.COPIES) {
                copies.onTimer(groups.findOrEmpty(timer.group()).stored);
                if (shard.hasRecords()) {
                    heldJoins.release(timer.group());
                }
            } else if (timer.kind() == Timers.Kind.HELD_JOIN || timer.kind() == Timers.Kind.WAITING_GROUP) {
                heldJoins.onTimer(timer);
            } else if (group != null && timer.kind() == Timers.Kind.RETENTION) {
                group.deleteUnusedLists();
                group.schedule(
                        Timers.Kind.RETENTION, "", offsets.expire(group) ? shard.settings.retentionCheckMs() : 0);
                groups.register(group);
            } else if (group != null) {
                group.onTimer(timer);
            }
        }
    }
}
