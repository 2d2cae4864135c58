/** Consumer groups in the simulator: their members, an observer, and the checks of the rules G1 to G6. */
package io.tidemark.sim.groups;
