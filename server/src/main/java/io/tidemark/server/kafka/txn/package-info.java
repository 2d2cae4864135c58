/** Kafka's APIs of producer ids and transactions, in both versions of KIP-890. */
package io.tidemark.server.kafka.txn;
