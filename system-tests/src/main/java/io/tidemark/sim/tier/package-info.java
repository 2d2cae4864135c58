/** Tiered topics in the simulator: their clients, their operator, and the checks of R1 to R10. */
package io.tidemark.sim.tier;
