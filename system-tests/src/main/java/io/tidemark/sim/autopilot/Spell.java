package io.tidemark.sim.autopilot;

/** A condition over time, and whether the controller must know of it. One that is over before it could be seen binds nobody. */
final class Spell {
    private final Awareness awareness;
    private final long aftermathMs;
    private long sinceMs = Long.MAX_VALUE;
    private long bindsUntilMs = Long.MIN_VALUE;

    /** @param aftermathMs for how long it still binds when it has ended */
    Spell(Awareness awareness, long aftermathMs) {
        this.awareness = awareness;
        this.aftermathMs = aftermathMs;
    }

    /** To be called at least at each change. */
    void is(boolean inForce) {
        if (isKnownFor(0)) {
            bindsUntilMs = awareness.nowMs() + aftermathMs;
        }
        sinceMs = inForce ? Math.min(sinceMs, awareness.nowMs()) : Long.MAX_VALUE;
    }

    /** Whether it is in force, and the controller has known that for so long. */
    boolean isKnownFor(long ms) {
        return sinceMs <= awareness.untilMs() - ms;
    }

    boolean binds() {
        return isKnownFor(0) || awareness.nowMs() < bindsUntilMs;
    }
}
