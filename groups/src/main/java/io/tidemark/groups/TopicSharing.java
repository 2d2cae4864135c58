package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Subscription;
import io.tidemark.groups.GroupRecord.TopicList;
import io.tidemark.groups.GroupRecord.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Replaces the copies of topic names in the members of one change by {@link SharedTopics}, and collects the lists that are new. */
final class TopicSharing {
    /** Up to this many bytes of copies a group's members keep their own, which a release that knows no lists can read too. */
    static final long MAX_COPIES_BYTES = 1 << 20;

    /** A shorter list is smaller than a record for it would be. */
    private static final long MIN_LIST_BYTES = 256;

    private final StoredGroup group;
    private final long memberCount;
    private final List<SharedTopics> added = new ArrayList<>();

    /** @param memberCount without a member that is joining */
    TopicSharing(StoredGroup group, int memberCount) {
        this.group = group;
        this.memberCount = memberCount + 1L;
    }

    /** To write before, or with, the members. */
    List<GroupRecord> newLists() {
        return added.stream()
                .map(list -> new GroupRecord(
                        RecordKey.topicList(group.id, SharedTopics.numberOf(list)), new TopicList(list)))
                .toList();
    }

    Subscription share(Subscription subscription) {
        return new Subscription(share(subscription.topics()), share(subscription.pattern()), subscription.assignor());
    }

    ResolvedPattern share(ResolvedPattern pattern) {
        return pattern.withTopics(share(pattern.topics()));
    }

    /** Leaves a protocol as it is unless its metadata is a consumer's subscription. */
    List<Protocol> share(List<Protocol> protocols) {
        List<Protocol> shared = new ArrayList<>();
        for (Protocol protocol : protocols) {
            SortedSet<String> topics = protocol.topics();
            // The names are in each protocol's metadata, and beside it.
            SharedTopics list = topics == null
                    ? null
                    : listFor(topics, 2 * protocols.size()).orElse(null);
            int end = list == null ? -1 : endOfTopics(protocol.metadata());
            // Names that are not UTF-8 have grown in decoding, and could not be given back.
            if (list != null && end >= Protocol.TOPICS_START + list.encoded().size()) {
                keep(list);
                shared.add(new Protocol(
                        protocol.name(),
                        protocol.metadata().replacing(Protocol.TOPICS_START, end, list.encoded()),
                        list));
            } else {
                shared.add(protocol);
            }
        }
        return List.copyOf(shared);
    }

    private SortedSet<String> share(SortedSet<String> topics) {
        Optional<SharedTopics> list = topics instanceof SharedTopics ? Optional.empty() : listFor(topics, 1);
        list.ifPresent(this::keep);
        return list.isPresent() ? list.get() : topics;
    }

    /** The group's list of these names, or else a new one if copies would be too large. */
    private Optional<SharedTopics> listFor(SortedSet<String> topics, int copiesInAMember) {
        Optional<SharedTopics> known = Stream.concat(group.topicLists().values().stream(), added.stream())
                .filter(list -> list.equals(topics))
                .findFirst();
        if (known.isPresent()) {
            return known;
        }
        long bytes = new TopicList(topics).size();
        return bytes < MIN_LIST_BYTES || bytes * copiesInAMember * memberCount <= MAX_COPIES_BYTES
                ? Optional.empty()
                : Optional.of(new SharedTopics(nextNumber(), topics));
    }

    private int nextNumber() {
        int last = group.topicLists().isEmpty() ? 0 : group.topicLists().lastKey();
        return last + added.size() + 1;
    }

    private void keep(SharedTopics list) {
        if (SharedTopics.numberOf(list) == nextNumber()) {
            added.add(list);
        }
    }

    /** Where the array of names in a consumer's metadata ends; -1 if it has none. */
    private static int endOfTopics(Bytes metadata) {
        ByteBuffer in = ByteBuffer.wrap(metadata.toArray());
        int end = Protocol.TOPICS_START + Integer.BYTES;
        for (int left = end > in.limit() ? 0 : in.getInt(Protocol.TOPICS_START); left > 0; left--) {
            if (end + Short.BYTES > in.limit()) {
                return -1;
            }
            end += Short.BYTES + Short.toUnsignedInt(in.getShort(end));
        }
        return end > in.limit() ? -1 : end;
    }

    /** Whether the group has every list that a decoded member refers to. */
    static boolean hasListsOf(Value value, StoredGroup group) {
        Stream<SortedSet<String>> sets = Stream.empty();
        if (value instanceof ClassicMember member) {
            sets = member.protocols().stream().map(Protocol::topics).filter(Objects::nonNull);
        } else if (value instanceof ConsumerMember member) {
            sets = member.topicSets();
        }
        return sets.allMatch(topics ->
                !(topics instanceof SharedTopics) || group.topicLists().containsKey(SharedTopics.numberOf(topics)));
    }

    /**
     * Gives a decoded member the names of its lists.
     *
     * @throws IllegalArgumentException if the group lacks one
     */
    static Value linked(Value value, StoredGroup group) {
        if (value instanceof ClassicMember member) {
            return member.withProtocols(linked(member.protocols(), group));
        } else if (value instanceof ConsumerMember member) {
            Subscription old = member.subscription();
            return member.withProtocols(linked(member.protocols(), group))
                    .with(new Subscription(
                            linked(old.topics(), group),
                            old.pattern().withTopics(linked(old.pattern().topics(), group)),
                            old.assignor()));
        }
        return value;
    }

    private static List<Protocol> linked(List<Protocol> protocols, StoredGroup group) {
        return protocols.stream()
                .map(each -> each.topics() instanceof SharedTopics list ? each.withList(stored(list, group)) : each)
                .toList();
    }

    private static SortedSet<String> linked(SortedSet<String> topics, StoredGroup group) {
        return topics instanceof SharedTopics list ? stored(list, group) : topics;
    }

    private static SharedTopics stored(SharedTopics reference, StoredGroup group) {
        SharedTopics list = group.topicLists().get(SharedTopics.numberOf(reference));
        if (list == null) {
            throw new IllegalArgumentException("the log is damaged: a member's list of topics is missing");
        }
        return list;
    }

    /** Reads a list once, however many members have it. */
    static SortedSet<String> union(Stream<SortedSet<String>> subscriptions) {
        Set<Integer> seen = new HashSet<>();
        SortedSet<String> all = new TreeSet<>();
        subscriptions
                .filter(topics -> !(topics instanceof SharedTopics) || seen.add(SharedTopics.numberOf(topics)))
                .forEach(topics -> all.addAll(topics));
        return all;
    }
}
