/** Kafka's APIs for consumer groups, translated to and from {@code server.api}. */
package io.tidemark.server.kafka.groups;
