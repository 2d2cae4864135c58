package io.tidemark.groups.assign;

import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Balances the members' numbers of partitions: in the result, no partition has a subscriber with at least two fewer than
 * its owner. A previous assignment that is balanced stays. With equal subscriptions, as few partitions move as possible.
 */
public final class UniformAssignor implements Assignor {
    @Override
    public String name() {
        return "uniform";
    }

    @Override
    public SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> assign(
            SortedMap<String, Member> members, SortedMap<TopicId, Integer> partitionCounts) {
        Targets targets = new Targets(List.copyOf(members.entrySet()), partitionCounts);
        targets.restorePrevious();
        Map<BitSet, List<Targets.Topic>> bySubscribers = new LinkedHashMap<>();
        for (Targets.Topic topic : targets.topics()) {
            bySubscribers
                    .computeIfAbsent(topic.subscribers(), key -> new ArrayList<>())
                    .add(topic);
        }
        int[] loads = new int[members.size()];
        List<Pool> pools = new ArrayList<>();
        bySubscribers.values().forEach(topics -> pools.add(new Pool(topics, loads)));
        // The pools with the most subscribers come last, because they can best even out what the others leave.
        pools.sort(Comparator.comparingInt(Pool::subscriberCount));
        pools.forEach(Pool::allotUnowned);
        // The level falls in steps so that the most loaded members of all pools give first. Otherwise a member
        // would give too much in one pool and be refilled from another. Each move lowers the sum of the squared
        // loads, so this ends.
        int level = Arrays.stream(loads).max().orElse(0);
        boolean moved = false;
        while (level > 0 || moved) {
            level = level * 7 / 8;
            moved = false;
            for (Pool pool : pools) {
                moved |= pool.balance(level);
            }
        }
        pools.forEach(Pool::chooseOwners);
        return targets.byMember();
    }
}
