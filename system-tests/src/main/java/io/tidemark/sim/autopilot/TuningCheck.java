package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.StoredMove;
import io.tidemark.sim.plan.FleetPlan;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tuning leaves a resting partition alone (A5), and ends (A6). Under steady load each of its reassignments must lower the sum of the
 * squares of the brokers' traffic, by the plan's rates. There are only so many placements, so that cannot go on for ever.
 */
final class TuningCheck {
    /** The drain and a more urgent duty may each cancel a move. */
    private static final int MOST_ATTEMPTS = 3;

    private final SimPlan plan;
    private final Awareness awareness;
    private final long restMs;
    private final SortedMap<TopicPartition, Long> restsUntilMs = new TreeMap<>();
    private final SortedMap<String, Integer> attempts = new TreeMap<>();

    /** @param restMs at least, by the world's clock */
    TuningCheck(SimPlan plan, Awareness awareness, long restMs) {
        this.plan = plan;
        this.awareness = awareness;
        this.restMs = restMs;
    }

    void onDone(StoredMove move) {
        if (move.duty().isEmpty() && !move.move().from().equals(move.move().to())) {
            restsUntilMs.put(move.partition(), awareness.untilMs() + restMs);
        }
    }

    /** ZooKeeper has forgotten the moves since its backup. */
    void onRestore() {
        restsUntilMs.clear();
    }

    void onStored(List<StoredMove> moves, Duty duty, Stored before) {
        for (StoredMove move : moves) {
            MoveRule.A5.require(
                    awareness.nowMs() >= restsUntilMs.getOrDefault(move.partition(), 0L),
                    () -> move + " tunes a partition that an operator has just moved");
            int count = attempts.merge(move.partition() + " " + move.move().to(), 1, Integer::sum);
            MoveRule.A6.require(
                    count <= MOST_ATTEMPTS || !FleetPlan.isSteady(plan),
                    () -> move + " was planned " + count + " times");
        }
        if (duty != Duty.FILL && FleetPlan.isSteady(plan)) {
            SortedMap<TopicPartition, List<Integer>> placement = new TreeMap<>();
            before.states().forEach((partition, state) -> placement.put(partition, state.replicas()));
            SortedMap<Integer, Long> old = traffic(placement, duty);
            moves.forEach(move -> placement.put(move.partition(), move.move().to()));
            SortedMap<Integer, Long> tuned = traffic(placement, duty);
            MoveRule.A6.require(
                    squares(tuned) < squares(old), () -> "traffic goes from " + old + " to " + tuned + " by " + moves);
        }
    }

    /** By broker, the bytes a second that it sends to followers, or those that it receives. */
    private SortedMap<Integer, Long> traffic(SortedMap<TopicPartition, List<Integer>> placement, Duty duty) {
        SortedMap<Integer, Long> traffic = new TreeMap<>();
        placement.forEach((partition, replicas) -> {
            long rate = partition.topic().equals(CargoWriter.TOPIC)
                    ? plan.fleet()
                            .orElseThrow()
                            .cargo()
                            .get(partition.partition())
                            .rate()
                    : 0;
            if (duty == Duty.LEADERS) {
                traffic.merge(replicas.getFirst(), rate * (replicas.size() - 1), Long::sum);
            } else {
                replicas.forEach(id -> traffic.merge(id, rate, Long::sum));
            }
        });
        return traffic;
    }

    private static long squares(SortedMap<Integer, Long> traffic) {
        return traffic.values().stream().mapToLong(rate -> rate * rate).sum();
    }
}
