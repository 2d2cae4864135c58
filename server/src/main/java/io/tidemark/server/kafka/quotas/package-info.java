/** Kafka's calls for quotas (KIP-546). */
package io.tidemark.server.kafka.quotas;
