package io.tidemark.sim.check;

import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Every valid member of the ISR that ZooKeeper records, and every valid eligible member, holds all that was ever committed (I6, I7,
 * I8, I11, I12): each of them may be elected at any moment.
 *
 * <p>An entry that no longer says anything about the disk is not looked at: one of another incarnation, or whose record is about a
 * process that ran before the machine's last disaster.
 */
final class InSyncHolds implements Invariant {
    private final Map<TopicPartition, Map<Integer, HeldBatches>> held = new LinkedHashMap<>();
    private final Map<TopicPartition, LongSupplier> tierEnds = new LinkedHashMap<>();

    /** Where each tiered log ended when its broker last started. */
    private final Map<TopicPartition, Map<Integer, Long>> recoveredEnds = new LinkedHashMap<>();

    private final Excuses excuses;

    InSyncHolds(Excuses excuses) {
        this.excuses = excuses;
    }

    void tiered(TopicPartition partition, LongSupplier tierEnd) {
        tierEnds.put(partition, tierEnd);
    }

    @Override
    public String name() {
        return "InSyncHolds";
    }

    @Override
    public void afterEvent(Look look) {
        look.mirrors().restarted().forEach(brokerId -> onStart(look, brokerId));
        for (TopicPartition partition : look.partitions()) {
            PartitionState state = look.recorded(partition);
            if (state != null
                    && look.binds(partition, state.leaderEpoch())
                    && !look.accountable(partition).isRecordStale()) {
                check(look, state, state.isr(), "in sync");
                check(look, state, state.eligible(), "eligible");
            }
        }
    }

    private void onStart(Look look, int brokerId) {
        for (TopicPartition partition : tierEnds.keySet()) {
            ReplicaMirror replica = look.mirrors().of(partition, brokerId);
            if (replica != null) {
                recoveredEndsOf(partition).put(brokerId, replica.end());
            }
        }
    }

    private Map<Integer, Long> recoveredEndsOf(TopicPartition partition) {
        return recoveredEnds.computeIfAbsent(partition, unseen -> new LinkedHashMap<>());
    }

    private void check(Look look, PartitionState state, List<Member> members, String role) {
        for (Member member : members) {
            if (isValid(look, member)) {
                check(look, state, member, role);
            }
        }
    }

    private void check(Look look, PartitionState state, Member member, String role) {
        TopicPartition partition = state.partition();
        Accountable committed = look.accountable(partition);
        ReplicaMirror mirror = look.mirrors().of(partition, member.brokerId());
        if (mirror == null) {
            if (committed.owesAny()) {
                throw new Violation(name(), "I6: broker " + member + " is " + role + " without a log of " + partition);
            }
            return;
        }
        // A mirror restarts at its start offset before its next role, and a crash in that may leave it with nothing.
        Optional<BatchMark> missing = held.computeIfAbsent(partition, unseen -> new LinkedHashMap<>())
                .computeIfAbsent(member.brokerId(), unseen -> new HeldBatches())
                .firstMissing(mirror, committed, state.mirror().startOffset());
        if (missing.isPresent() && !excusesRestart(state, mirror, committed)) {
            throw new Violation(
                    name(),
                    "I6: broker " + member + " is " + role + " in " + state + " without the committed "
                            + missing.get().text() + " of epoch "
                            + missing.get().epoch() + ", its log ends at "
                            + mirror.end());
        }
    }

    /**
     * After a loss, a replica restarts at its tier's end before it leads (R4), and a crash in that leaves a prefix of its log. {@link LeaderHolds}
     * sees that the restart is repeated.
     */
    private boolean excusesRestart(PartitionState state, ReplicaMirror replica, Accountable committed) {
        LongSupplier tierEnd = tierEnds.get(state.partition());
        return excuses.useIf(
                Excuse.INTERRUPTED_RESTART,
                tierEnd != null
                        && committed.excusedBatches() > 0
                        && state.tier().lossEpoch() >= 0
                        && Objects.equals(recoveredEndsOf(state.partition()).get(replica.brokerId()), replica.end())
                        && new HeldBatches()
                                .firstMissing(replica, committed, tierEnd.getAsLong())
                                .isEmpty());
    }

    private static boolean isValid(Look look, Member member) {
        RecordedLife life = look.life(member.brokerId());
        return life != null
                && life.incarnation() == member.incarnation()
                && !look.struckSinceStartOf(member.brokerId(), life.processNonce());
    }
}
