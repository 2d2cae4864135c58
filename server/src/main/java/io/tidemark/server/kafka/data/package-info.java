/** Kafka's APIs for producers and consumers, translated to and from {@code server.api}. */
package io.tidemark.server.kafka.data;
