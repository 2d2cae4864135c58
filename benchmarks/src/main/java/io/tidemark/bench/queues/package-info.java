/** Queues beside Kafka's share groups (benchmarks/queues.md). */
package io.tidemark.bench.queues;
