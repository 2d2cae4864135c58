/** Kafka's wire protocol, as a server needs it: requests are read and responses written. No I/O, no dependencies. */
package io.tidemark.kafka.wire;
