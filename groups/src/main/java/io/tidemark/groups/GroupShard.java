package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.Abandoned;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.EndTransaction;
import io.tidemark.groups.GroupEvent.Evict;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupEvent.ListGroups;
import io.tidemark.groups.GroupEvent.Sync;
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
import java.util.ArrayList;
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
import org.jspecify.annotations.Nullable;

/** Decides for the groups of one partition of the offsets topic. Mutable, and confined to one thread. */
public final class GroupShard {
    private final ShardContext shard;
    private final Offsets offsets;
    private final PendingOffsets pendingOffsets;
    private final CopiedOffsets copies;
    private final HeldJoins heldJoins;
    private final SortedMap<String, Group> groups = new TreeMap<>();
    /** Those of the groups that are queues. */
    private final SortedMap<String, ShareGroup> queues = new TreeMap<>();

    /** The keys whose values cannot be decoded, by group. */
    private final SortedMap<String, List<RecordKey>> unreadable = new TreeMap<>();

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
            loaded.register(group);
            loaded.shard.setIdle(each, "", each.isBare());
        }
        loaded.copies.checkAll(loaded.groups.values());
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
        for (RecordKey key : keys) {
            unreadable.computeIfAbsent(key.group(), id -> new ArrayList<>()).add(key);
            shard.memory.charge(Footprint.ofUnreadable(key));
        }
    }

    /** The groups that are {@linkplain #refuse refused}, as a view. */
    public Set<String> unreadable() {
        return unreadable.keySet();
    }

    /** No retry helps. Kafka's clients have no case for this code in a group's responses, so they pass it to the application. */
    private void checkReadable(String id) {
        Refusal.unless(
                !unreadable.containsKey(id),
                GroupError.POLICY_VIOLATION,
                "a stored record of the group cannot be decoded; run the version that wrote it, or tidemark group delete");
    }

    /** @param heapBytesElsewhere the {@link #heapBytes} of the broker's other shards, which share one limit */
    public Decision decide(GroupEvent event, Now now, long heapBytesElsewhere) {
        shard.now = now;
        shard.memory.bytesElsewhere = heapBytesElsewhere;
        if (event instanceof GroupRequest request) {
            try {
                handle(request);
            } catch (Refusal refusal) {
                shard.reply(new Reply(request.token(), refusal.response(), List.of(request.group()), false));
            }
        } else if (event instanceof ListGroups request) {
            List<Listing> listings = groups.values().stream()
                    .map(g -> new Listing(g.stored.id, g.type(), g.protocolType(), g.state()))
                    .toList();
            shard.reply(new Reply(request.token(), new Listed(listings), List.of(), true));
        } else if (event instanceof DeleteGroups request) {
            SortedMap<String, Response> results = new TreeMap<>();
            request.groups().forEach(id -> results.put(id, delete(id)));
            shard.reply(new Reply(request.token(), new Deleted(results), List.copyOf(request.groups()), false));
        } else if (event instanceof EndTransaction request) {
            shard.reply(new Reply(request.token(), end(request.marker()), List.of(), true));
        } else if (event instanceof GroupEvent.CopyOffsets request) {
            GroupCopy copy = request.copy();
            shard.reply(new Reply(request.token(), unlessRefused(() -> copy(copy)), List.of(copy.group()), false));
        } else if (event instanceof GroupEvent.ForgetOffsets request) {
            shard.reply(new Reply(request.token(), unlessRefused(() -> forget(request)), List.of(), true));
        } else if (event instanceof Abandoned abandoned) {
            String id = shard.deferred.get(abandoned.token());
            if (id != null && !heldJoins.end(id, abandoned.token())) {
                classic(id).abandon(abandoned.token());
            }
        } else if (event instanceof TopicsChanged changed) {
            long linksVersion = shard.topics.links().version();
            shard.topics = changed.topics();
            shard.topicsVersion++;
            if (shard.topics.links().version() != linksVersion) {
                copies.checkAll(groups.values());
            }
        } else if (event instanceof Evict) {
            shard.idle.next(now.monotonicMs()).ifPresent(oldest -> evict(oldest.getKey()));
        } else {
            tick();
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
        Group group = groups.get(groupId);
        ConsumerMember member =
                group == null ? null : group.stored.consumerMembers().get(memberId);
        return member == null ? ResolvedPattern.NONE : member.subscription().pattern();
    }

    /** The different patterns of a group's members, without their topics. One whose viewer is unknown is left out. */
    public List<ResolvedPattern> patterns(String groupId) {
        return findOrEmpty(groupId).stored.consumerMembers().values().stream()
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
        only.map(id -> groups.subMap(id, id + '\0'))
                .orElse(groups)
                .forEach((id, group) -> copied.put(id, group.stored.copiedBy(link)));
        copied.values().removeIf(Set::isEmpty);
        return copied;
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
        return groups.values().stream().map(Group::state);
    }

    public SortedMap<String, GroupCoordinator.Summary> summaries() {
        SortedMap<String, GroupCoordinator.Summary> all = new TreeMap<>();
        groups.forEach((id, group) -> all.put(
                id,
                new GroupCoordinator.Summary(
                        group.state(),
                        group.memberCount(),
                        offsets.current(group, null),
                        PendingOffsets.oldestOf(group.stored),
                        group instanceof ShareGroup queue ? queue.states.current(ShareTotals::of) : null)));
        return all;
    }

    /** The states of queues that have dead or delayed runs. */
    public List<ShareResponse.Unattended> unattended() {
        return queues.values().stream()
                .filter(queue -> !unreadable.containsKey(queue.stored.id))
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
                        Objects.requireNonNull(
                                        existing(key.group()).stored.pending().get(key))
                                .number()))
                .toList();
    }

    /** All stored state, including writes that are not yet committed: what {@link #load} would get from the log. */
    public SortedMap<RecordKey, Value> snapshot() {
        SortedMap<RecordKey, Value> values = new TreeMap<>(shard.transactions.ended());
        values.putAll(shard.moves.all());
        groups.values().forEach(group -> values.putAll(group.stored.snapshot()));
        return values;
    }

    private void handle(GroupRequest request) {
        if (queues.containsKey(request.group())) {
            ShareGroup.checkProtocol(request);
        }
        // Tools describe a group, and list all its offsets, before they delete it. Consumers name their partitions.
        boolean leadsToDeletion = request instanceof GroupEvent.Describe
                || request instanceof ShareRequest.ReadStates
                || (request instanceof FetchOffsets fetch && fetch.partitions() == null)
                || (request instanceof GroupEvent.Validation validation && validation.change() instanceof DeleteGroups);
        if (!leadsToDeletion) {
            checkReadable(request.group());
        }
        if (request instanceof Join join) {
            Group group = groupForJoin(join);
            if (!heldJoins.holds(group, join)) {
                hostOf(group).join(join);
                register(group);
            }
        } else if (request instanceof Sync sync) {
            hostOf(groups.get(sync.group())).sync(sync);
        } else {
            shard.reply(new Reply(request.token(), respond(request), List.of(request.group()), false));
        }
    }

    private Response respond(GroupRequest request) {
        String id = request.group();
        if (request instanceof Heartbeat heartbeat) {
            return classicHeartbeat(heartbeat);
        } else if (request instanceof Leave leave) {
            Group group = findOrEmpty(id);
            return group instanceof ConsumerGroup consumers
                    ? consumers.leave(leave)
                    : ((ClassicGroup) group).leave(leave);
        } else if (request instanceof ConsumerHeartbeat heartbeat) {
            return consumerHeartbeat(heartbeat);
        } else if (request instanceof CommitOffsets commit) {
            Group group = commit.epoch() < 0 ? findOrCreate(id) : existing(id);
            heldJoins.onCommit(group, commit);
            return update(group, () -> offsets.commit(group, commit));
        } else if (request instanceof CommitInTransaction commit) {
            Group group = commit.commit().epoch() < 0 ? findOrCreate(id) : existing(id);
            heldJoins.onCommit(group, commit.commit());
            return update(group, () -> pendingOffsets.commit(group, commit));
        } else if (request instanceof FetchOffsets fetch) {
            return offsets.fetch(findOrEmpty(id), fetch);
        } else if (request instanceof DeleteOffsets delete) {
            Group group = existing(id);
            return update(group, () -> offsets.delete(group, delete));
        } else if (request instanceof ShareRequest share) {
            return respondAsQueue(share);
        }
        return request instanceof GroupEvent.Validation validation
                ? validate(validation)
                : existing(id).describe();
    }

    private Response respondAsQueue(ShareRequest request) {
        Group group = findOrEmpty(request.group());
        if (!(group instanceof ShareGroup) && ShareGroup.isCreatedBy(request)) {
            checkNamed(request.group());
            ShareGroup.checkUnused(group.stored);
            group = ShareGroup.create(findOrCreate(request.group()));
        }
        if (!(group instanceof ShareGroup queue)) {
            return ShareGroup.respondWithout(group.stored, request);
        }
        heldJoins.check(queue, request);
        return shard.validateOnly ? queue.respond(request) : update(queue, () -> queue.respond(request));
    }

    private static Response unlessRefused(Supplier<Response> request) {
        try {
            return request.get();
        } catch (Refusal refusal) {
            return refusal.response();
        }
    }

    private Response copy(GroupCopy copy) {
        checkReadable(copy.group());
        Group group = findOrCreate(copy.group());
        GroupCopy.Result result = copies.copy(group, copy);
        register(group.stored.isQueue() && !(group instanceof ShareGroup) ? Group.of(group.stored, shard) : group);
        if (copy.intent() != GroupCopy.Intent.FOLLOW && result instanceof GroupCopy.Stored) {
            heldJoins.release(copy.group());
        }
        return new Response.Copied(result);
    }

    private Response forget(GroupEvent.ForgetOffsets request) {
        List<Group> all = List.copyOf(groups.values());
        Response response = new Response.Forgotten(copies.forget(all, request));
        all.forEach(this::register);
        return response;
    }

    private Response end(TxnMarker marker) {
        pendingOffsets.fence(marker);
        for (RecordKey key : shard.transactions.pendingOf(marker.producer().id())) {
            Group group = existing(key.group());
            if (!pendingOffsets.resolve(group.stored, key, marker)) {
                return new Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "the transaction's offsets need another write");
            }
            register(group);
        }
        return new Done();
    }

    private Response validate(GroupEvent.Validation request) {
        shard.validateOnly = true;
        try {
            return request.change() instanceof GroupRequest change ? respond(change) : delete(request.group());
        } finally {
            shard.validateOnly = false;
        }
    }

    private Group groupForJoin(Join request) {
        checkNamed(request.group());
        Group group =
                request.member().memberId().isEmpty() ? findOrCreate(request.group()) : findOrEmpty(request.group());
        return group instanceof ClassicGroup || !group.isEmpty() ? group : new ClassicGroup(group.stored, shard);
    }

    private static ClassicHost hostOf(@Nullable Group group) {
        if (group instanceof ClassicGroup classic) {
            return classic;
        } else if (group instanceof ConsumerGroup consumers) {
            return consumers.guests;
        }
        throw Refusal.unknownMember();
    }

    /** However the last member of KIP-848 went, a guest's heartbeat follows, so only that converts a group back. */
    private Response classicHeartbeat(Heartbeat request) {
        Group group = groups.get(request.group());
        Response response = hostOf(group).heartbeat(request);
        Optional<ClassicGroup> converted =
                group instanceof ConsumerGroup consumers ? Conversion.back(consumers) : Optional.empty();
        converted.ifPresent(this::register);
        return converted.isPresent() ? ClassicHost.REJOIN : response;
    }

    private Response consumerHeartbeat(ConsumerHeartbeat request) {
        checkNamed(request.group());
        boolean joins = request.epoch() == ConsumerHeartbeat.JOIN;
        Group group = joins ? findOrCreate(request.group()) : findOrEmpty(request.group());
        heldJoins.check(group, request);
        ConsumerGroup next = group instanceof ConsumerGroup same ? same : new ConsumerGroup(group.stored, shard);
        Supplier<Response> heartbeat = () -> update(next, () -> next.heartbeat(request));
        return joins && group instanceof ClassicGroup && !group.isEmpty()
                ? shard.writeFor(group.stored, Conversion.forward(group), heartbeat)
                : heartbeat.get();
    }

    /** Offsets may be stored under the empty group id, as in Kafka, but nobody may join it. */
    private static void checkNamed(String id) {
        Refusal.unless(!id.isEmpty(), GroupError.INVALID_GROUP_ID, "the group id is empty");
    }

    private ClassicGroup classic(String id) {
        if (groups.get(id) instanceof ClassicGroup group) {
            return group;
        }
        throw Refusal.unknownMember();
    }

    private Group existing(String id) {
        Group group = unreadable.containsKey(id) ? findOrEmpty(id) : groups.get(id);
        if (group == null) {
            throw new Refusal(GroupError.GROUP_ID_NOT_FOUND, "the group does not exist");
        }
        return group;
    }

    private Group findOrEmpty(String id) {
        Group group = groups.get(id);
        return group != null ? group : new ClassicGroup(new StoredGroup(id), shard);
    }

    private Group findOrCreate(String id) {
        Group group = findOrEmpty(id);
        if (!groups.containsKey(id)) {
            Refusal.unless(
                    id.length() <= GroupSettings.MAX_ID_LENGTH,
                    GroupError.INVALID_GROUP_ID,
                    "the group id is longer than " + GroupSettings.MAX_ID_LENGTH + " characters");
            shard.memory.checkNewGroup(group.stored);
        }
        return group;
    }

    private Response update(Group group, Supplier<Response> change) {
        Response response = change.get();
        register(group);
        return response;
    }

    /**
     * Keeps a group registered exactly as long as it has stored state. Not called after a refusal, so a refused request
     * creates and converts nothing.
     */
    private void register(Group group) {
        String id = group.stored.id;
        Group next = group.stored.exists() ? group : null;
        Group old = next == null ? groups.remove(id) : groups.put(id, next);
        queues.compute(id, (same, known) -> next instanceof ShareGroup queue ? queue : null);
        if (old != null && !old.equals(next)) {
            old.discard();
        }
        if (old != null && next == null) {
            shard.memory.charge(group.stored, -Footprint.ofGroup(id));
            group.cancel(Timers.Kind.RETENTION, "");
        } else if (old == null && next != null) {
            shard.memory.charge(group.stored, Footprint.ofGroup(id));
            group.schedule(Timers.Kind.RETENTION, "", shard.settings.retentionCheckMs());
        }
    }

    private Response delete(String id) {
        try {
            Group group = existing(id);
            Refusal.unless(group.isEmpty(), GroupError.NON_EMPTY_GROUP, "the group has members");
            List<RecordKey> keys = new ArrayList<>(group.stored.snapshot().keySet());
            // Delete the head last: if a failover leaves offsets behind, it records since when they have been unused.
            Collections.reverse(keys);
            shard.delete(group.stored, keys);
            register(group);
            if (!shard.validateOnly && unreadable.containsKey(id)) {
                unreadable.remove(id).forEach(this::deleteUnreadable);
            }
            return new Done();
        } catch (Refusal refusal) {
            return refusal.response();
        }
    }

    private void deleteUnreadable(RecordKey key) {
        shard.deleteUnloaded(key);
        shard.memory.charge(-Footprint.ofUnreadable(key));
    }

    private void evict(IdleEntries.Key key) {
        if (key.memberId().isEmpty()) {
            // The deletion is refused if the group has classic members that are not stored yet.
            shard.setIdle(existing(key.group()).stored, "", false);
            if (!unreadable.containsKey(key.group())) {
                delete(key.group());
            }
        } else {
            hostOf(groups.get(key.group())).dropPending(key.memberId());
        }
    }

    /** Stops after the first timer that writes, so that each has a whole batch. The next deadline is then already due. */
    private void tick() {
        while (!shard.hasRecords()) {
            Timer timer = shard.timers.pollDue(shard.now.monotonicMs());
            if (timer == null) {
                return;
            }
            Group group = groups.get(timer.group());
            if (timer.kind() == Timers.Kind.ENDED_TRANSACTION) {
                pendingOffsets.expire(timer);
            } else if (timer.kind() == Timers.Kind.COPIES) {
                copies.onTimer(findOrEmpty(timer.group()).stored);
                if (shard.hasRecords()) {
                    heldJoins.release(timer.group());
                }
            } else if (timer.kind() == Timers.Kind.HELD_JOIN || timer.kind() == Timers.Kind.WAITING_GROUP) {
                heldJoins.onTimer(timer);
            } else if (group != null && timer.kind() == Timers.Kind.RETENTION) {
                group.deleteUnusedLists();
                group.schedule(
                        Timers.Kind.RETENTION, "", offsets.expire(group) ? shard.settings.retentionCheckMs() : 0);
                register(group);
            } else if (group != null) {
                group.onTimer(timer);
            }
        }
    }
}
