package io.tidemark.sim.mirror;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.model.Acks;
import io.tidemark.model.mirror.MirrorChange;

/**
 * A switch that hangs on its way. The operator aborts as {@code promote --abort} does, the source takes writes again, and then it arrives.
 * After it, a producer that knows only of the abort writes to the source.
 */
final class DelayedSwitch {
    private static final int TICKS_WITHOUT_FENCE = 3;

    private final MirrorChange.Switch change;
    private final ControllerCalls controller;
    private final Link link;
    private boolean isCancelled;
    private boolean isLifted;
    private int ticksLeft = TICKS_WITHOUT_FENCE;

    DelayedSwitch(MirrorChange.Switch change, ControllerCalls controller, Link link) {
        this.change = change;
        this.controller = controller;
        this.link = link;
    }

    /** Takes the next step, and returns whether that was the last. */
    boolean tick() {
        if (!isCancelled) {
            controller.ask(
                    new MirrorChange.CancelSwitch(change.link(), change.topics()),
                    answer -> isCancelled = answer instanceof Answer.Done);
        } else if (!isLifted) {
            link.source().unfence(() -> isLifted = true);
        } else if (--ticksLeft == 0) {
            controller.ask(change);
        } else if (ticksLeft < 0) {
            ProducedBatch batch = ProducedBatch.single(
                    MirrorWorkload.PLAIN + "-late",
                    link.cluster().world().clock().wallMs());
            link.clientHistory().newWriter(0, Acks.ALL).produce(link.source().writes(), batch, outcome -> {});
        }
        return ticksLeft < 0;
    }
}
