/** The ports between a replica and its tiered storage. Not part of the API. */
package io.tidemark.replication.internal.tier;
