/** The client process of the comparison: the same measuring code over Kafka's client and over Tidemark's. */
package io.tidemark.bench.probe;
