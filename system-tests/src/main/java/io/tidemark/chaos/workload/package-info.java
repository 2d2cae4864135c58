/** The producers and consumers of a run: the client that ships, with everything it is told recorded as a history. */
package io.tidemark.chaos.workload;
