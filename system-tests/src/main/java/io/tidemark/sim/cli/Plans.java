package io.tidemark.sim.cli;

import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.SimPlan;
import java.util.Optional;

/**
 * A plan for each seed.
 *
 * @param sequence that every seed plays, under the mix's rules; empty if seeds draw from the mix
 */
record Plans(Mix mix, Optional<RareSequence> sequence) {
    SimPlan of(long seed) {
        return sequence.map(fixed -> fixed.plan(seed, mix.rules())).orElseGet(() -> FaultMix.draw(seed, mix));
    }

    Plans with(Mix other) {
        return new Plans(other, sequence);
    }

    /** The options that ask for them; empty for the ordinary mix. */
    String words() {
        return (sequence.map(fixed -> "--sequence " + fixed + " ").orElse("") + MixOptions.words(mix)).strip();
    }
}
