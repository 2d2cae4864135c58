/** gRPC services for administration, and for calls between brokers and the controller. */
package io.tidemark.server.grpc.control;
