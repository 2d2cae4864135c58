/** SASL mechanisms of the Kafka listener. They see tokens only; the listener carries those over the wire. */
package io.tidemark.server.kafka.sasl;
