/** The gRPC services of the plain API: publish and subscribe without a client library. */
package io.tidemark.server.grpc.plain;
