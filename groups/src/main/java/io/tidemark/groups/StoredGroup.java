package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.PendingOffset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.TopicList;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One group's state as stored in the log. Only {@link #apply} changes it, and the result does not depend on the order
 * of different keys.
 */
final class StoredGroup {
    final String id;
    final long series;
    private @Nullable Head head;
    private final SortedMap<Integer, SharedTopics> topicLists = new TreeMap<>();
    private final SortedMap<String, ClassicMember> classicMembers = new TreeMap<>();
    private final SortedMap<String, ConsumerMember> consumerMembers = new TreeMap<>();
    private final SortedMap<PartitionId, String> owners = new TreeMap<>();
    private final SortedMap<TopicPartition, Offset> offsets = new TreeMap<>();
    private final NavigableMap<RecordKey, PendingOffset> pending = new TreeMap<>();
    /** How many offsets are copied. It spares each commit and join a scan. */
    private int copies;
    /** Null in the other types of group, which are many more. */
    private @Nullable StoredShares shares;

    StoredGroup(String id) {
        this.id = id;
        this.series = Series.of(id);
    }

    void apply(GroupRecord record) {
        RecordKey key = record.key();
        Value value = record.value();
        switch (key.kind()) {
            case HEAD -> head = (Head) value;
            case TOPIC_LIST -> topicLists.compute(key.partition(), (number, old) -> shared(number, (TopicList) value));
            case MEMBER -> {
                if (value instanceof GroupRecord.ShareValue || hasShares()) {
                    shares().apply(key, value);
                } else {
                    applyMember(key.name(), value);
                }
            }
            case SHARE_BASE, SHARE_STATE -> shares().apply(key, value);
            case OFFSET -> applyOffset(key.topicPartition(), (Offset) value);
            case PENDING_OFFSET -> pending.compute(key, (same, old) -> (PendingOffset) value);
            case ENDED_TRANSACTION, MOVED -> throw notOfAGroup();
        }
    }

    private void applyOffset(TopicPartition partition, @Nullable Offset offset) {
        Offset old = offset == null ? offsets.remove(partition) : offsets.put(partition, offset);
        copies += (offset != null && offset.isCopied() ? 1 : 0) - (old != null && old.isCopied() ? 1 : 0);
    }

    private static @Nullable SharedTopics shared(int number, @Nullable TopicList list) {
        if (list == null) {
            return null;
        }
        return list.names() instanceof SharedTopics shared ? shared : new SharedTopics(number, list.names());
    }

    private void applyMember(String memberId, @Nullable Value value) {
        classicMembers.remove(memberId);
        ConsumerMember old = consumerMembers.remove(memberId);
        if (old != null) {
            old.ownership().held().forEach(partition -> owners.remove(partition, memberId));
        }
        if (value instanceof ConsumerMember member) {
            consumerMembers.put(memberId, member);
            member.ownership().held().forEach(partition -> owners.put(partition, memberId));
        } else if (value != null) {
            classicMembers.put(memberId, (ClassicMember) value);
        }
    }

    /** By how much the record would change the {@link Footprint} of the values. */
    long growth(GroupRecord record) {
        RecordKey key = record.key();
        Value old = switch (key.kind()) {
            case HEAD -> head;
            case TOPIC_LIST ->
                Optional.ofNullable(topicLists.get(key.partition()))
                        .map(TopicList::new)
                        .orElse(null);
            case MEMBER -> hasShares() ? shares().get(key) : member(key.name());
            case SHARE_BASE, SHARE_STATE -> shares().get(key);
            case OFFSET -> offsets.get(key.topicPartition());
            case PENDING_OFFSET -> pending.get(key);
            case ENDED_TRANSACTION, MOVED -> throw notOfAGroup();
        };
        return Footprint.of(key, record.value()) - Footprint.of(key, old);
    }

    private @Nullable Value member(String memberId) {
        return classicMembers.containsKey(memberId) ? classicMembers.get(memberId) : consumerMembers.get(memberId);
    }

    StoredShares shares() {
        if (shares == null) {
            shares = new StoredShares();
        }
        return shares;
    }

    boolean isQueue() {
        return head instanceof GroupRecord.ShareHead || hasShares();
    }

    /** Whether it has a queue's members or states. */
    boolean hasShares() {
        return shares != null && !shares.isEmpty();
    }

    private static IllegalArgumentException notOfAGroup() {
        return new IllegalArgumentException("the record is no part of a group");
    }

    /** Whether a loaded value belongs to a group with this head. Like offsets, a queue's states outlast a head that cannot be decoded. */
    boolean hasHeadFor(Value value) {
        return switch (value) {
            case ClassicMember _ -> head instanceof GroupRecord.ClassicHead;
            case ConsumerMember _ -> head instanceof GroupRecord.ConsumerHead;
            case ShareRecords.ShareMember _ -> head instanceof GroupRecord.ShareHead;
            default ->
                !(value instanceof GroupRecord.ShareValue)
                        || head instanceof GroupRecord.ShareHead
                        || (head == null && offsets.size() == copies);
        };
    }

    boolean exists() {
        return head != null || !topicLists.isEmpty() || !offsets.isEmpty() || !pending.isEmpty() || hasShares();
    }

    /** Whether it exists without members, offsets and a queue's states. */
    boolean isBare() {
        return exists()
                && !hasShares()
                && offsets.isEmpty()
                && pending.isEmpty()
                && classicMembers.isEmpty()
                && consumerMembers.isEmpty();
    }

    @Nullable
    Head head() {
        return head;
    }

    int epoch() {
        return head == null ? 0 : head.epoch();
    }

    SortedMap<Integer, SharedTopics> topicLists() {
        return Collections.unmodifiableSortedMap(topicLists);
    }

    SortedMap<String, ClassicMember> classicMembers() {
        return Collections.unmodifiableSortedMap(classicMembers);
    }

    SortedMap<String, ConsumerMember> consumerMembers() {
        return Collections.unmodifiableSortedMap(consumerMembers);
    }

    SortedMap<TopicPartition, Offset> offsets() {
        return Collections.unmodifiableSortedMap(offsets);
    }

    boolean hasCopies() {
        return copies > 0;
    }

    /** The partitions whose offsets have the link's tag, in a new set. */
    SortedSet<TopicPartition> copiedBy(String link) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        if (hasCopies()) {
            offsets.forEach((partition, offset) -> {
                if (offset.link().equals(link)) {
                    partitions.add(partition);
                }
            });
        }
        return partitions;
    }

    /** The tags of its offsets, in a new set. */
    SortedSet<String> copyingLinks() {
        SortedSet<String> links = new TreeSet<>();
        if (hasCopies()) {
            offsets.values().stream().filter(Offset::isCopied).forEach(offset -> links.add(offset.link()));
        }
        return links;
    }

    SortedMap<RecordKey, PendingOffset> pending() {
        return Collections.unmodifiableSortedMap(pending);
    }

    /** The pending offsets of all producers for one partition. */
    SortedMap<RecordKey, PendingOffset> pending(TopicPartition partition) {
        return pending.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(pending.subMap(
                        RecordKey.pendingOffset(id, partition, Long.MIN_VALUE), true,
                        RecordKey.pendingOffset(id, partition, Long.MAX_VALUE), true));
    }

    boolean isOwned(PartitionId partition) {
        return owners.containsKey(partition);
    }

    /** The last value of each key. */
    SortedMap<RecordKey, Value> snapshot() {
        SortedMap<RecordKey, Value> values = new TreeMap<>(pending);
        if (head != null) {
            values.put(RecordKey.head(id), head);
        }
        topicLists.forEach((number, names) -> values.put(RecordKey.topicList(id, number), new TopicList(names)));
        classicMembers.forEach((memberId, member) -> values.put(RecordKey.member(id, memberId), member));
        consumerMembers.forEach((memberId, member) -> values.put(RecordKey.member(id, memberId), member));
        offsets.forEach((partition, offset) -> values.put(RecordKey.offset(id, partition), offset));
        if (shares != null) {
            shares.addTo(values, id);
        }
        return values;
    }
}
