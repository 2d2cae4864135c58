package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What must hold of every decision, whatever the event was. */
final class DecisionChecks {
    private DecisionChecks() {}

    static void check(ClusterState before, Decision decision) {
        SortedSet<TopicPartition> written = new TreeSet<>();
        for (StateWrite write : decision.writes()) {
            if (write instanceof StateWrite.PutPartitionState put) {
                assertThat(written.add(put.state().partition()))
                        .as("one write for each partition")
                        .isTrue();
                checkPartition(before, decision, put);
            } else if (write instanceof StateWrite.PutIncarnation put) {
                Incarnation old = before.incarnations()
                        .get(put.incarnation().registration().id());
                assertThat(put.expectedVersion()).isEqualTo(old == null ? StateWrite.NO_NODE : old.version());
                assertThat(put.incarnation().number()).isGreaterThanOrEqualTo(old == null ? 1 : old.number());
            } else if (write instanceof StateWrite.PutProducerIds put) {
                assertThat(put.expectedVersion()).isEqualTo(before.producerIds().version());
                assertThat(put.firstId()).isEqualTo(before.producerIds().nextId());
            }
        }
        checkUnwritten(before, decision.next(), written);
        checkOrder(decision.writes());
        checkTotals(decision.next().topicTable());
    }

    /** The totals that follow each change equal a fresh count. */
    private static void checkTotals(TopicTable table) {
        SortedMap<Integer, Integer> replicas = new TreeMap<>();
        table.replicasByBroker().keySet().forEach(broker -> replicas.put(broker, 0));
        long partitions = 0;
        long nameBytes = 0;
        long overrideBytes = 0;
        for (Topic topic : table.byName().values()) {
            partitions += topic.partitions().size();
            nameBytes += ClusterUsage.nameBytes(topic.name());
            overrideBytes += ClusterUsage.overrideBytes(topic.configs());
            for (VersionedState each : topic.partitions().values()) {
                each.state().replicas().forEach(broker -> replicas.merge(broker, 1, Integer::sum));
            }
        }
        assertThat(table.replicasByBroker()).isEqualTo(replicas);
        assertThat(List.of(table.partitions(), table.nameBytes(), table.overrideBytes()))
                .isEqualTo(List.of(partitions, nameBytes, overrideBytes));
    }

    private static void checkPartition(ClusterState before, Decision decision, StateWrite.PutPartitionState put) {
        ClusterState next = decision.next();
        PartitionState now = put.state();
        VersionedState old = Objects.requireNonNull(before.partition(now.partition()));
        assertThat(put.expectedVersion()).isEqualTo(old.version());
        assertThat(next.partition(now.partition())).isEqualTo(new VersionedState(now, old.version() + 1));
        checkEpochs(old.state(), now);
        assertThat(now.controllerEpoch()).isEqualTo(before.controllerEpoch());
        checkReplicas(before, old.state(), now);
        assertThat(now.isr()).isNotEmpty();
        assertThat(now.replicas()).containsAll(now.isrIds());
        assertThat(now.isrIds()).doesNotHaveDuplicates();
        checkLeader(next, old.state(), now);
        checkEligible(old.state(), now, decision.notices());
    }

    /** Only a mirror and a change of the generation skip epochs; generation and loss epoch change only with the leader epoch. */
    private static void checkEpochs(PartitionState old, PartitionState now) {
        if (now.tier().generation() == old.tier().generation() && now.mirror().equals(MirrorState.NONE)) {
            assertThat(now.partitionEpoch()).isEqualTo(old.partitionEpoch() + 1);
        } else {
            assertThat(now.partitionEpoch()).isGreaterThan(old.partitionEpoch());
        }
        if (now.tier().generation() != old.tier().generation()
                || now.tier().lossEpoch() != old.tier().lossEpoch()) {
            assertThat(now.leaderEpoch()).isGreaterThan(old.leaderEpoch());
        }
    }

    /** I21: replicas change by an open move alone, and the origin's go only when all of the target are in sync, or the autopilot's move ends early. */
    private static void checkReplicas(ClusterState before, PartitionState old, PartitionState now) {
        if (now.replicas().equals(old.replicas())) {
            return;
        }
        PartitionMove move = before.reassignments().values().stream()
                .flatMap(each -> each.openMoves().stream())
                .filter(each -> each.partition().equals(now.partition()))
                .findFirst()
                .orElseThrow();
        boolean autopilots = before.reassignments().values().stream()
                .anyMatch(each -> each.isAutopilots() && each.openMoves().contains(move));
        if (autopilots
                && old.isrIds().containsAll(move.from())
                && racks(before, move.from()) > racks(before, move.to())) {
            assertThat(now.replicas()).as("A4: the origin's racks stay").containsAll(move.from());
        } else if (autopilots && move.adding().stream().anyMatch(old::inIsr)) {
            assertThat(now.replicas()).hasSameSizeAs(move.to()).containsAnyElementsOf(move.adding());
            if (!old.isrIds().containsAll(now.replicas())) {
                assertThat(now.replicas()).containsAll(old.isrIds());
                assertThat(old.eligible()).allMatch(member -> now.isReplica(member.brokerId()));
            }
        } else if (!now.replicas().containsAll(move.from())) {
            assertThat(now.replicas()).isEqualTo(move.to());
            assertThat(old.isrIds()).containsAll(move.to());
        }
    }

    private static long racks(ClusterState state, List<Integer> brokers) {
        return brokers.stream()
                .map(id -> state.incarnations().get(id).registration().rack())
                .distinct()
                .count();
    }

    private static void checkLeader(ClusterState next, PartitionState old, PartitionState now) {
        assertThat(now.leaderEpoch()).isGreaterThanOrEqualTo(old.leaderEpoch());
        if (now.leader() != old.leader()) {
            assertThat(now.leaderEpoch()).isGreaterThan(old.leaderEpoch());
        }
        if (now.hasLeader() && now.leaderEpoch() > old.leaderEpoch()) {
            Member entry = now.isr().stream()
                    .filter(member -> member.brokerId() == now.leader())
                    .findFirst()
                    .orElseThrow();
            assertThat(next.registrations()).containsKey(now.leader());
            assertThat(next.departures()).doesNotContainKey(now.leader());
            assertThat(Objects.requireNonNull(next.incarnations().get(now.leader()))
                            .member())
                    .isEqualTo(entry);
        } else if (now.hasLeader()) {
            assertThat(now.isrIds()).contains(now.leader());
        }
    }

    private static void checkEligible(PartitionState old, PartitionState now, List<Notice> notices) {
        if (now.isr().size() >= now.effectiveMinIsr() || now.effectiveMinIsr() < old.effectiveMinIsr()) {
            if (now.isr().size() >= now.effectiveMinIsr() || now.isr().equals(old.isr())) {
                assertThat(now.eligible()).isEmpty();
            }
            return;
        }
        List<Member> expected = new ArrayList<>(old.eligible());
        expected.addAll(old.isr());
        expected.removeIf(member -> now.inIsr(member.brokerId()));
        expected.removeIf(member -> notices.contains(
                new Notice(Notice.Kind.REPLICA_DAMAGED, DamagedReplicas.noticeText(now, member.brokerId()))));
        assertThat(now.eligible()).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static void checkUnwritten(ClusterState before, ClusterState next, SortedSet<TopicPartition> written) {
        next.topics()
                .values()
                .forEach(topic -> topic.partitions().values().forEach(each -> {
                    TopicPartition partition = each.state().partition();
                    VersionedState old = before.partition(partition);
                    if (old != null && !written.contains(partition)) {
                        assertThat(each).as("changed without a write").isEqualTo(old);
                    }
                }));
    }

    private static void checkOrder(List<StateWrite> writes) {
        boolean incarnations = false;
        for (StateWrite write : writes) {
            incarnations |= write instanceof StateWrite.PutIncarnation;
            assertThat(incarnations && write instanceof StateWrite.PutPartitionState)
                    .as("a partition is written before the incarnation that concerns it")
                    .isFalse();
        }
    }
}
