package io.tidemark.groups.assign;

import io.tidemark.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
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
        new Targets(ordered, partitionCounts)
                .topics().stream()
                        .max(Comparator.comparingInt(topic -> topic.owners().length))
                        .ifPresent(largest -> keepRanges(ordered, largest));
        Targets targets = new Targets(ordered, partitionCounts);
        targets.topics().forEach(RangeAssignor::split);
        return targets.byMember();
    }

    private static void split(Targets.Topic topic) {
        int[] subscribers = topic.subscribers().stream().toArray();
        int[] owners = topic.owners();
        int start = 0;
        for (int i = 0; i < subscribers.length; i++) {
            int end = start + owners.length / subscribers.length + (i < owners.length % subscribers.length ? 1 : 0);
            Arrays.fill(owners, start, end, subscribers[i]);
            start = end;
        }
    }

    /**
     * Reorders the topic's dynamic subscribers, so that each gets the range with the middle of its previous one if that is free. In the
     * order of their ids, replacing one member would shift the ranges of all between the old id and the new one.
     */
    private static void keepRanges(List<Map.Entry<String, Member>> ordered, Targets.Topic topic) {
        split(topic);
        BitSet free = new BitSet();
        topic.subscribers().stream()
                .filter(place -> ordered.get(place).getValue().instanceId() == null)
                .forEach(free::set);
        Queue<Map.Entry<String, Member>> unplaced = new ArrayDeque<>();
        for (Map.Entry<String, Member> member :
                free.stream().mapToObj(ordered::get).toList()) {
            int place = previousPlace(member.getValue(), topic);
            if (place != Targets.NO_OWNER && free.get(place)) {
                free.clear(place);
                ordered.set(place, member);
            } else {
                unplaced.add(member);
            }
        }
        free.stream().forEach(place -> ordered.set(place, unplaced.remove()));
    }

    private static int previousPlace(Member member, Targets.Topic topic) {
        SortedSet<Integer> previous = member.previous().get(topic.id());
        int middle = previous == null || previous.isEmpty() ? -1 : (previous.first() + previous.last()) / 2;
        return middle >= 0 && middle < topic.owners().length ? topic.owners()[middle] : Targets.NO_OWNER;
    }
}
