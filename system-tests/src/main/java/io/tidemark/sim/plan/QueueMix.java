package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.plan.MemberPlan.Action;
import io.tidemark.sim.plan.MemberPlan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lays a queue over a finished plan: its workers, and faults that delay, repeat and lose saves and deliveries. */
final class QueueMix {
    private static final int FIRST_WORKER = 400;
    private static final int LONGEST_DELAY_MS = 400;
    private static final int LONGEST_FAULT_MS = 1_200;
    private static final Target COORDINATOR = Target.Role.COORDINATOR;
    private static final Target LEADER = Target.Role.LEADER;

    private final Draw draw;
    private final SeededRandomness random;
    private final int lengthMs;
    private final List<QueuePlan.Worker> workers = new ArrayList<>();

    private QueueMix(SimPlan plan, SeededRandomness random) {
        this.draw = new Draw(random, plan.shape());
        this.random = random;
        this.lengthMs = (int) plan.lengthMs();
    }

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        if (mix.queuesOneIn() == 0 || !random.oneIn(mix.queuesOneIn()) || hasOwnSubject(plan)) {
            return plan;
        }
        QueueMix drawn = new QueueMix(plan, random);
        SimPlan queued = plan.withQueue(Optional.of(drawn.queue()));
        // The first fault of a plan with monitoring may have to be alone.
        return plan.shape().times().unresponsiveMs() > 0
                ? queued
                : queued.withMoreFaults(drawn.faults().stream()
                        .filter(timed -> mix.families().contains(timed.fault().family()))
                        .toList());
    }

    /** The checks of these count on knowing all topics, or all that the offsets topic has. */
    private static boolean hasOwnSubject(SimPlan plan) {
        return plan.mirroring().isPresent()
                || plan.autopilot().isPresent()
                || plan.faults().stream().anyMatch(timed -> timed.fault() instanceof OperatorRequest.Deletions);
    }

    private QueuePlan queue() {
        QueuePlan.Settings settings = new QueuePlan.Settings(
                draw.between(150, 500),
                draw.between(2, 4),
                random.oneIn(3) ? draw.between(3, 8) : draw.between(20, 50),
                random.oneIn(2) ? draw.between(20, 200) : 0,
                random.oneIn(3),
                !random.oneIn(3),
                !random.oneIn(3));
        int seeksAtMs = random.oneIn(4) ? draw.between(lengthMs / 4, 2 * lengthMs / 3) : 0;
        if (seeksAtMs > 0) {
            add(0, new Step(Action.LEAVE, seeksAtMs));
            add(0, new Step(Action.LEAVE, seeksAtMs));
        }
        int fromMs = seeksAtMs == 0 ? 0 : Math.min(lengthMs, seeksAtMs + draw.between(50, 2 * LONGEST_DELAY_MS));
        add(fromMs);
        add(fromMs, new Step(random.oneIn(2) ? Action.LEAVE : Action.DIE, draw.between(fromMs, lengthMs)));
        add(draw.between(fromMs, (fromMs + lengthMs) / 2));
        return new QueuePlan(settings, random.oneIn(3) ? draw.between(1, lengthMs / 2) : 0, seeksAtMs, workers);
    }

    private void add(int startMs, Step... end) {
        List<Step> steps = new ArrayList<>(List.of(new Step(Action.START, startMs)));
        if (random.oneIn(4)) {
            int pauseMs = draw.between(startMs, lengthMs);
            steps.add(new Step(Action.PAUSE, pauseMs));
            steps.add(new Step(Action.RESUME, Math.min(lengthMs, pauseMs + random.nextInt(LONGEST_FAULT_MS))));
        }
        steps.addAll(List.of(end));
        TxnClientPlan.Style style = random.pick(List.of(TxnClientPlan.Style.values()));
        workers.add(new QueuePlan.Worker(FIRST_WORKER + workers.size(), style, draw.between(2, 12), steps));
    }

    private List<TimedFault> faults() {
        Link saves = new Link(LEADER, COORDINATOR);
        int heldMs = random.nextInt(lengthMs);
        MessageKind held = random.oneIn(2) ? MessageKind.SAVE_QUEUE : MessageKind.SAVE_QUEUE_ANSWER;
        return List.of(
                new TimedFault(random.nextInt(lengthMs), onWorkerLink()),
                new TimedFault(
                        random.nextInt(lengthMs),
                        new NetworkFault.Duplicate(
                                saves, draw.permille(), draw.between(1, LONGEST_DELAY_MS), lastsMs())),
                new TimedFault(
                        heldMs,
                        new NetworkFault.Hold(
                                held,
                                held == MessageKind.SAVE_QUEUE ? saves : new Link(COORDINATOR, LEADER),
                                lastsMs())),
                new TimedFault(
                        Math.min(lengthMs, heldMs + random.nextInt(LONGEST_DELAY_MS / 2)),
                        random.oneIn(4)
                                ? new ProcessFault.Crash(COORDINATOR, draw.downMs())
                                : new OperatorRequest.Transfer(Target.Role.FOLLOWER)));
    }

    private SimFault onWorkerLink() {
        Target worker = new Target.Host(random.pick(workers).id());
        Link link = random.oneIn(2) ? new Link(worker, LEADER) : new Link(LEADER, worker);
        return switch (random.nextInt(4)) {
            case 0 -> new NetworkFault.Cut(link, draw.lastsMs());
            case 1 -> new NetworkFault.Slow(link, draw.between(1, LONGEST_DELAY_MS), lastsMs());
            default -> new NetworkFault.Drop(link, draw.permille(), lastsMs());
        };
    }

    private int lastsMs() {
        return draw.between(LONGEST_DELAY_MS / 2, LONGEST_FAULT_MS);
    }
}
