/** QueueService: the heartbeats of queues' members, and their streams to the leaders. */
package io.tidemark.server.grpc.queue;
