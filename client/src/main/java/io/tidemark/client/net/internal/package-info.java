/** How a gRPC connection shows that a slow transfer moves, and the calls of queues. Brokers use both too. Not for applications. */
package io.tidemark.client.net.internal;
