package io.tidemark.sim.queue;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.ClientLife;
import io.tidemark.sim.plan.MemberPlan;
import io.tidemark.sim.plan.QueuePlan;
import java.time.Duration;
import java.util.Objects;

/** A process that works on the queue's records: it takes its time, sometimes more than a lock, and fails some of them. */
abstract class Worker {
    private static final int POISON_ONE_IN = 23;
    private static final int FAILED_ONE_IN = 12;
    private static final int REJECTED_ONE_IN = 25;
    private static final int SLOW_ONE_IN = 8;
    private static final int QUICK_MS = 40;

    final SimQueue queue;
    final QueueChecks checks;
    final QueuePlan.Worker plan;
    final ClientLife life;
    final SeededRandomness random;

    private boolean isStarted;
    private boolean isLeaving;

    Worker(SimQueue queue, QueueChecks checks, QueuePlan.Worker plan) {
        this.queue = queue;
        this.checks = checks;
        this.plan = plan;
        this.life = new ClientLife(queue.site, plan.id(), 1);
        this.random = life.threads().randomness();
    }

    abstract String memberId();

    abstract void start();

    /** Ends with the death of the process. */
    abstract void leave();

    void die() {
        life.die();
    }

    final boolean isWorking() {
        return isStarted && !isLeaving && life.threads().isAlive();
    }

    final void take(MemberPlan.Action action) {
        queue.note(() -> "worker " + plan.id() + " (" + memberId() + "): " + action);
        switch (action) {
            case START -> {
                isStarted = true;
                life.soon(this::start);
            }
            case PAUSE -> life.threads().pause();
            case RESUME -> life.threads().resume();
            case LEAVE -> {
                if (isWorking()) {
                    isLeaving = true;
                    life.soon(this::leave);
                }
            }
            case DIE -> die();
        }
    }

    /** How long the records of one poll take. */
    final int workMs() {
        if (queue.isHealed) {
            return 0;
        }
        return random.nextInt(random.oneIn(SLOW_ONE_IN) ? 2 * queue.settings.lockMs() : QUICK_MS);
    }

    final Acknowledgement.Type process(TopicPartition partition, RecordMark record, int count) {
        OffsetHistory.Delivery delivery = checks.onSeen(memberId(), partition, record, count);
        if (Objects.hashCode(record.value()) % POISON_ONE_IN == 0 || (!queue.isHealed && random.oneIn(FAILED_ONE_IN))) {
            return Acknowledgement.Type.RELEASE;
        }
        delivery.isDecided = true;
        return random.oneIn(REJECTED_ONE_IN) ? Acknowledgement.Type.REJECT : Acknowledgement.Type.ACCEPT;
    }

    final void after(int delayMs, Runnable task) {
        var _ = life.after(Duration.ofMillis(delayMs), task);
    }
}
