package io.tidemark.sim.check;

import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A reassignment never lowers the number of in-sync copies below min(origin, target) (I21), stated without a look at the code that
 * decides. In each write:
 *
 * <pre>
 *   replicas come                   as adding ones, out of sync
 *   replicas of the origin go       all who remain were in sync, validly; or, in the autopilot's move, a new one was and none who goes
 *                                   was counted on
 *   adding replicas go (a cancel)   the origin remains, in its order; if one who goes was counted on, min ISR valid members remain
 *   any replica goes                the leader epoch rises, and those who remain keep their places
 *   a copy is to be deleted         never that of a replica
 * </pre>
 */
final class CopiesKept implements Invariant {
    @Override
    public String name() {
        return "CopiesKept";
    }

    @Override
    public void afterEvent(Look look) {
        look.steps().forEach(step -> check(step, look.endsMoveOfAutopilot(step)));
    }

    void check(StateStep step, boolean ofAutopilot) {
        PartitionState before = step.before();
        PartitionState after = step.after();
        require(
                Collections.disjoint(after.replicas(), after.movement().deleting()),
                step,
                "a replica is to be deleted");
        if (before == null || step.isOfRestore()) {
            return;
        }
        require(
                after.replicas().stream().allMatch(id -> before.isReplica(id) || after.isCatchingUp(id)),
                step,
                "a new replica is counted on");
        if (!after.replicas().containsAll(before.replicas())) {
            checkRemoval(step, before, after, ofAutopilot);
        }
    }

    private void checkRemoval(StateStep step, PartitionState before, PartitionState after, boolean ofAutopilot) {
        List<Member> staying = before.isr().stream()
                .filter(member -> after.isReplica(member.brokerId()))
                .toList();
        long valid = staying.stream().filter(step::isValid).count();
        require(after.isr().equals(staying), step, "the in-sync set changes beside the replicas");
        require(after.leaderEpoch() > before.leaderEpoch(), step, "a replica goes within a leader epoch");
        boolean countedOn = Stream.concat(before.isr().stream(), before.eligible().stream())
                .anyMatch(member -> !after.isReplica(member.brokerId()));
        if (after.replicas().equals(before.replicas().subList(0, before.replicationFactor()))) {
            require(!countedOn || valid >= after.effectiveMinIsr(), step, "a cancel drops copies that records rest on");
        } else {
            boolean mayEndEarly = ofAutopilot
                    && !countedOn
                    && before.movement().adding().stream().anyMatch(after::inIsr);
            require(
                    mayEndEarly || valid == after.replicas().size(),
                    step,
                    "old replicas go before the target is in sync");
        }
    }

    private void require(boolean holds, StateStep step, String what) {
        if (!holds) {
            throw new Violation(name(), "I21: " + what + ": " + step.after() + " after " + step.before());
        }
    }
}
