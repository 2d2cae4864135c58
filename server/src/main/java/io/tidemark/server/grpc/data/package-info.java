/** gRPC services for produce, fetch, offsets, metadata and replica fetch. */
package io.tidemark.server.grpc.data;
