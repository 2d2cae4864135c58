/** Follows a source's topics, partitions, settings and ACLs, and watches it after a promotion. */
package io.tidemark.mirror.sync;
