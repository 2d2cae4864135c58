package io.tidemark.groups;

import io.tidemark.groups.ShareRecords.ShareMember;
import io.tidemark.groups.Topics.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The partitions of a queue's members. Kafka's clients divide each topic evenly, and share partitions only if they outnumber them: they fetch
 * from all their leaders at once, and hold all that they get. Tidemark's client asks leaders in turn, so it gets every partition.
 */
final class ShareAssignment {
    private final Topics topics;
    /** The ids of Kafka's clients, in order, by topic. */
    private final Map<String, List<String>> subscribers = new HashMap<>();

    private final Map<SortedSet<String>, SortedSet<PartitionId>> ofNativeMembers = new HashMap<>();

    ShareAssignment(SortedMap<String, ShareMember> members, Topics topics) {
        this.topics = topics;
        members.forEach((id, member) -> {
            if (!member.isNative()) {
                member.topics()
                        .forEach(name -> subscribers
                                .computeIfAbsent(name, first -> new ArrayList<>())
                                .add(id));
            }
        });
    }

    SortedSet<PartitionId> of(String id, ShareMember member) {
        return member.isNative()
                ? ofNativeMembers.computeIfAbsent(member.topics(), first -> compute(id, member))
                : compute(id, member);
    }

    private SortedSet<PartitionId> compute(String id, ShareMember member) {
        SortedSet<PartitionId> partitions = new TreeSet<>();
        for (String name : member.topics()) {
            Topic topic = topics.byName().get(name);
            if (topic != null) {
                List<String> ids = member.isNative() ? List.of(id) : Objects.requireNonNull(subscribers.get(name));
                // Each topic begins at another member, so that the remainders do not all go to the same one.
                long rank = Math.floorMod(Collections.binarySearch(ids, id) + (long) name.hashCode(), ids.size());
                int first = (int) (rank * topic.partitionCount() / ids.size());
                int end = (int) ((rank + 1) * topic.partitionCount() / ids.size());
                IntStream.range(first, Math.min(topic.partitionCount(), Math.max(first + 1, end)))
                        .forEach(partition -> partitions.add(new PartitionId(topic.id(), partition)));
            }
        }
        return partitions;
    }
}
