package io.tidemark.sim.check;

import io.tidemark.core.config.FlushMode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * When acks=all is answered with success the record is committed, and as many members of the ISR that the leader has confirmed hold
 * it as the state's min ISR says, in sync mode durably (I6, I8, I13). A copy that a disaster took since the record's leader epoch began had
 * been proved, and counts. So does one that a reassignment has taken away since: {@link InSyncHolds} looks at those that remain.
 *
 * <p>The high watermark may pass a record and the leader adopt another state within one event: then the state before it counts. A response for
 * several partitions waits for the slowest, so each state counts in which its broker has led since the request arrived.
 */
final class AckedByEnough implements Invariant {
    private final FlushMode flushMode;

    AckedByEnough(FlushMode flushMode) {
        this.flushMode = flushMode;
    }

    @Override
    public String name() {
        return "AckedByEnough";
    }

    @Override
    public void afterEvent(Look look) {
        for (Acknowledged answer : look.acknowledged()) {
            ReplicaMirror leader = look.mirrors().of(answer.partition(), answer.brokerId());
            // What a process held that ended within the event of its answer was not seen any more.
            if (leader == null || !leader.isRunning()) {
                continue;
            }
            List<PartitionState> states = statesThatCount(look, answer, leader);
            if (states.stream().allMatch(state -> look.binds(answer.partition(), state.leaderEpoch()))) {
                check(look, answer, states);
            }
        }
    }

    private static List<PartitionState> statesThatCount(Look look, Acknowledged answer, ReplicaMirror leader) {
        PartitionState first = answer.atArrival();
        PartitionState last = answer.confirmed();
        List<PartitionState> states = new ArrayList<>();
        Stream.ofNullable(first).forEach(states::add);
        if (first != null && last != null) {
            look.accountable(answer.partition()).recordedBetween(first, last).forEach(states::add);
        }
        states.removeIf(state -> state.leader() != answer.brokerId());
        Stream.of(last, leader.stateBefore()).filter(Objects::nonNull).forEach(states::add);
        return states;
    }

    private void check(Look look, Acknowledged answer, List<PartitionState> states) {
        Optional<BatchMark> batch = look.accountable(answer.partition()).at(answer.offset());
        RecordMark record = batch.map(found -> found.recordAt(answer.offset())).orElse(null);
        if (record == null || !answer.value().equals(record.value())) {
            throw new Violation(
                    name(),
                    "I13: " + text(answer) + ", where "
                            + batch.map(BatchMark::text).orElse("nothing") + " is committed");
        }
        // A batch that its producer repeats may have been committed in an earlier epoch.
        int epoch = batch.orElseThrow().epoch();
        if (states.stream().noneMatch(state -> isEnough(look, answer, epoch, state))) {
            throw new Violation(
                    name(),
                    "I13: " + text(answer) + ", which too few members hold" + durably() + " of what it had confirmed: "
                            + answer.confirmed());
        }
    }

    private boolean isEnough(Look look, Acknowledged answer, int epoch, PartitionState confirmed) {
        long copies = confirmed.isr().stream()
                .filter(member -> holds(look, answer, member.brokerId())
                        || hasLostCopy(look, answer.partition(), member.brokerId(), epoch, confirmed))
                .count();
        return copies >= confirmed.effectiveMinIsr();
    }

    /** Whether the plan has taken a copy that the broker may have proved. */
    private static boolean hasLostCopy(
            Look look, TopicPartition partition, int brokerId, int epoch, PartitionState confirmed) {
        return isCutForDamage(look.mirrors().of(partition, brokerId), confirmed)
                || look.struckSince(partition, brokerId, epoch)
                || look.accountable(partition).isRemovedAfter(confirmed, brokerId);
    }

    /** A damaged replica cuts what it had proved in a recovery or in a later state, of which its leader may know nothing yet. */
    private static boolean isCutForDamage(@Nullable ReplicaMirror mirror, PartitionState confirmed) {
        if (mirror == null || !mirror.wasDamaged()) {
            return false;
        }
        PartitionState adopted = mirror.state();
        return adopted == null || adopted.partitionEpoch() > confirmed.partitionEpoch();
    }

    private boolean holds(Look look, Acknowledged answer, int brokerId) {
        ReplicaMirror mirror = look.mirrors().of(answer.partition(), brokerId);
        if (mirror == null || !mirror.holds(answer.offset(), answer.value())) {
            return false;
        }
        return flushMode == FlushMode.ASYNC || answer.offset() < mirror.forcedEnd();
    }

    private String durably() {
        return flushMode == FlushMode.SYNC ? " durably" : "";
    }

    private static String text(Acknowledged answer) {
        return "broker " + answer.brokerId() + " acknowledged " + answer.value() + "@" + answer.offset() + " of "
                + answer.partition();
    }
}
