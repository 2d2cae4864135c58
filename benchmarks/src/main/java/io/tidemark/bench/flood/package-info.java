/** A light client beside a flood, in Kafka and Tidemark: {@code benchmarks/flood}. */
package io.tidemark.bench.flood;
