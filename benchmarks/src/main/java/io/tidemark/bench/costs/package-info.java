/** What one request costs the brokers of Kafka and Tidemark, in counts: {@code benchmarks/costs}. */
package io.tidemark.bench.costs;
