package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.client.reassign.internal.Traffic;
import io.tidemark.model.PartitionMove;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Builds each of the {@link Steps} from the planner's parts. Immutable. */
record SingleSteps(ClusterLayout layout, PlacementRules rules, Predicate<String> topics, Steps.Scope scope)
        implements Steps {
    @Override
    public Plan rebuild(Set<Integer> gone) {
        Predicate<ClusterLayout.Partition> due =
                partition -> !Collections.disjoint(gone, partition.state().replicas());
        return repair(due, (draft, entry) -> {
            // A copy must not wait for a second broker that is down: it may be what restores writes.
            entry.mayKeepDownReplicas = true;
            ReplicaChoice choice = new ReplicaChoice(layout, rules, draft);
            entry.origin.stream()
                    .filter(gone::contains)
                    .forEach(broker -> choice.replace(entry, broker, gone, "broker " + broker + " is gone"));
        });
    }

    @Override
    public Plan relieve(List<Excess> disks) {
        Draft draft = draft(scope.footprint());
        ReplicaChoice choice = new ReplicaChoice(layout, rules, draft);
        disks.forEach(disk -> new DiskRelief(draft, choice, disk).relieve());
        return draft.planInOrder(0);
    }

    @Override
    public Plan repairRacks() {
        int racks = layout.racksOf(layout.brokers().keySet());
        Predicate<ClusterLayout.Partition> due = partition -> {
            List<Integer> replicas = partition.state().replicas();
            // A broker that is down may be in the rack that seems to be missing.
            return racks > 1
                    && layout.racksOf(replicas) < Math.min(racks, replicas.size())
                    && replicas.stream().allMatch(layout::isLive);
        };
        return repair(due, (draft, entry) -> new ReplicaChoice(layout, rules, draft).spread(entry));
    }

    @Override
    public Plan shedLeaders(Set<Integer> hot, Traffic sent) {
        Draft draft =
                draft(partition -> Math.round(sent.partitions().apply(partition).daily()));
        TrafficTally tally = new TrafficTally(sent);
        busiestFirst(draft, hot, tally).forEach(new LeaderShedding(draft, tally)::shed);
        return draft.planInOrder(0);
    }

    @Override
    public Plan fill(Set<Integer> receivers, Traffic sent, Traffic received) {
        Draft draft = draft(scope.footprint());
        List<Load> loads = draft.ready().stream()
                .filter(load -> receivers.contains(load.broker))
                .toList();
        new TopicShares(new TrafficShifts(draft, new TrafficTally(sent), new TrafficTally(received))).fill(loads);
        loads.forEach(draft::noteIfFull);
        return draft.planInOrder(0);
    }

    @Override
    public Plan shedLoad(Set<Integer> hot, Traffic sent, Traffic received) {
        Draft draft = draft(
                partition -> Math.round(received.partitions().apply(partition).daily()));
        TrafficShifts shifts = new TrafficShifts(draft, new TrafficTally(sent), new TrafficTally(received));
        busiestFirst(draft, hot, shifts.received()).forEach(from -> new LoadShedding(shifts, from).shed());
        return draft.planInOrder(0);
    }

    @Override
    public long inflow(List<PartitionMove> moves, int atOnce, ToLongFunction<ClusterLayout.Partition> rate) {
        return CopyRate.ofBusiestBroker(moves, atOnce, layout, rate);
    }

    private Plan repair(Predicate<ClusterLayout.Partition> due, BiConsumer<Draft, Entry> step) {
        if (layout.partitions().values().stream().noneMatch(due.and(scope.movable()))) {
            return new Plan(layout.clusterId(), List.of(), List.of(), 0);
        }
        Draft draft = draft(scope.footprint());
        Deque<Entry> left = draft.entries().stream()
                .filter(entry -> entry.isMovable && due.test(entry.partition))
                .sorted(Comparator.comparingInt(
                        entry -> entry.partition.state().isr().size()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!left.isEmpty() && draft.movesLeft() > 0) {
            step.accept(draft, left.remove());
        }
        return draft.planInOrder(left.size());
    }

    private static List<Load> busiestFirst(Draft draft, Set<Integer> brokers, TrafficTally tally) {
        return draft.ready().stream()
                .filter(load -> brokers.contains(load.broker))
                .sorted(tally.quietestFirst().reversed())
                .toList();
    }

    private Draft draft(ToLongFunction<ClusterLayout.Partition> weight) {
        return new Draft(layout, rules, topics, weight, scope);
    }
}
