package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Guest;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Subscription;
import io.tidemark.groups.Topics.Topic;
import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Translates between a classic member and the guest that stands for it in a KIP-848 group. */
final class GuestMembers {
    private static final String RANGE = "range";

    /** Their user data only helps them to assign. That of another assignor may be something that the application needs. */
    private static final List<String> REPLACEABLE =
            List.of(RANGE, "roundrobin", "sticky", "cooperative-sticky", "RoundRobinAssigner");

    private GuestMembers() {}

    /** Without partitions. Refuses with {@code error} unless the coordinator can do the work of this protocol's assignor. */
    static ConsumerMember of(ClassicMember member, Protocol protocol, GroupError error) {
        Optional<ConsumerBytes> subscription = ConsumerBytes.subscription(protocol.metadata());
        Optional<ConsumerBytes> assignment = ConsumerBytes.assignment(member.assignment());
        SortedSet<String> topics = protocol.topics();
        if (topics == null || subscription.isEmpty() || assignment.isEmpty()) {
            throw new Refusal(error, "a member with group.protocol=classic has a malformed subscription or assignment");
        }
        Refusal.unless(
                REPLACEABLE.contains(protocol.name())
                        || !(subscription.get().hasUserData()
                                || assignment.get().hasUserData()),
                error,
                "a member with group.protocol=classic has a custom assignor with user data, so the group cannot mix"
                        + " protocols; stop all members to change it");
        return new ConsumerMember(
                member.client(),
                member.instanceId(),
                null,
                member.rebalanceTimeoutMs(),
                new Subscription(topics, ResolvedPattern.NONE, protocol.name().equals(RANGE) ? RANGE : null),
                Collections.emptySortedSet(),
                Ownership.NONE,
                new Guest(member.sessionTimeoutMs(), member.protocols()));
    }

    /** What it still read when it last joined: nothing, if it is eager. A client may report that under only one of its protocols. */
    static SortedSet<PartitionId> owned(ConsumerMember guest, Topics topics) {
        SortedSet<PartitionId> owned = new TreeSet<>();
        subscriptions(guest).forEach(each -> owned.addAll(each.resolve(topics)));
        return owned;
    }

    /** As SyncGroup returns it. Refuses if it has a topic that is gone or not subscribed, which the next join takes away. */
    static Bytes assignment(ConsumerMember guest, Topics topics) {
        SortedMap<TopicId, SortedSet<Integer>> byId =
                PartitionId.byTopic(guest.ownership().assigned().keySet());
        SortedMap<String, SortedSet<Integer>> byName = new TreeMap<>();
        for (String name : guest.subscription().topics()) {
            Topic topic = topics.byName().get(name);
            SortedSet<Integer> numbers = topic == null ? null : byId.get(topic.id());
            if (numbers != null) {
                byName.put(name, numbers);
            }
        }
        Refusal.unless(byName.size() == byId.size(), ClassicHost.REJOIN.error(), ClassicHost.REJOIN.message());
        return subscriptions(guest).findFirst().orElseThrow().assign(byName);
    }

    static ClassicMember toClassic(ConsumerMember guest, Topics topics) {
        return new ClassicMember(
                guest.client(),
                guest.instanceId(),
                Objects.requireNonNull(guest.guest()).sessionTimeoutMs(),
                guest.rebalanceTimeoutMs(),
                guest.protocols(),
                assignment(guest, topics));
    }

    private static Stream<ConsumerBytes> subscriptions(ConsumerMember guest) {
        return guest.protocols().stream().flatMap(each -> ConsumerBytes.subscription(each.metadata()).stream());
    }
}
