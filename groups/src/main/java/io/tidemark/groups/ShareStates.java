package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRecords.Base;
import io.tidemark.groups.ShareRecords.Fence;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.ShareRequest.Claim;
import io.tidemark.groups.ShareRequest.Save;
import io.tidemark.groups.Topics.Topic;
import io.tidemark.groups.share.ShareEpochs;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The states of a queue's partitions: where they start, who may save them, and what an operator does to them. */
final class ShareStates {
    private final StoredGroup stored;
    private final ShardContext shard;

    ShareStates(StoredGroup stored, ShardContext shard) {
        this.stored = stored;
        this.shard = shard;
    }

    /**
     * The first states of these topics' partitions that have none; refuses if the memory has no room for them. Any prefix may be written: a new
     * topic's last partition comes first, so a partition above the last stored one was added later, and none of its records may be skipped.
     *
     * @param awaited the topics that count as added as a whole if they have no state yet
     */
    List<GroupRecord> starts(Collection<String> topics, Collection<String> awaited) {
        long ofAdded =
                shard.rules.keeps(SafetyRule.ADDED_PARTITION_FROM_START) ? ShareState.LOG_START : ShareState.UNSET;
        List<GroupRecord> records = new ArrayList<>();
        for (String name : topics) {
            Topic topic = shard.topics.byName().get(name);
            if (topic == null) {
                continue;
            }
            SortedMap<PartitionId, Progress> known = stored.shares().states(topic.id());
            int original = awaited.contains(name) ? 0 : topic.partitionCount();
            int count = known.isEmpty() ? original : known.lastKey().partition() + 1;
            IntStream.range(0, count)
                    .mapToObj(i -> new PartitionId(topic.id(), count - 1 - i))
                    .filter(partition -> !known.containsKey(partition))
                    .forEach(partition -> records.addAll(startingAt(name, partition, ShareState.UNSET)));
            IntStream.range(count, topic.partitionCount())
                    .forEach(i -> records.addAll(startingAt(name, new PartitionId(topic.id(), i), ofAdded)));
        }
        if (!records.isEmpty()) {
            shard.memory.checkAddition(stored);
            shard.memory.checkGrowth(records.stream().mapToLong(stored::growth).sum());
        }
        return records;
    }

    /** The records that make a partition continue at an offset, and fence its leader. Dead runs stay, since they still need their copies. */
    List<GroupRecord> startingAt(String topic, PartitionId partition, long next) {
        Progress old = stored.shares().states().get(partition);
        ShareState state = ShareState.startingAt(next);
        Fence fence = Fence.NONE;
        if (old != null) {
            List<Run> dead = saved(partition, old).unpack().runs().stream()
                    .filter(run -> run.status() == Status.DEAD)
                    .toList();
            state = new ShareState(next, dead, List.of(), old.givenUp());
            fence = new Fence(old.fence().leaderEpoch(), 0, 0);
        }
        return SavedState.of(topic, fence, state, null).records(stored.id, partition, base(partition));
    }

    /** The records that take from a state what a reset of its mirror removes, and fence its leader. */
    List<GroupRecord> withinReset(PartitionId partition) {
        Progress old = Objects.requireNonNull(stored.shares().states().get(partition));
        long end = shard.topics.resetOf(old.topic(), partition);
        Fence fence = new Fence(old.fence().leaderEpoch(), 0, 0);
        Function<ShareState, List<GroupRecord>> recordsOf =
                state -> SavedState.of(old.topic(), fence, state, null).records(stored.id, partition, base(partition));
        List<GroupRecord> records = recordsOf.apply(
                ShareEpochs.reconcile(saved(partition, old).unpack(), epoch -> Optional.empty(), end, SafetyRules.ALL));
        // A state that was written as a base and differences may be too large for one batch. Its records then repeat.
        return records.stream().mapToLong(GroupRecord::size).sum() <= shard.settings.maxBatchBytes()
                ? records
                : recordsOf.apply(new ShareState(Math.min(old.start(), end), List.of(), List.of(), old.givenUp()));
    }

    Response claim(Claim request, Supplier<SharePolicy> policy) {
        PartitionId partition = request.partition();
        SortedMap<PartitionId, Progress> ofTopic = stored.shares().states(partition.topic());
        if (ofTopic.isEmpty() || partition.partition() < 0) {
            return new ShareResponse.Fenced();
        } else if (!ofTopic.containsKey(partition)) {
            // A member can learn of an added partition before its next heartbeat.
            String name = ofTopic.values().iterator().next().topic();
            shard.writeWhatFits(stored, starts(isCurrent(name, partition) ? List.of(name) : List.of(), List.of()));
        }
        Progress old = ofTopic.get(partition);
        if (old != null && request.leaderEpoch() < old.fence().leaderEpoch()) {
            return new ShareResponse.Fenced();
        }
        Fence fence = new Fence(request.leaderEpoch(), newClaim(), 0);
        RecordKey key = RecordKey.shareState(stored.id, partition);
        if (old == null || !shard.writeWhatFits(stored, List.of(new GroupRecord(key, old.with(fence))))) {
            return new Failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "the queue does not have the partition yet");
        }
        return new ShareResponse.Claimed(
                fence.claim(), saved(partition, old).unpack(), policy.get(), shard.memory.isLow());
    }

    /** A counter would repeat after a deletion of the queue, and admit a leader of the deleted one. */
    private long newClaim() {
        long claim = shard.now
                .memberIds()
                .get()
                .chars()
                .asLongStream()
                .reduce(0, (hash, next) -> Long.rotateLeft((hash ^ next) * 0x9E3779B97F4A7C15L, 31));
        return claim == 0 ? 1 : claim;
    }

    /** Never refused for lack of memory: only saves let a state shrink. */
    Response save(Save request, Supplier<SharePolicy> policy) {
        Progress old = stored.shares().states().get(request.partition());
        // A leader that has yet to learn of a mirror's reset must not undo it.
        if (old == null || request.state().next() > shard.topics.resetOf(old.topic(), request.partition())) {
            return new ShareResponse.Fenced();
        }
        Fence fence = old.fence();
        boolean hasClaim = request.claim() != 0 && request.claim() == fence.claim();
        if (!hasClaim && shard.rules.keeps(SafetyRule.SAVE_CHECKS_TOKEN)) {
            return new ShareResponse.Fenced();
        }
        if (request.sequence() > fence.sequence() || !shard.rules.keeps(SafetyRule.SAVE_CHECKS_SEQUENCE)) {
            check(request.state());
            write(request, old.topic(), new Fence(fence.leaderEpoch(), fence.claim(), request.sequence()));
        }
        return new ShareResponse.Saved(policy.get(), shard.memory.isLow());
    }

    private static void check(ShareState state) {
        long last = -1;
        boolean isValid = state.next() >= ShareState.LOG_START;
        for (Run run : state.runs()) {
            isValid &= run.first() > last && run.last() >= run.first() && run.deliveries() >= 0 && run.delayMs() >= 0;
            isValid &= (run.status() == Status.DEAD) == (run.dead() != null);
            last = run.last();
        }
        Refusal.unless(isValid, GroupError.INVALID_REQUEST, "the state is malformed");
    }

    private void write(Save request, String topic, Fence fence) {
        PartitionId partition = request.partition();
        Base base = base(partition);
        List<GroupRecord> records =
                SavedState.of(topic, fence, request.state(), base).records(stored.id, partition, base);
        if (!shard.fits(records)) {
            // Clients choose their ids, and must not be able to stop the saves. Holders only spare some repeats.
            records = SavedState.of(topic, fence, withoutHolders(request.state()), null)
                    .records(stored.id, partition, base);
        }
        Refusal.unless(
                shard.fits(records),
                GroupError.UNKNOWN_SERVER_ERROR,
                "the state exceeds max.message.bytes of " + GroupCoordinator.OFFSETS_TOPIC);
        records.forEach(record -> shard.write(stored, record));
    }

    private static ShareState withoutHolders(ShareState state) {
        List<Run> runs = state.runs().stream()
                .map(run ->
                        new Run(run.first(), run.last(), run.deliveries(), run.status(), run.delayMs(), "", run.dead()))
                .toList();
        return new ShareState(state.next(), runs, state.epochs(), state.givenUp());
    }

    /** The other partitions of a new topic get their first states too, or they would count as added. */
    Response seek(SortedMap<TopicPartition, Long> offsets, GroupRecord head) {
        CopiedOffsets.checkCommit(stored, offsets.keySet());
        SortedMap<TopicPartition, GroupError> errors = new TreeMap<>();
        SortedSet<String> topics = new TreeSet<>();
        List<GroupRecord> moves = new ArrayList<>();
        offsets.forEach((partition, offset) -> {
            Topic topic = shard.topics.byName().get(partition.topic());
            if (topic == null || !shard.topics.contains(partition)) {
                errors.put(partition, GroupError.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (offset < 0) {
                errors.put(partition, GroupError.INVALID_REQUEST);
            } else {
                errors.put(partition, GroupError.NONE);
                topics.add(partition.topic());
                moves.addAll(startingAt(partition.topic(), new PartitionId(topic.id(), partition.partition()), offset));
            }
        });
        Map<RecordKey, GroupRecord> records = new LinkedHashMap<>();
        Stream.of(List.of(head), starts(topics, List.of()), moves)
                .flatMap(List::stream)
                .forEach(record -> records.put(record.key(), record));
        shard.writeOrRefuse(stored, List.copyOf(records.values()), GroupError.INVALID_REQUEST);
        return new Response.PartitionResults(errors);
    }

    Response delete(SortedSet<String> topics) {
        SortedMap<String, GroupError> errors = new TreeMap<>();
        topics.forEach(name -> errors.put(name, GroupError.UNKNOWN_TOPIC_OR_PARTITION));
        stored.shares().states().values().forEach(state -> errors.replace(state.topic(), GroupError.NONE));
        List<RecordKey> keys = new ArrayList<>(keysIn(topics));
        for (TopicPartition copied : stored.offsets().keySet()) {
            if (topics.contains(copied.topic())) {
                errors.put(copied.topic(), GroupError.NONE);
                keys.add(RecordKey.offset(stored.id, copied));
            }
        }
        shard.delete(stored, keys);
        return new ShareResponse.TopicResults(errors);
    }

    /** Of the states in all topics that have had these names. */
    List<RecordKey> keysIn(Set<String> topics) {
        Set<TopicId> ids = new HashSet<>();
        stored.shares().states().forEach((partition, state) -> {
            if (topics.contains(state.topic())) {
                ids.add(partition.topic());
            }
        });
        return keysOf(ids::contains);
    }

    /** Returns false if the batch filled up first. */
    boolean deleteGone() {
        Map<TopicId, Boolean> isGone = new HashMap<>();
        stored.shares()
                .states()
                .forEach((partition, state) -> isGone.computeIfAbsent(
                        partition.topic(),
                        id -> !isCurrent(state.topic(), partition)
                                && shard.topics.isGone().test(id)));
        List<RecordKey> keys = keysOf(id -> isGone.computeIfAbsent(id, shard.topics.isGone()::test));
        return shard.writeWhatFits(
                stored, keys.stream().map(key -> new GroupRecord(key, null)).toList());
    }

    /** Bases come last, so that a deletion in several batches leaves no state without its base. */
    private List<RecordKey> keysOf(Predicate<TopicId> topics) {
        return Stream.concat(
                        stored.shares().states().keySet().stream()
                                .filter(partition -> topics.test(partition.topic()))
                                .map(partition -> RecordKey.shareState(stored.id, partition)),
                        stored.shares().bases().keySet().stream()
                                .filter(partition -> topics.test(partition.topic()))
                                .map(partition -> RecordKey.shareBase(stored.id, partition)))
                .toList();
    }

    /** The states in the topics that exist. */
    <T> SortedMap<TopicPartition, T> current(Function<ShareState, T> form) {
        SortedMap<TopicPartition, T> states = new TreeMap<>();
        stored.shares().states().forEach((partition, state) -> {
            if (isCurrent(state.topic(), partition)) {
                states.put(
                        new TopicPartition(state.topic(), partition.partition()),
                        form.apply(saved(partition, state).unpack()));
            }
        });
        return states;
    }

    /** With the states that copied offsets will become, for operators and for a link that has this cluster as its source. */
    SortedMap<TopicPartition, ShareState> withCopies() {
        SortedMap<TopicPartition, ShareState> states = current(state -> state);
        stored.offsets().forEach((partition, offset) -> {
            if (shard.topics.isCurrent(partition.topic(), offset)) {
                states.put(partition, ShareState.startingAt(offset.offset()));
            }
        });
        return states;
    }

    List<ShareResponse.Unattended> unattended() {
        List<ShareResponse.Unattended> found = new ArrayList<>();
        stored.shares().states().forEach((partition, state) -> {
            if (state.needsLeader() && isCurrent(state.topic(), partition)) {
                Fence fence = state.fence();
                found.add(new ShareResponse.Unattended(
                        stored.id, partition, fence.claim() == 0 ? -1 : fence.leaderEpoch()));
            }
        });
        return found;
    }

    private boolean isCurrent(String name, PartitionId partition) {
        Topic topic = shard.topics.byName().get(name);
        return topic != null && topic.id().equals(partition.topic());
    }

    private SavedState saved(PartitionId partition, Progress state) {
        return new SavedState(state, base(partition));
    }

    private @Nullable Base base(PartitionId partition) {
        return stored.shares().bases().get(partition);
    }
}
