/** Queues in the simulator: their workers, and the checks of the rules W1 to W8. */
package io.tidemark.sim.queue;
