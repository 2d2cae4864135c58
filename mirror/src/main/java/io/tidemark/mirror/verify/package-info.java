/** Compares a mirror with its source. Brokers hash what the two logs hold, and the command line compares the hashes. */
package io.tidemark.mirror.verify;
