/** Kafka's wire protocol: a server's side of every API, and a client's side of those that a link calls. No I/O, no dependencies. */
package io.tidemark.kafka.wire;
