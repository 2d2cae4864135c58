/** The client's settings under Kafka's names, and their translation into the configuration records. */
package io.tidemark.client.settings;
