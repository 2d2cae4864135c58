/** Reads topics as a queue, in which each record is acknowledged by itself (docs/queues.md). */
package io.tidemark.client.queue;
