package io.tidemark.groups.share;

import io.tidemark.groups.share.SharePartition.Holder;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import org.jspecify.annotations.Nullable;

/** A run as its leader knows it: with its holder and deadline. From {@code first} to {@code last} inclusive. */
record Span(long first, long last, State state) {
    static final long NEVER = Long.MAX_VALUE;

    long size() {
        return last - first + 1;
    }

    /** The part of it in a range that overlaps it. */
    Span within(long from, long to) {
        return new Span(Math.max(first, from), Math.min(last, to), state);
    }

    Run toRun(long nowMs) {
        int delayMs = state.phase == Phase.DELAYED
                ? (int) Math.max(0, Math.min(Integer.MAX_VALUE, state.deadlineMs - nowMs))
                : 0;
        String holder = state.holder != null && state.holder.isNative() ? state.holder.id() : "";
        return new Run(first, last, state.deliveries, state.phase.stored, delayMs, holder, state.dead);
    }

    /** A finer form of {@link Status}. */
    enum Phase {
        READY(Status.AVAILABLE),
        DELAYED(Status.AVAILABLE),
        /** Acquired for a response that waits for its save. */
        RESERVED(Status.HELD),
        HELD(Status.HELD),
        /** Delivered by an earlier leader, and not yet renewed at this one. */
        INHERITED(Status.HELD),
        DEAD(Status.DEAD);

        private final Status stored;

        Phase(Status stored) {
            this.stored = stored;
        }
    }

    /**
     * What the records of a span have in common.
     *
     * @param deadlineMs when the lock or delay ends
     */
    record State(
            Phase phase,
            int deliveries,
            long deadlineMs,
            @Nullable Holder holder,
            @Nullable Dead dead) {
        static State ready(int deliveries) {
            return new State(Phase.READY, deliveries, NEVER, null, null);
        }

        static State availableAfter(int deliveries, long delayMs, long nowMs) {
            return delayMs == 0 ? ready(deliveries) : new State(Phase.DELAYED, deliveries, nowMs + delayMs, null, null);
        }

        State heldUntil(long endMs) {
            return new State(Phase.HELD, deliveries, endMs, holder, null);
        }

        boolean isAvailable() {
            return phase.stored == Status.AVAILABLE;
        }

        boolean isDelivered() {
            return phase == Phase.HELD || phase == Phase.INHERITED;
        }

        boolean isDeliveredTo(String member) {
            return isDelivered() && holder != null && holder.id().equals(member);
        }
    }
}
