/** Finds threads and disks of this broker that make no progress. */
package io.tidemark.server.health;
