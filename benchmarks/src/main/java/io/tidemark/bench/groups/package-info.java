/** Consumer groups and transactions beside Kafka's, through Kafka's client: {@code benchmarks/groups}. */
package io.tidemark.bench.groups;
