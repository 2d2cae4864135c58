/** Carries a schedule out: starts cluster and workload, strikes, heals and drains. */
package io.tidemark.chaos.run;
