package io.tidemark.client.reassign;

import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A placement under construction, which tracks each broker's load. It holds only targets that the rules allow. Not
 * thread-safe.
 */
final class Draft {
    /** Interleaves topics among equal sizes, so that no broker gets a whole topic. */
    private static final Comparator<Entry> SMALLEST_FIRST = Comparator.<Entry>comparingLong(entry -> entry.weight)
            .thenComparingLong(entry -> entry.sizeBytes)
            .thenComparingInt(entry -> entry.partition.name().partition())
            .thenComparing(entry -> entry.partition.name());

    private final ClusterLayout layout;
    private final PlacementRules rules;
    private final List<Entry> entries;
    private final Map<Integer, Load> loads = new HashMap<>();
    private final SortedMap<TopicPartition, Plan.Problem> problems = new TreeMap<>();
    private final List<Load> ready;

    /** In the order of their first change. */
    private final Set<Entry> touched = new LinkedHashSet<>();

    /** A partition and where it is to be; changed by {@link #assign} alone. */
    static final class Entry {
        final ClusterLayout.Partition partition;
        final List<Integer> origin;
        final long sizeBytes;
        /** What balancing evens out: its size, or the bytes per second that it takes in. */
        final long weight;

        /** What a new replica takes on its disk in the end. */
        final long footprint;

        final boolean isMovable;
        boolean mayKeepDownReplicas;
        List<Integer> target;
        private String reason = "";

        private Entry(
                ClusterLayout.Partition partition, long sizeBytes, long weight, long footprint, boolean isMovable) {
            this.footprint = footprint;
            this.isMovable = isMovable;
            this.partition = partition;
            this.weight = weight;
            this.sizeBytes = sizeBytes;
            this.origin = partition.state().replicas();
            this.target = origin;
        }

        boolean isLedBy(Load load) {
            return target.getFirst() == load.broker;
        }

        boolean isChanged() {
            return !target.equals(origin);
        }
    }

    /** A broker's share of the draft's partitions after all moves. */
    static final class Load {
        final int broker;
        final String rack;
        final boolean isReady;
        final NavigableSet<Entry> replicas = new TreeSet<>(SMALLEST_FIRST);
        int leaders;
        long weight;
        private Incoming incoming = Incoming.NOTHING;
        private final ClusterLayout.@Nullable Broker live;

        /** By rack, whether any of its replicas could go there when that was first asked. */
        private final Map<String, Boolean> offers = new HashMap<>();

        private Load(ClusterLayout layout, int broker) {
            this.live = layout.brokers().get(broker);
            this.rack = layout.rackOf(broker);
            this.isReady = layout.isReady(broker);
            this.broker = broker;
        }

        /** Of the replicas that pass the test, the one whose weight is nearest to the wanted. */
        Optional<Entry> nearest(long wanted, Predicate<Entry> test) {
            if (replicas.isEmpty()) {
                return Optional.empty();
            }
            Entry probe = new Entry(replicas.first().partition, wanted, wanted, 0, false);
            return Stream.of(replicas.headSet(probe, false).descendingSet(), replicas.tailSet(probe, true))
                    .flatMap(side -> first(side, test).stream())
                    .min(Comparator.comparingLong(entry -> Math.abs(entry.weight - wanted)));
        }

        // A stream of a subset may count its elements first.
        private static Optional<Entry> first(Set<Entry> entries, Predicate<Entry> test) {
            for (Entry entry : entries) {
                if (test.test(entry)) {
                    return Optional.of(entry);
                }
            }
            return Optional.empty();
        }
    }

    Draft(
            ClusterLayout layout,
            PlacementRules rules,
            Predicate<String> topics,
            ToLongFunction<ClusterLayout.Partition> weight,
            Steps.Scope scope) {
        this.layout = layout;
        this.rules = rules;
        this.entries = layout.partitions().values().stream()
                .filter(partition -> topics.test(partition.name().topic()))
                .map(partition -> new Entry(
                        partition,
                        partition.sizeBytes(),
                        weight.applyAsLong(partition),
                        scope.footprint().applyAsLong(partition),
                        scope.movable().test(partition)))
                .sorted(SMALLEST_FIRST.reversed())
                .toList();
        this.ready = layout.brokers().keySet().stream()
                .filter(layout::isReady)
                .map(this::load)
                .toList();
        entries.forEach(this::book);
    }

    /** Largest first: those are the hardest to find room for. */
    List<Entry> entries() {
        return entries;
    }

    Load load(int broker) {
        return loads.computeIfAbsent(broker, id -> new Load(layout, id));
    }

    /** The brokers that may get replicas, by id. */
    List<Load> ready() {
        return ready;
    }

    /** Whether balancing may touch it: a partition with a replica down is left alone. */
    boolean isSettled(Entry entry) {
        return entry.isMovable && objection(entry, entry.target).isEmpty();
    }

    /** How many more partitions one reassignment could move. */
    int movesLeft() {
        return ReassignmentSpec.MAX_MOVES - touched.size();
    }

    boolean hasRoom(Entry entry, Load load) {
        return admits(load, incomingWith(entry, load));
    }

    /** False if no replica may shift this way. It spares a search of all replicas for each pair of brokers. */
    boolean mayGive(Load from, Load to) {
        return admits(to, to.incoming.with(0))
                && from.offers.computeIfAbsent(
                        to.rack,
                        rack -> from.replicas.stream()
                                .anyMatch(entry -> entry.isMovable && keepsRacks(entry, from, to)));
    }

    /**
     * Whether balancing may give one broker's replica to another. It never reduces the number of racks, even with a
     * waiver.
     */
    boolean mayShift(Entry entry, Load from, Load to) {
        return entry.isMovable
                && (hasRoom(entry, to) || (entry.isChanged() && entry.origin.contains(to.broker)))
                && !entry.target.contains(to.broker)
                && keepsRacks(entry, from, to)
                && objection(entry, replaced(entry.target, from.broker, to.broker))
                        .isEmpty();
    }

    private boolean keepsRacks(Entry entry, Load from, Load to) {
        boolean loses = !from.rack.isEmpty();
        boolean gains = !to.rack.isEmpty();
        for (int broker : entry.target) {
            if (broker != from.broker) {
                String rack = load(broker).rack;
                loses &= !rack.equals(from.rack);
                gains &= !rack.equals(to.rack);
            }
        }
        return gains || !loses;
    }

    /** Makes one of its brokers the preferred leader. */
    void prefer(Entry entry, int leader, String reason) {
        List<Integer> target = new ArrayList<>(entry.target);
        Collections.swap(target, 0, target.indexOf(leader));
        assign(entry, target, reason);
    }

    /** Gives one broker's replica to another; one that gets its own replica back gets its position too. */
    void shift(Entry entry, Load from, Load to, String reason) {
        List<Integer> target = replaced(entry.target, from.broker, to.broker);
        if (entry.origin.contains(to.broker)) {
            Collections.swap(target, target.indexOf(to.broker), entry.origin.indexOf(to.broker));
        }
        assign(entry, target, reason);
    }

    /** Takes the target, or notes why the rules forbid it. */
    void assign(Entry entry, List<Integer> target, String reason) {
        if (target.equals(entry.target)) {
            return;
        }
        objection(entry, target).ifPresentOrElse(why -> refuse(entry, why), () -> {
            entry.reason = entry.isChanged() ? entry.reason : reason;
            entry.target.forEach(broker -> load(broker).replicas.remove(entry));
            count(entry, -1);
            entry.target = List.copyOf(target);
            book(entry);
            touched.add(entry);
        });
    }

    void refuse(Entry entry, String why) {
        problems.put(entry.partition.name(), new Plan.Problem(entry.partition.name(), why));
    }

    /** Forgets a refusal, since the goal was reached without that partition. */
    void excuse(Entry entry) {
        problems.remove(entry.partition.name());
    }

    /** Notes why the broker cannot take even the lightest partition that it lacks, if it got none. */
    void noteIfFull(Load load) {
        for (int i = entries.size() - 1; i >= 0 && load.incoming.replicas() == 0; i--) {
            Entry entry = entries.get(i);
            if (entry.isMovable
                    && !entry.target.contains(load.broker)
                    && !problems.containsKey(entry.partition.name())) {
                refusal(entry, load).ifPresent(why -> refuse(entry, why));
                return;
            }
        }
    }

    /** The moves in the order in which they were found. */
    Plan planInOrder(int deferred) {
        return plan(touched.stream(), deferred);
    }

    Plan plan() {
        return plan(touched.stream().sorted(Comparator.comparing(entry -> entry.partition.name())), 0);
    }

    private Plan plan(Stream<Entry> ordered, int deferred) {
        List<Plan.Move> moves = ordered.filter(Entry::isChanged)
                .map(entry -> new Plan.Move(entry.partition.moveTo(entry.target), entry.sizeBytes, entry.reason))
                .toList();
        return new Plan(layout.clusterId(), moves, List.copyOf(problems.values()), deferred);
    }

    /** A mutable copy with one broker in the position of another. */
    static List<Integer> replaced(List<Integer> replicas, int from, int to) {
        List<Integer> copy = new ArrayList<>(replicas);
        copy.set(copy.indexOf(from), to);
        return copy;
    }

    private Optional<String> objection(Entry entry, List<Integer> target) {
        return rules.objectionGiven(layout, entry.partition, target, broker -> refusal(entry, load(broker)));
    }

    private Optional<String> refusal(Entry entry, Load load) {
        boolean stays = entry.origin.contains(load.broker) && (load.live != null || entry.mayKeepDownReplicas);
        return stays ? Optional.empty() : rules.refusal(layout, load.broker, incomingWith(entry, load));
    }

    private boolean admits(Load load, Incoming incoming) {
        return load.live != null && rules.admits(load.live, incoming);
    }

    private static Incoming incomingWith(Entry entry, Load load) {
        boolean booked = entry.isChanged() && entry.target.contains(load.broker) && !entry.origin.contains(load.broker);
        return booked ? load.incoming : load.incoming.with(entry.footprint);
    }

    private void book(Entry entry) {
        entry.target.forEach(broker -> load(broker).replicas.add(entry));
        count(entry, 1);
    }

    private void count(Entry entry, int sign) {
        load(entry.target.getFirst()).leaders += sign;
        for (int broker : entry.target) {
            Load load = load(broker);
            load.weight += sign * entry.weight;
            if (!entry.origin.contains(broker)) {
                load.incoming = sign > 0 ? load.incoming.with(entry.footprint) : load.incoming.without(entry.footprint);
            }
        }
    }
}
