package io.tidemark.replication;

import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Bounds the proposals that are on their way; the others wait here in order. A broker that returns catches up in thousands of
 * partitions at once: sent together, their proposals would time out in the controller's queue and be repeated, again and again.
 * Thread-safe; no call leaves while the lock is held.
 */
final class ProposalWindow implements IsrChannel {
    static final int MAX_IN_FLIGHT = 128;

    private final IsrChannel channel;
    private final Scheduler scheduler;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int inFlight;

    ProposalWindow(IsrChannel channel, Scheduler scheduler) {
        this.channel = channel;
        this.scheduler = scheduler;
    }

    @Override
    public void propose(IsrProposal proposal, Consumer<IsrChannel.Answer> onAnswer) {
        Runnable call = () -> channel.propose(proposal, answer -> {
            // Not on this stack: a channel without a controller answers at once.
            leave().ifPresent(next -> scheduler.schedule(Duration.ZERO, next));
            onAnswer.accept(answer);
        });
        if (enter(call)) {
            call.run();
        }
    }

    private synchronized boolean enter(Runnable call) {
        if (inFlight == MAX_IN_FLIGHT) {
            waiting.add(call);
            return false;
        }
        inFlight++;
        return true;
    }

    /** Who takes over the place of a call that was answered. */
    private synchronized Optional<Runnable> leave() {
        if (waiting.isEmpty()) {
            inFlight--;
        }
        return Optional.ofNullable(waiting.poll());
    }
}
