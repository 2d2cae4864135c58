/** Reads of tiered records, through a cache. */
package io.tidemark.tiering.read;
