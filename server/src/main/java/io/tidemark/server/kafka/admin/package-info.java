/** The Kafka listener's admin APIs: topics, settings, log directories, elections, reassignments and ACLs. */
package io.tidemark.server.kafka.admin;
