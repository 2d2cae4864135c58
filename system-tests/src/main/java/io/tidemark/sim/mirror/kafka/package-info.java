/** A model of a Kafka cluster, as a source of mirrors. It shares no code with the brokers but the types of the messages. */
package io.tidemark.sim.mirror.kafka;
