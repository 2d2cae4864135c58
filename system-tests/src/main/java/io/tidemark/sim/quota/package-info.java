/** Quotas in a run: their operator, the connections that wait for them, and their check. */
package io.tidemark.sim.quota;
