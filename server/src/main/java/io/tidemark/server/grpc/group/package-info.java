/** Consumer groups over gRPC. */
package io.tidemark.server.grpc.group;
