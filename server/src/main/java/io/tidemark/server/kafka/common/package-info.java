/** What the Kafka listener's data and admin handlers share: admin calls with a deadline, and their error codes. */
package io.tidemark.server.kafka.common;
