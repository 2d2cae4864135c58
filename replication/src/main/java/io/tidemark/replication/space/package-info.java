/** The floors of free space at which replicas stop writing, before a full disk stops the broker. */
package io.tidemark.replication.space;
