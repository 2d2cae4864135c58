package io.tidemark.sim.plan;

import io.tidemark.client.producer.ProducerConfig.Idempotence;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Acks;
import io.tidemark.model.AutopilotStatus.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Makes one broker slow for a whole run, and puts the plan's other faults after its demotion. Few plans get this, because the verdict
 * takes four seconds of busy partitions.
 */
final class SlowBrokerMix {
    private static final int PLANS_ONE_IN = 150;
    private static final int THRESHOLD_MS = 10;
    private static final int UNRESPONSIVE_MS = 840;
    private static final int DEMOTED_BY_MS = 4_300;

    /** In most plans it leads partition 2. Brokers 1 and 2 lead the busy partitions 0 and 1, and report it. */
    private static final Target SLOW = new Target.Host(3);

    private static final int BUSY_CLIENTS = 6;
    private static final int BUSY_RATE = 130;
    private static final int QUIET_RATE = 10;

    /** Above the ids of the producers that groups and tiers add. */
    private static final int FIRST_CLIENT = 120;

    private SlowBrokerMix() {}

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        // The first fault of a plan with monitoring may have to be alone.
        if (!mix.families().containsAll(List.of(FaultFamily.NETWORK, FaultFamily.OPERATOR))
                || mix.steps() == 0
                || plan.shape().times().unresponsiveMs() > 0
                || !chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        // With fsyncs each sample takes longer, and a follower has to be later to stand out.
        int scale = plan.shape().flush() == FlushMode.SYNC ? 2 : 1;
        int demotedMs = scale * DEMOTED_BY_MS;
        int lengthMs = demotedMs + (int) plan.lengthMs();
        int delayMs = scale * draw.between(3 * THRESHOLD_MS, 4 * THRESHOLD_MS);
        List<TimedFault> all = new ArrayList<>();
        IntStream.rangeClosed(1, plan.shape().brokers())
                .mapToObj(Target.Host::new)
                .filter(other -> !other.equals(SLOW))
                .forEach(other ->
                        all.add(new TimedFault(0, new NetworkFault.Slow(new Link(SLOW, other), delayMs, lengthMs))));
        plan.faults().forEach(timed -> all.add(new TimedFault(timed.atMs() + demotedMs, timed.fault())));
        return plan.withFaults(all)
                .withMoreFaults(ofOperator(draw, demotedMs, lengthMs))
                .withLengthMs(lengthMs)
                .withClients(IntStream.rangeClosed(0, BUSY_CLIENTS)
                        .mapToObj(number -> client(number, BUSY_RATE / scale))
                        .toList())
                .withShape(plan.shape().withUnresponsiveMs(scale * UNRESPONSIVE_MS))
                .withAutopilot(Optional.of(AutopilotPlan.of(Mode.REPAIR).withSlowMs(THRESHOLD_MS)));
    }

    /** Whether it has changed the plan. A mirror or a quota would leave such a plan too few batches for a verdict. */
    static boolean isIn(SimPlan plan) {
        return plan.autopilot().filter(autopilot -> autopilot.slowMs() > 0).isPresent();
    }

    private static ClientPlan client(int number, int busyRate) {
        int rate = number < BUSY_CLIENTS ? busyRate : QUIET_RATE;
        return new ClientPlan(FIRST_CLIENT + number, Acks.ALL, Idempotence.ON, 2 * number / BUSY_CLIENTS, rate);
    }

    /** In some plans the slow broker is needed at first, or the operator calls it back. */
    private static List<TimedFault> ofOperator(Draw draw, int demotedMs, int lengthMs) {
        int atMs = draw.between(demotedMs, lengthMs);
        return switch (draw.chance().nextInt(4)) {
            case 0 ->
                List.of(
                        new TimedFault(
                                0, new OperatorRequest.MinIsr(draw.shape().brokers())),
                        new TimedFault(
                                demotedMs,
                                new OperatorRequest.MinIsr(draw.shape().minInsyncReplicas())));
            case 1 -> List.of(new TimedFault(atMs, new OperatorRequest.AutopilotMode(Mode.ADVISE)));
            default -> List.of();
        };
    }
}
