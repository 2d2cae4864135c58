/** The Kafka listener: connections, request order and limits. The APIs are in its subpackages, over {@code server.api}. */
package io.tidemark.server.kafka;
