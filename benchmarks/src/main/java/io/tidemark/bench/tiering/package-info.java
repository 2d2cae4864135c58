/** Tiered storage, beside untiered topics and beside Kafka's. */
package io.tidemark.bench.tiering;
