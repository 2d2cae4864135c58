package io.tidemark.sim.groups;

import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.client.ClientSite;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One group of a run: its live members, and what they have read. */
final class SimGroup {
    final String name;
    final ClientSite site;
    final GroupChecks checks;
    final List<Application> members = new ArrayList<>();

    /** The members that have ended, and of which no late commit has been sent yet. */
    final List<Application> ended = new ArrayList<>();

    /** One line for each time that a member has lost its place. */
    final List<String> fenced = new ArrayList<>();

    private final RunChecks cluster;
    private final SortedMap<TopicPartition, BitSet> delivered = new TreeMap<>();

    /** How often a member has gained or given up a partition. */
    private int changes;

    private boolean isHealed;

    SimGroup(String name, ClientSite site, RunChecks cluster, GroupChecks checks) {
        this.name = name;
        this.site = site;
        this.cluster = cluster;
        this.checks = checks;
    }

    /** The members that are not about to leave. */
    List<Application> staying() {
        return members.stream().filter(member -> !member.isLeaving()).toList();
    }

    /** Those of the run's topic. */
    List<TopicPartition> partitions() {
        return cluster.partitions().stream()
                .filter(each -> each.topic().equals(SimCluster.PARTITION.topic()))
                .toList();
    }

    /** Delivers the committed records from that offset on, and returns the next position. */
    long read(TopicPartition partition, long from) {
        long end = Math.max(from, cluster.durability().committedEnd(partition));
        delivered.computeIfAbsent(partition, unseen -> new BitSet()).set((int) from, (int) end);
        return end;
    }

    void onOwnerChange(TopicPartition partition) {
        changes++;
        checks.checkOwners(partition.partition(), owners(partition));
    }

    /** From now on its members make no trouble of their own. */
    void heal() {
        isHealed = true;
    }

    boolean isHealed() {
        return isHealed;
    }

    int changes() {
        return changes;
    }

    private List<Application> owners(TopicPartition partition) {
        return members.stream().filter(member -> member.owns(partition)).toList();
    }

    /** Whether each partition has one owner, and all members and the coordinator's description agree that nothing is left to do. */
    boolean isStable(Response description) {
        Set<String> described;
        boolean isConverting;
        if (description instanceof ClassicDescription classic && classic.state() == GroupState.STABLE) {
            described = classic.members().keySet();
            isConverting = classic.leader().isEmpty();
        } else if (description instanceof ConsumerDescription group && group.state() == GroupState.STABLE) {
            described = group.members().keySet();
            isConverting = group.members().values().stream().allMatch(ConsumerMember::isGuest);
        } else {
            return false;
        }
        return !isConverting
                && described.equals(members.stream().map(Application::memberId).collect(Collectors.toSet()))
                && members.stream()
                        .allMatch(member -> member.isSettled() && member.epoch() == epochOf(member, description))
                && partitions().stream().allMatch(partition -> owners(partition).size() == 1);
    }

    /** A guest keeps its generation while its partitions stay. */
    private static int epochOf(Application member, Response description) {
        ConsumerMember stored = description instanceof ConsumerDescription group
                ? group.members().get(member.memberId())
                : null;
        return stored != null && stored.isGuest() ? stored.ownership().epoch() : epochOf(description);
    }

    static int epochOf(Response description) {
        return description instanceof ClassicDescription classic
                ? classic.generation()
                : ((ConsumerDescription) description).head().epoch();
    }

    /** The partitions with a committed record that no member has read. */
    List<TopicPartition> undelivered() {
        return partitions().stream()
                .filter(each -> delivered.getOrDefault(each, new BitSet()).nextClearBit(0)
                        < cluster.durability().committedEnd(each))
                .toList();
    }
}
