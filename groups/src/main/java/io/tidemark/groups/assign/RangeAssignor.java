package io.tidemark.groups.assign;

import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Gives each subscriber one contiguous range of each topic. Topics with the same subscribers and the same number of
 * partitions are split alike, so a member can join their records by key.
 */
public final class RangeAssignor implements Assignor {
    /** A static member gets a new member id when it restarts, so it is ordered by its instance id. */
    private static final Comparator<Map.Entry<String, Member>> STATIC_FIRST = Comparator.comparing(
            member -> member.getValue().instanceId(), Comparator.nullsLast(Comparator.<String>naturalOrder()));

    @Override
    public String name() {
        return "range";
    }

    @Override
    public SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> assign(
            SortedMap<String, Member> members, SortedMap<TopicId, Integer> partitionCounts) {
        List<Map.Entry<String, Member>> ordered = new ArrayList<>(members.entrySet());
        ordered.sort(STATIC_FIRST); // Stable: the others stay in the order of their member ids.
        Targets targets = new Targets(ordered, partitionCounts);
        for (Targets.Topic topic : targets.topics()) {
            int[] subscribers = topic.subscribers().stream().toArray();
            int[] owners = topic.owners();
            int start = 0;
            for (int i = 0; i < subscribers.length; i++) {
                int end = start + owners.length / subscribers.length + (i < owners.length % subscribers.length ? 1 : 0);
                Arrays.fill(owners, start, end, subscribers[i]);
                start = end;
            }
        }
        return targets.byMember();
    }
}
