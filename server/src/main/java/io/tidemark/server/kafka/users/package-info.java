/** Kafka's calls for SCRAM credentials (KIP-554) and quotas. */
package io.tidemark.server.kafka.users;
