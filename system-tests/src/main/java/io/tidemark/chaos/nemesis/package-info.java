/** The faults that can strike a cluster, whom they strike, and how each is healed. */
package io.tidemark.chaos.nemesis;
