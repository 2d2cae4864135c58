/** Mirrors in the simulator: their sources, clients and operator, and the checks of M1 to M8. */
package io.tidemark.sim.mirror;
