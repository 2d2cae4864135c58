/** Kafka's APIs that a queue's members send to leaders, translated to and from {@code server.api}. Those of the coordinator are in {@code groups}. */
package io.tidemark.server.kafka.share;
