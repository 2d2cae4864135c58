/**
 * One class for each API, with its codec and the records of its request and response. Components have the names of the fields
 * in Kafka's message definitions. A field that a version lacks is read as Kafka's default and is not written. Where versions
 * differ in shape, the record has the newest one.
 */
package io.tidemark.kafka.wire.messages;
