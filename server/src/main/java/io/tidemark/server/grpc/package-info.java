/** The gRPC listeners: connections, authentication, streams and their limits. */
package io.tidemark.server.grpc;
