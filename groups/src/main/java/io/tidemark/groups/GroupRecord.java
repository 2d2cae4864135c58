package io.tidemark.groups;

import io.tidemark.groups.share.SharePolicy;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record of the offsets topic. Nobody may change a collection after passing it to, or getting it from, a record, an event or a response.
 *
 * @param value null for a tombstone
 */
public record GroupRecord(RecordKey key, @Nullable Value value) {
    /** The {@code emptySinceMs} of a group that has members. */
    public static final long NOT_EMPTY = -1;

    /** An upper bound of the encoded size, with a share of the batch's header. The encoding must stay within it. */
    public long size() {
        return 128 + sizeOf(key.group()) + sizeOf(key.name()) + (value == null ? 0 : value.size());
    }

    static long sizeOf(@Nullable String text) {
        return text == null ? 0 : 8L + text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static long sizeOfAll(@Nullable Collection<String> texts) {
        if (texts instanceof SharedTopics) {
            return 32;
        }
        return texts == null ? 0 : texts.stream().mapToLong(GroupRecord::sizeOf).sum();
    }

    /**
     * Names a group's head, one of its lists of topics, members or offsets, or a producer's last transaction, which has the empty group id.
     *
     * @param name the member id, the topic of an offset, the topic id of a queue's state, or the link that the group has moved from; empty for a head
     * @param partition of an offset or a state, or the number of a list of topics; otherwise 0
     * @param producerId of a pending offset or an ended transaction; otherwise 0
     */
    public record RecordKey(String group, Kind kind, String name, int partition, long producerId)
            implements Comparable<RecordKey> {
        private static final Comparator<RecordKey> ORDER = Comparator.comparing(RecordKey::group)
                .thenComparing(RecordKey::kind)
                .thenComparing(RecordKey::name)
                .thenComparingInt(RecordKey::partition)
                .thenComparingLong(RecordKey::producerId);

        /** What the value is. Both protocols use the same keys. */
        public enum Kind {
            HEAD,
            /** Before the members, so that a load has their lists. */
            TOPIC_LIST,
            MEMBER,
            OFFSET,
            PENDING_OFFSET,
            ENDED_TRANSACTION,
            MOVED,
            /** Before the states, so that the deletion of a group takes it after them. */
            SHARE_BASE,
            SHARE_STATE
        }

        public RecordKey(String group, Kind kind, String name, int partition) {
            this(group, kind, name, partition, 0);
        }

        public static RecordKey head(String group) {
            return new RecordKey(group, Kind.HEAD, "", 0);
        }

        public static RecordKey topicList(String group, int number) {
            return new RecordKey(group, Kind.TOPIC_LIST, "", number);
        }

        public static RecordKey member(String group, String memberId) {
            return new RecordKey(group, Kind.MEMBER, memberId, 0);
        }

        public static RecordKey offset(String group, TopicPartition partition) {
            return new RecordKey(group, Kind.OFFSET, partition.topic(), partition.partition());
        }

        public static RecordKey pendingOffset(String group, TopicPartition partition, long producerId) {
            return new RecordKey(group, Kind.PENDING_OFFSET, partition.topic(), partition.partition(), producerId);
        }

        public static RecordKey endedTransaction(long producerId) {
            return new RecordKey("", Kind.ENDED_TRANSACTION, "", 0, producerId);
        }

        public static RecordKey moved(String group, String link) {
            return new RecordKey(group, Kind.MOVED, link, 0);
        }

        public static RecordKey shareState(String group, PartitionId partition) {
            return new RecordKey(group, Kind.SHARE_STATE, partition.topic().toString(), partition.partition());
        }

        public static RecordKey shareBase(String group, PartitionId partition) {
            return new RecordKey(group, Kind.SHARE_BASE, partition.topic().toString(), partition.partition());
        }

        /** Of a queue's state or base. */
        public PartitionId partitionId() {
            return new PartitionId(TopicId.parse(name), partition);
        }

        /** Of an offset, pending or not. */
        public TopicPartition topicPartition() {
            return new TopicPartition(name, partition);
        }

        @Override
        public int compareTo(RecordKey other) {
            return ORDER.compare(this, other);
        }
    }

    /** What is stored under a key. */
    public sealed interface Value {
        long size();
    }

    /** What is stored of a group as a whole. A group that only ever had offsets has no head. */
    public sealed interface Head extends Value {
        /** The generation or group epoch. It keeps counting when the group changes its protocol. */
        int epoch();

        /** Wall time, or {@link GroupRecord#NOT_EMPTY}. */
        long emptySinceMs();
    }

    /** The last generation that got an assignment, or became empty. Protocol and leader of an empty group are empty strings, as is the leader of one that has just become classic. */
    public record ClassicHead(int epoch, String protocolType, String protocol, String leader, long emptySinceMs)
            implements Head {
        @Override
        public long size() {
            return 32 + sizeOf(protocolType) + sizeOf(protocol) + sizeOf(leader);
        }
    }

    /**
     * The head of a KIP-848 group.
     *
     * @param targetEpoch the group epoch for which the members' targets were computed
     * @param topicsHash of the ids and partition counts of the subscribed topics at that time
     */
    public record ConsumerHead(int epoch, int targetEpoch, String assignor, long topicsHash, long emptySinceMs)
            implements Head {
        @Override
        public long size() {
            return 48 + sizeOf(assignor);
        }

        /** The same targets, in an epoch that is not below this one. They must be current. */
        ConsumerHead atLeast(int next) {
            return next <= epoch ? this : new ConsumerHead(next, next, assignor, topicsHash, emptySinceMs);
        }
    }

    /** What only a queue stores. */
    public sealed interface ShareValue extends Value
            permits ShareHead, ShareRecords.ShareMember, ShareRecords.Progress, ShareRecords.Base {}

    /**
     * The head of a queue.
     *
     * @param chosen what its settings last said; the start is empty if they chose none
     * @param isNativeFirst whether its first member was Tidemark's client, which makes {@code earliest} the default start
     */
    public record ShareHead(int epoch, long topicsHash, SharePolicy chosen, boolean isNativeFirst, long emptySinceMs)
            implements Head, ShareValue {
        @Override
        public long size() {
            return 48 + sizeOf(chosen.start()) + ShareRecords.sizeOf(chosen.deadLetters());
        }
    }

    /** Names that members refer to; see {@link SharedTopics}. */
    public record TopicList(SortedSet<String> names) implements Value {
        @Override
        public long size() {
            return 16 + names.stream().mapToLong(GroupRecord::sizeOf).sum();
        }
    }

    /** Where a member's requests come from. */
    public record Client(String id, String host) {
        long size() {
            return sizeOf(id) + sizeOf(host);
        }
    }

    /**
     * A protocol that a classic member supports.
     *
     * @param topics the subscription, if the caller could read it from the metadata; null protects the offsets of all topics
     */
    public record Protocol(
            String name, Bytes metadata, @Nullable SortedSet<String> topics) {
        /** A consumer's metadata begins with a version, and then the array of its topics. */
        static final int TOPICS_START = Short.BYTES;

        /** As it is stored: shared topics leave an empty array in the metadata. */
        public Protocol withoutSharedNames() {
            return topics instanceof SharedTopics
                    ? withList(SharedTopics.reference(SharedTopics.numberOf(topics)))
                    : this;
        }

        /** For a protocol whose topics are shared. */
        Protocol withList(SharedTopics list) {
            return new Protocol(
                    name, metadata.replacing(TOPICS_START, TOPICS_START + sharedBytes(), list.encoded()), list);
        }

        private int sharedBytes() {
            return topics instanceof SharedTopics list ? list.encoded().size() : 0;
        }

        long size() {
            return 16 + sizeOf(name) + metadata.size() - sharedBytes() + sizeOfAll(topics);
        }
    }

    /** A classic member, with its protocols in order of preference. */
    public record ClassicMember(
            Client client,
            @Nullable String instanceId,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            List<Protocol> protocols,
            Bytes assignment)
            implements Value {
        @Override
        public long size() {
            return 32
                    + client.size()
                    + sizeOf(instanceId)
                    + assignment.size()
                    + protocols.stream().mapToLong(Protocol::size).sum();
        }

        ClassicMember withAssignment(Bytes next) {
            return new ClassicMember(client, instanceId, sessionTimeoutMs, rebalanceTimeoutMs, protocols, next);
        }

        ClassicMember withProtocols(List<Protocol> next) {
            return new ClassicMember(client, instanceId, sessionTimeoutMs, rebalanceTimeoutMs, next, assignment);
        }

        @Nullable
        Protocol protocol(String name) {
            return protocols.stream()
                    .filter(p -> p.name().equals(name))
                    .findFirst()
                    .orElse(null);
        }
    }

    /**
     * A regular expression, empty for none, and the topics that match it and that the member may describe.
     *
     * @param viewer the principal whose rights selected the topics; empty if no ACLs apply to it; null if that is unknown
     */
    public record ResolvedPattern(
            String regex,
            SortedSet<String> topics,
            @Nullable String viewer) {
        public static final ResolvedPattern NONE = new ResolvedPattern("", Collections.emptySortedSet());

        public ResolvedPattern(String regex, SortedSet<String> topics) {
            this(regex, topics, null);
        }

        ResolvedPattern withTopics(SortedSet<String> next) {
            return new ResolvedPattern(regex, next, viewer);
        }

        /** Equal for patterns that match the same topics at any time. */
        ResolvedPattern unresolved() {
            return withTopics(Collections.emptySortedSet());
        }
    }

    /** What a KIP-848 member asks for. A change starts a new group epoch. */
    public record Subscription(
            SortedSet<String> topics,
            ResolvedPattern pattern,
            @Nullable String assignor) {
        SortedSet<String> allTopics() {
            if (topics.isEmpty() || pattern.topics().isEmpty()) {
                return topics.isEmpty() ? pattern.topics() : topics;
            }
            SortedSet<String> all = new TreeSet<>(topics);
            all.addAll(pattern.topics());
            return all;
        }

        Stream<SortedSet<String>> topicSets() {
            return Stream.of(topics, pattern.topics());
        }

        Subscription with(ResolvedPattern next) {
            return new Subscription(topics, next, assignor);
        }

        /** Whether they differ at most in the pattern's viewer. */
        boolean asksForSameAs(Subscription other) {
            return equals(
                    other.with(new ResolvedPattern(other.pattern.regex(), other.pattern.topics(), pattern.viewer())));
        }

        long size() {
            return sizeOfAll(topics)
                    + sizeOf(pattern.regex())
                    + sizeOfAll(pattern.topics())
                    + sizeOf(pattern.viewer())
                    + sizeOf(assignor);
        }
    }

    /**
     * What a KIP-848 member holds. Each partition maps to the member epoch in which the member got it (KIP-1251).
     *
     * @param epoch -2 while a static member is away
     * @param previousEpoch the epoch of the request that moved it to {@code epoch}
     * @param revoking what it must give up, and has not yet confirmed
     * @param grantedAt the sequence of the last heartbeat whose response assigned a partition that it did not list; else 0
     */
    public record Ownership(
            int epoch,
            int previousEpoch,
            SortedMap<PartitionId, Integer> assigned,
            SortedMap<PartitionId, Integer> revoking,
            long grantedAt) {
        static final Ownership NONE = new Ownership(0, 0, Collections.emptySortedMap(), Collections.emptySortedMap());

        public Ownership(
                int epoch,
                int previousEpoch,
                SortedMap<PartitionId, Integer> assigned,
                SortedMap<PartitionId, Integer> revoking) {
            this(epoch, previousEpoch, assigned, revoking, 0);
        }

        Ownership withGrantedAt(long sequence) {
            return sequence == grantedAt ? this : new Ownership(epoch, previousEpoch, assigned, revoking, sequence);
        }

        boolean heldSince(PartitionId partition, int memberEpoch) {
            Integer since = assigned.containsKey(partition) ? assigned.get(partition) : revoking.get(partition);
            return since != null && since <= memberEpoch;
        }

        Stream<PartitionId> held() {
            return Stream.concat(assigned.keySet().stream(), revoking.keySet().stream());
        }
    }

    /** What a KIP-848 group keeps of a member that speaks the classic protocol, as in a {@link ClassicMember}. */
    public record Guest(int sessionTimeoutMs, List<Protocol> protocols) {
        long size() {
            return 16 + protocols.stream().mapToLong(Protocol::size).sum();
        }
    }

    /**
     * A member of a KIP-848 group.
     *
     * @param guest null unless it speaks the classic protocol
     */
    public record ConsumerMember(
            Client client,
            @Nullable String instanceId,
            @Nullable String rackId,
            int rebalanceTimeoutMs,
            Subscription subscription,
            SortedSet<PartitionId> target,
            Ownership ownership,
            @Nullable Guest guest)
            implements Value {
        /** One that speaks KIP-848. */
        public ConsumerMember(
                Client client,
                @Nullable String instanceId,
                @Nullable String rackId,
                int rebalanceTimeoutMs,
                Subscription subscription,
                SortedSet<PartitionId> target,
                Ownership ownership) {
            this(client, instanceId, rackId, rebalanceTimeoutMs, subscription, target, ownership, null);
        }

        public boolean isGuest() {
            return guest != null;
        }

        /** None unless it is a guest. */
        List<Protocol> protocols() {
            return guest == null ? List.of() : guest.protocols();
        }

        Stream<SortedSet<String>> topicSets() {
            return Stream.concat(
                    subscription.topicSets(), protocols().stream().flatMap(each -> Stream.ofNullable(each.topics())));
        }

        /** With the instance id and the partitions of the other. */
        ConsumerMember inPlaceOf(ConsumerMember old) {
            return new ConsumerMember(
                    client, old.instanceId, rackId, rebalanceTimeoutMs, subscription, old.target, old.ownership, guest);
        }

        ConsumerMember withProtocols(List<Protocol> next) {
            Guest changed = guest == null ? null : new Guest(guest.sessionTimeoutMs(), next);
            return new ConsumerMember(
                    client, instanceId, rackId, rebalanceTimeoutMs, subscription, target, ownership, changed);
        }

        @Override
        public long size() {
            long partitions = (long) target.size()
                    + ownership.assigned().size()
                    + ownership.revoking().size();
            long fixed = (ownership.grantedAt() == 0 ? 64 : 76) + (guest == null ? 0 : guest.size());
            return fixed + client.size() + sizeOf(instanceId) + sizeOf(rackId) + subscription.size() + 40 * partitions;
        }

        ConsumerMember with(Subscription next) {
            return new ConsumerMember(client, instanceId, rackId, rebalanceTimeoutMs, next, target, ownership, guest);
        }

        ConsumerMember with(SortedSet<PartitionId> nextTarget, Ownership next) {
            return new ConsumerMember(
                    client, instanceId, rackId, rebalanceTimeoutMs, subscription, nextTarget, next, guest);
        }
    }

    /**
     * A committed offset. {@code commitTimeMs} is wall time.
     *
     * @param link that copies it from its source; empty for the group's own
     */
    public record Offset(long offset, int leaderEpoch, String metadata, long commitTimeMs, TopicId topicId, String link)
            implements Value {
        /** The group's own. */
        public Offset(long offset, int leaderEpoch, String metadata, long commitTimeMs, TopicId topicId) {
            this(offset, leaderEpoch, metadata, commitTimeMs, topicId, "");
        }

        public boolean isCopied() {
            return !link.isEmpty();
        }

        Offset with(String nextLink, long nextTimeMs) {
            return new Offset(offset, leaderEpoch, metadata, nextTimeMs, topicId, nextLink);
        }

        @Override
        public long size() {
            return 48 + sizeOf(metadata) + (isCopied() ? sizeOf(link) : 0);
        }
    }

    /**
     * The group has moved here, so the link copies its offsets no more.
     *
     * @param hadOffsets false if the source had none; the mark then lasts only as long as the group
     */
    public record Moved(boolean hadOffsets) implements Value {
        @Override
        public long size() {
            return 16;
        }
    }

    /**
     * An offset that takes effect if its transaction commits.
     *
     * @param number of the transaction
     * @param order greater than that of the partition's other pending offsets when it was written
     */
    public record PendingOffset(Offset offset, long number, long order) implements Value {
        @Override
        public long size() {
            return 48 + offset.size();
        }
    }

    /** The number of the producer's last marker in this partition of the offsets topic. */
    public record EndedTransaction(long number) implements Value {
        @Override
        public long size() {
            return 24;
        }
    }
}
