package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.ForgetOffsets;
import io.tidemark.groups.GroupRecord.Moved;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.Topics.Mirror;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.internal.GroupCopy.Intent;
import io.tidemark.model.internal.GroupCopy.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offsets that links copy from their sources (M5). Such an offset has the link's name as a tag, until its group moves or the link no longer
 * copies it. A move takes effect with its mark, and {@link #settle} then removes the tags, in as many batches as that takes. A queue's
 * copies lie under its head, and become states in place of losing their tags.
 */
final class CopiedOffsets {
    private static final GroupCopy.Failed UNFINISHED = new GroupCopy.Failed("its offsets need another write");

    private final ShardContext shard;

    /** The links that have a mirror or a promoted topic, as of {@link #topicsVersion}. */
    private final SortedSet<String> linksWithTopics = new TreeSet<>();

    private long topicsVersion = -1;

    CopiedOffsets(ShardContext shard) {
        this.shard = shard;
    }

    /** A consumer that commits here while its group is active at the source would be overwritten, or would hide the source's progress. */
    static void checkCommit(StoredGroup group, Collection<TopicPartition> partitions) {
        refusingLink(group, partitions).ifPresent(link -> {
            throw new Refusal(
                    GroupError.POLICY_VIOLATION,
                    "the group's offsets are copied from another cluster; stop its consumers there, and run: tidemark mirror"
                            + " move-group " + link + " GROUP");
        });
    }

    /** The link of a copied offset that such a commit would replace. */
    static Optional<String> refusingLink(StoredGroup group, Collection<TopicPartition> partitions) {
        if (!group.hasCopies()) {
            return Optional.empty();
        }
        return partitions.stream()
                .flatMap(partition -> Stream.ofNullable(group.offsets().get(partition)))
                .filter(Offset::isCopied)
                .map(Offset::link)
                .findFirst();
    }

    GroupCopy.Result copy(Group group, GroupCopy copy) {
        StoredGroup stored = group.stored;
        if (shard.moves.hasMoved(stored.id, copy.link())) {
            return new GroupCopy.HasMoved();
        } else if (!shard.topics.links().copies(copy.link(), stored.id)) {
            return new GroupCopy.Failed("the link does not copy the group");
        } else if (!group.isEmpty()) {
            if (copy.intent() == Intent.FORCE) {
                mark(stored, copy.link(), true);
            }
            return new GroupCopy.HasMembers();
        }
        boolean isOtherType = !copy.offsets().isEmpty() && stored.exists() && stored.isQueue() != copy.isQueue();
        return isOtherType ? copyOtherType(stored, copy) : copyOffsets(group, copy);
    }

    /** The source has a queue where a consumer group is here, or the reverse. Only a group with nothing of its own gives way. */
    private GroupCopy.Result copyOtherType(StoredGroup stored, GroupCopy copy) {
        if (stored.hasShares()
                || !stored.pending().isEmpty()
                || stored.copiedBy(copy.link()).size() < stored.offsets().size()) {
            return store(stored, copy, List.of())
                    ? new GroupCopy.Stored(copy.offsets().size(), 0)
                    : UNFINISHED;
        }
        List<RecordKey> keys = new ArrayList<>(stored.snapshot().keySet());
        // The head goes last, since it says what the offsets are.
        Collections.reverse(keys);
        shard.delete(stored, keys);
        return UNFINISHED;
    }

    private GroupCopy.Result copyOffsets(Group group, GroupCopy copy) {
        StoredGroup stored = group.stored;
        List<GroupRecord> records = new ArrayList<>();
        if (copy.isQueue() && !copy.offsets().isEmpty() && !stored.isQueue()) {
            records.add(group.headRecord(ShareGroup.create(group).head()));
        }
        int own = 0;
        int withoutMetadata = 0;
        for (Map.Entry<TopicPartition, Position> each : copy.offsets().entrySet()) {
            TopicPartition partition = each.getKey();
            Offset offset = tagged(copy.link(), partition, known(stored, partition, each.getValue()));
            if (offset == null) {
                return new GroupCopy.Failed("the link no longer copies " + partition);
            } else if (hasOwn(stored, partition, offset.topicId())) {
                own++;
                continue;
            }
            withoutMetadata += offset.metadata().equals(each.getValue().metadata()) ? 0 : 1;
            Offset old = stored.offsets().get(partition);
            if (old == null || !old.equals(offset.with(offset.link(), old.commitTimeMs()))) {
                records.add(new GroupRecord(RecordKey.offset(stored.id, partition), offset));
            }
        }
        for (TopicPartition partition : copy.deleted()) {
            Offset old = stored.offsets().get(partition);
            if (old != null && old.link().equals(copy.link())) {
                records.add(new GroupRecord(RecordKey.offset(stored.id, partition), null));
            }
        }
        return store(stored, copy, records) ? new GroupCopy.Stored(own, withoutMetadata) : UNFINISHED;
    }

    /** In place of an unknown start, one that skips nothing. */
    private static Position known(StoredGroup group, TopicPartition partition, Position position) {
        if (position.offset() != GroupCopy.UNKNOWN_START) {
            return position;
        }
        Offset old = group.offsets().get(partition);
        return new Position(
                position.topicId(), old != null && old.topicId().equals(position.topicId()) ? old.offset() : 0, -1, "");
    }

    /** Null unless the link copies the offsets of that very topic. */
    private @Nullable Offset tagged(String link, TopicPartition partition, Position position) {
        boolean fits =
                position.metadata().getBytes(StandardCharsets.UTF_8).length <= shard.settings.maxOffsetMetadataBytes();
        Offset offset = new Offset(
                position.offset(),
                position.leaderEpoch(),
                fits ? position.metadata() : "",
                shard.now.wallMs(),
                position.topicId(),
                link);
        Mirror mirror = mirrorOf(partition, offset);
        return mirror != null && shard.topics.contains(partition) ? mirror.bounded(partition, offset) : null;
    }

    private @Nullable Mirror mirrorOf(TopicPartition partition, Offset offset) {
        return shard.topics.isCurrent(partition.topic(), offset)
                ? shard.topics.mirror(partition.topic(), offset.link())
                : null;
    }

    private boolean hasOwn(StoredGroup group, TopicPartition partition, TopicId topic) {
        if (group.isQueue()) {
            return new QueueCopies(group, shard).hasStarted(new PartitionId(topic, partition.partition()));
        }
        Offset offset = group.offsets().get(partition);
        return !group.pending(partition).isEmpty()
                || (offset != null && !offset.isCopied() && shard.topics.isCurrent(partition.topic(), offset));
    }

    /** Returns false if the batch filled up first. */
    private boolean store(StoredGroup group, GroupCopy copy, List<GroupRecord> records) {
        long growth = records.stream().mapToLong(group::growth).sum();
        if (growth > 0) {
            shard.memory.checkAddition(group);
        }
        shard.memory.checkGrowth(growth);
        return shard.writeWhatFits(group, records)
                && (copy.intent() == Intent.FOLLOW
                        || mark(
                                group,
                                copy.link(),
                                copy.intent() == Intent.FORCE
                                        || group.hasCopies()
                                        || !copy.offsets().isEmpty()));
    }

    private boolean mark(StoredGroup group, String link, boolean hadOffsets) {
        GroupRecord mark = new GroupRecord(RecordKey.moved(group.id, link), new Moved(hadOffsets));
        if (!shard.fits(List.of(mark))) {
            return false;
        }
        shard.writeMove(mark);
        schedule(group.id, settle(group) ? shard.settings.retentionCheckMs() : 0);
        return true;
    }

    /** After a load, and after a change of the links. */
    void checkAll(Collection<Group> groups) {
        shard.moves.all().keySet().forEach(key -> schedule(key.group(), 0));
        boolean resets = shard.topics.byName().values().stream()
                .flatMap(topic -> Stream.ofNullable(topic.mirror()))
                .anyMatch(mirror -> !mirror.resets().isEmpty());
        groups.stream()
                .filter(group -> group.stored.hasCopies() || (resets && isBeyondReset(group.stored)))
                .forEach(group -> schedule(group.stored.id, 0));
    }

    private boolean isBeyondReset(StoredGroup group) {
        if (group.isQueue()) {
            return !new QueueCopies(group, shard).beyondResets().isEmpty();
        }
        return group.offsets().entrySet().stream()
                .anyMatch(each -> !withinReset(each.getKey(), each.getValue()).equals(each.getValue()));
    }

    /** Also the group's own offset goes back, or its consumers would skip what is copied in place of the removed records. */
    private Offset withinReset(TopicPartition partition, Offset offset) {
        Topics.Topic topic = shard.topics.byName().get(partition.topic());
        Mirror mirror = topic != null && topic.id().equals(offset.topicId()) ? topic.mirror() : null;
        boolean follows = offset.isCopied() || shard.rules.keeps(SafetyRule.RESET_MOVES_OWN_OFFSETS);
        return mirror != null && follows ? mirror.bounded(partition, offset) : offset;
    }

    void onTimer(StoredGroup group) {
        if (!settle(group)) {
            schedule(group.id, 0);
            return;
        }
        shard.moves.of(group.id).forEach((key, mark) -> {
            // Without offsets at the source nothing can be rewound, and groups with random names must not pile up.
            if (!hasTopics(key.name()) || (!mark.hadOffsets() && !group.exists())) {
                unmark(key);
            }
        });
        if (!shard.moves.of(group.id).isEmpty()) {
            schedule(group.id, shard.settings.retentionCheckMs());
        }
    }

    /** If not, all its topics have failed over or are deleted. What it copies then, as after a drill, no group has moved with. */
    private boolean hasTopics(String link) {
        if (topicsVersion != shard.topicsVersion) {
            topicsVersion = shard.topicsVersion;
            linksWithTopics.clear();
            shard.topics.byName().values().stream()
                    .flatMap(topic -> Stream.ofNullable(topic.mirror()))
                    .forEach(mirror -> linksWithTopics.add(mirror.link()));
        }
        return shard.topics.links().byName().containsKey(link) && linksWithTopics.contains(link);
    }

    private void unmark(RecordKey key) {
        GroupRecord tombstone = new GroupRecord(key, null);
        if (shard.fits(List.of(tombstone))) {
            shard.writeMove(tombstone);
        }
    }

    private void schedule(String group, long delayMs) {
        shard.timers.set(new Timers.Timer(group, Timers.Kind.COPIES, ""), shard.now.monotonicMs() + delayMs);
    }

    /** Removes the tags that no longer apply, and follows the resets of mirrors. Returns false if the batch filled up first. */
    private boolean settle(StoredGroup group) {
        SortedMap<TopicPartition, Offset> changed = new TreeMap<>();
        SortedSet<String> links = group.copyingLinks();
        links.removeIf(link ->
                shard.moves.hasMoved(group.id, link) || !shard.topics.links().copies(link, group.id));
        group.offsets().forEach((partition, offset) -> {
            Offset next = withinReset(partition, offset);
            if (offset.isCopied() && (mirrorOf(partition, offset) == null || !links.contains(offset.link()))) {
                // Its retention begins now.
                next = next.with("", shard.now.wallMs());
            }
            if (!next.equals(offset)) {
                changed.put(partition, next);
            }
        });
        if (group.isQueue()) {
            QueueCopies queue = new QueueCopies(group, shard);
            return queue.write(changed) && queue.followResets();
        }
        List<GroupRecord> records = new ArrayList<>();
        changed.forEach((partition, next) -> records.add(new GroupRecord(RecordKey.offset(group.id, partition), next)));
        return shard.writeWhatFits(group, records);
    }

    /**
     * The links from which a group must move before a member may join.
     *
     * @param subscribed the member's topics; null if it is no consumer
     */
    SortedSet<String> awaited(Group group, @Nullable Collection<String> subscribed) {
        SortedSet<String> links = group.stored.copyingLinks();
        if (subscribed != null && group.isEmpty()) {
            shard.topics.links().byName().forEach((link, scope) -> {
                if (!shard.moves.hasMoved(group.stored.id, link)
                        && scope.hasGroup().test(group.stored.id)
                        && mayRead(link, scope, subscribed)) {
                    links.add(link);
                }
            });
        }
        return links;
    }

    /** A member with none of its topics here has nothing to read, and the link may be about to create them. */
    private boolean mayRead(String link, Links.Scope scope, Collection<String> subscribed) {
        return subscribed.stream().anyMatch(topic -> shard.topics.mirror(topic, link) != null)
                || (subscribed.stream().noneMatch(topic -> shard.topics.byName().containsKey(topic))
                        && (subscribed.isEmpty() || subscribed.stream().anyMatch(scope.hasTopic())));
    }

    /** Deletes own offsets, queues' states and marks, so that the link copies them. Returns the groups whose members still read the topics. */
    SortedSet<String> forget(Collection<Group> groups, ForgetOffsets request) {
        Refusal.unless(
                request.topics().stream()
                        .map(topic -> shard.topics.mirror(topic, request.link()))
                        .allMatch(mirror -> mirror != null && !mirror.isPromoted()),
                GroupError.COORDINATOR_LOAD_IN_PROGRESS,
                "a topic is not a mirror of the link");
        SortedSet<String> reading = new TreeSet<>();
        SortedSet<String> stayMoved = new TreeSet<>();
        List<Runnable> deletions = new ArrayList<>();
        for (Group group : groups) {
            StoredGroup stored = group.stored;
            List<RecordKey> keys = group instanceof ShareGroup queue
                    ? queue.states.keysIn(request.topics())
                    : ownKeys(stored, request.topics());
            SortedSet<String> subscribed = group.subscribedTopics();
            if (subscribed == null ? !keys.isEmpty() : !Collections.disjoint(subscribed, request.topics())) {
                reading.add(stored.id);
            } else if (!keys.isEmpty()) {
                deletions.add(() -> shard.delete(stored, keys));
            } else if (topicsOf(stored).anyMatch(topic -> shard.topics.mirror(topic, request.link()) != null)) {
                stayMoved.add(stored.id);
            }
        }
        // The marks go first: if a failover comes between the batches, the offsets show whose they were.
        for (RecordKey key : List.copyOf(shard.moves.all().keySet())) {
            if (key.name().equals(request.link())
                    && !reading.contains(key.group())
                    && !stayMoved.contains(key.group())) {
                shard.writeMove(new GroupRecord(key, null));
            }
        }
        deletions.forEach(Runnable::run);
        return reading;
    }

    private static Stream<String> topicsOf(StoredGroup group) {
        return Stream.concat(
                group.offsets().keySet().stream().map(TopicPartition::topic),
                group.hasShares()
                        ? group.shares().states().values().stream().map(ShareRecords.Progress::topic)
                        : Stream.empty());
    }

    private static List<RecordKey> ownKeys(StoredGroup group, SortedSet<String> topics) {
        List<RecordKey> keys = new ArrayList<>();
        group.pending().keySet().stream()
                .filter(key -> topics.contains(key.name()))
                .forEach(keys::add);
        group.offsets().forEach((partition, offset) -> {
            if (!offset.isCopied() && topics.contains(partition.topic())) {
                keys.add(RecordKey.offset(group.id, partition));
            }
        });
        return keys;
    }
}
