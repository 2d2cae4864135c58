/** Queues in the simulator: their workers, and the checks of the rules S1 to S8. */
package io.tidemark.sim.queue;
