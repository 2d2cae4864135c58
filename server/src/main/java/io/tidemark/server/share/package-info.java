/** The side of queues that runs on a partition's leader: share sessions, deliveries, saves at the coordinator, and dead letters. */
package io.tidemark.server.share;
