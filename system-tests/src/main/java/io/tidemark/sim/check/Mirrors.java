package io.tidemark.sim.check;

import io.tidemark.core.log.Log;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What all machines have of all partitions, as of the last event. */
public final class Mirrors {
    private final Observed observed;
    private final Function<TopicPartition, Cleanup> cleanup;
    // Hashed, since every event looks up each partition several times.
    private final Map<TopicPartition, SortedMap<Integer, ReplicaMirror>> byPartition = new LinkedHashMap<>();
    private final List<Machine> machines;
    private final SortedSet<Integer> restarted = new TreeSet<>();
    private final List<Commit> commitsInEvent = new ArrayList<>();
    private final List<Commit> lastCommits = new ArrayList<>();

    /** What ran on a machine at the last look, and how far it was. */
    private static final class Machine {
        private final int brokerId;
        private final Map<TopicPartition, Followed> followed = new LinkedHashMap<>();
        private @Nullable RunningBroker process;
        private long tasks;

        private Machine(int brokerId) {
            this.brokerId = brokerId;
        }
    }

    private record Followed(ReplicaMirror mirror, LiveReplica replica) {}

    Mirrors(Observed observed, Function<TopicPartition, Cleanup> cleanup) {
        this.observed = observed;
        this.cleanup = cleanup;
        this.machines = observed.brokerIds().stream().map(Machine::new).toList();
    }

    /** The replica on that machine; null if it never had one. */
    public @Nullable ReplicaMirror of(TopicPartition partition, int brokerId) {
        SortedMap<Integer, ReplicaMirror> known = byPartition.get(partition);
        return known == null ? null : known.get(brokerId);
    }

    /** All replicas of the partition that there ever were, by broker id. */
    public Collection<ReplicaMirror> of(TopicPartition partition) {
        SortedMap<Integer, ReplicaMirror> known = byPartition.get(partition);
        return known == null ? List.of() : known.values();
    }

    /** Another replica. */
    void add(ReplicaMirror mirror) {
        byPartition
                .computeIfAbsent(mirror.partition(), unseen -> new TreeMap<>())
                .put(mirror.brokerId(), mirror);
    }

    /** Brokers on whose machine another process runs than at the look before the last one. */
    SortedSet<Integer> restarted() {
        return restarted;
    }

    /** What leaders committed in the last event before their process ended in it. */
    List<Commit> lastCommits() {
        return lastCommits;
    }

    /** Notes what the broker has committed so far in this event. Clients may have been told, and its logs may be unreadable afterwards. */
    public void followCommits(int brokerId) {
        for (Machine machine : machines) {
            if (machine.brokerId == brokerId) {
                machine.followed
                        .values()
                        .forEach(each -> each.mirror.followCommit().ifPresent(commitsInEvent::add));
            }
        }
    }

    /** Looks at the machines on which something ran; answers the replicas that are not what they were, by broker and partition. */
    // One object stands for one life of a process.
    @SuppressWarnings("ReferenceEquality")
    List<ReplicaMirror> follow(Collection<TopicPartition> partitions) {
        List<ReplicaMirror> changed = new ArrayList<>();
        restarted.clear();
        for (Machine machine : machines) {
            RunningBroker process = observed.running(machine.brokerId);
            boolean isNew = process != machine.process;
            machine.process = process;
            if (process != null && (isNew || process.tasks() != machine.tasks)) {
                machine.tasks = process.tasks();
                for (TopicPartition partition : partitions) {
                    follow(process, partition, machine, changed);
                }
            }
            if (isNew && process != null) {
                restarted.add(machine.brokerId);
            } else if (isNew) {
                partitions.forEach(partition -> ended(partition, machine.brokerId));
            }
        }
        lastCommits.clear();
        for (Commit commit : commitsInEvent) {
            if (!commit.replica().isRunning()) {
                lastCommits.add(commit);
            }
        }
        commitsInEvent.clear();
        return changed;
    }

    /** The machine's disk is another one, or empty. */
    void diskGone(int brokerId) {
        for (SortedMap<Integer, ReplicaMirror> known : byPartition.values()) {
            ReplicaMirror mirror = known.get(brokerId);
            if (mirror != null) {
                mirror.logGone();
            }
        }
    }

    private void ended(TopicPartition partition, int brokerId) {
        ReplicaMirror mirror = of(partition, brokerId);
        if (mirror != null) {
            mirror.processEnded();
        }
    }

    private void follow(RunningBroker process, TopicPartition partition, Machine machine, List<ReplicaMirror> changed) {
        Log log = process.log(partition);
        Followed known = machine.followed.get(partition);
        if (log == null) {
            if (known != null) {
                known.mirror.processEnded();
                known.mirror.logGone();
            }
            return;
        }
        if (known == null || !known.replica.isOf(process, log)) {
            known = new Followed(
                    mirror(partition, machine.brokerId), new LiveReplica(observed, process, partition, log));
            machine.followed.put(partition, known);
        }
        known.replica.look();
        if (known.mirror.follow(known.replica, process.processNonce()) && known.mirror.view() != null) {
            changed.add(known.mirror);
        }
    }

    private ReplicaMirror mirror(TopicPartition partition, int brokerId) {
        ReplicaMirror mirror = of(partition, brokerId);
        if (mirror == null) {
            mirror = new ReplicaMirror(partition, brokerId, cleanup.apply(partition));
            add(mirror);
        }
        return mirror;
    }
}
