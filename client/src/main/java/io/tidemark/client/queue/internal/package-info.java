/** The non-blocking core of a queue's consumer, which the plain API and the simulator run too. Not for applications. */
package io.tidemark.client.queue.internal;
