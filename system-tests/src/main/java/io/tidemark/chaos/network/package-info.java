/** The links between the hosts of a run, and what can be done to them. */
package io.tidemark.chaos.network;
