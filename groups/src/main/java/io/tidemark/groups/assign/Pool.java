package io.tidemark.groups.assign;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The partitions of topics that have the same subscribers. They are interchangeable, so balancing changes only each
 * subscriber's quota, and the partitions are chosen at the end. A slot is an index into the subscribers.
 */
final class Pool {
    private static final Comparator<Load> LIGHTEST_FIRST =
            (a, b) -> a.load != b.load ? a.load - b.load : a.slot - b.slot;

    /** A subscriber's load at the time when it entered a queue. */
    private record Load(int slot, int load) {}

    private final List<Targets.Topic> topics;
    private final int[] subscribers;
    private final int[] loads;
    private final int[] previous;
    private final int[] quotas;
    private int unowned;

    /** Counts the previous owners' partitions into {@code loads}, which is indexed by member and shared by all pools. */
    Pool(List<Targets.Topic> topics, int[] loads) {
        this.topics = topics;
        this.loads = loads;
        subscribers = topics.getFirst().subscribers().stream().toArray();
        previous = new int[subscribers.length];
        for (Targets.Topic topic : topics) {
            for (int owner : topic.owners()) {
                if (owner == Targets.NO_OWNER) {
                    unowned++;
                } else {
                    previous[Arrays.binarySearch(subscribers, owner)]++;
                    loads[owner]++;
                }
            }
        }
        quotas = previous.clone();
    }

    int subscriberCount() {
        return subscribers.length;
    }

    /** Raises the quota of the least loaded subscriber for each partition without an owner. */
    void allotUnowned() {
        Queue<Load> receivers = new PriorityQueue<>(LIGHTEST_FIRST);
        for (int slot = 0; unowned > 0 && slot < subscribers.length; slot++) {
            receivers.add(load(slot));
        }
        for (; unowned > 0; unowned--) {
            receivers.add(changeQuota(receivers.remove().slot, 1));
        }
    }

    /**
     * Moves quota from the most to the least loaded subscriber, while they differ by two or more and the former is above
     * {@code level}. Returns whether any moved.
     */
    boolean balance(int level) {
        int min = Integer.MAX_VALUE;
        int max = 0;
        for (int slot = 0; slot < subscribers.length; slot++) {
            int load = loads[subscribers[slot]];
            min = Math.min(min, load);
            max = quotas[slot] > 0 ? Math.max(max, load) : max;
        }
        if (max - min < 2 || max <= level) {
            return false;
        }
        Queue<Load> donors = new PriorityQueue<>(LIGHTEST_FIRST.reversed());
        Queue<Load> receivers = new PriorityQueue<>(LIGHTEST_FIRST);
        for (int slot = 0; slot < subscribers.length; slot++) {
            int load = loads[subscribers[slot]];
            if (quotas[slot] > 0 && load >= min + 2 && load > level) {
                donors.add(load(slot));
            }
            if (load <= max - 2) {
                receivers.add(load(slot));
            }
        }
        // A donor stays within one of the maximum and a receiver within one of the minimum. So neither changes
        // its role, and its outdated entry in the other queue does no harm.
        while (!donors.isEmpty() && donors.element().load - receivers.element().load >= 2) {
            receivers.add(changeQuota(receivers.remove().slot, 1));
            Load donor = changeQuota(donors.remove().slot, -1);
            if (quotas[donor.slot] > 0 && donor.load > level) {
                donors.add(donor);
            }
        }
        return true;
    }

    /** Makes the owners match the quotas. Deals the free partitions out in turn, which spreads each topic. */
    void chooseOwners() {
        releaseSurplus();
        Queue<Integer> receivers = new ArrayDeque<>();
        int[] missing = new int[subscribers.length];
        for (int slot = 0; slot < subscribers.length; slot++) {
            missing[slot] = quotas[slot] - previous[slot];
            if (missing[slot] > 0) {
                receivers.add(slot);
            }
        }
        for (Targets.Topic topic : topics) {
            int[] owners = topic.owners();
            for (int partition = 0; partition < owners.length; partition++) {
                if (owners[partition] == Targets.NO_OWNER) {
                    int slot = receivers.remove();
                    owners[partition] = subscribers[slot];
                    if (--missing[slot] > 0) {
                        receivers.add(slot);
                    }
                }
            }
        }
    }

    /** Releases a surplus at even intervals, from another start for each owner, so that it is not all of one topic. */
    private void releaseSurplus() {
        int[] progress = new int[subscribers.length];
        Arrays.setAll(progress, slot -> slot % Math.max(1, previous[slot]));
        for (Targets.Topic topic : topics) {
            int[] owners = topic.owners();
            for (int partition = 0; partition < owners.length; partition++) {
                if (owners[partition] == Targets.NO_OWNER) {
                    continue;
                }
                int slot = Arrays.binarySearch(subscribers, owners[partition]);
                progress[slot] += Math.max(0, previous[slot] - quotas[slot]);
                if (progress[slot] >= previous[slot]) {
                    progress[slot] -= previous[slot];
                    owners[partition] = Targets.NO_OWNER;
                }
            }
        }
    }

    private Load changeQuota(int slot, int change) {
        quotas[slot] += change;
        loads[subscribers[slot]] += change;
        return load(slot);
    }

    private Load load(int slot) {
        return new Load(slot, loads[subscribers[slot]]);
    }
}
