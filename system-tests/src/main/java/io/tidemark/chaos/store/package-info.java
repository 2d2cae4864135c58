/** The S3 server that holds tiered topics in tests. */
package io.tidemark.chaos.store;
