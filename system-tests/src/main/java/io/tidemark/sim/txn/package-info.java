/** Transactions in the simulator: their producers and consumers, and the checks of the rules T1 to T7. */
package io.tidemark.sim.txn;
