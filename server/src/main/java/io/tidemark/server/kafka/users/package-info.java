/** Kafka's calls for SCRAM credentials (KIP-554). */
package io.tidemark.server.kafka.users;
