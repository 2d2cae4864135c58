/** Conversions between values and the protobuf messages that the request layer and gRPC both use. */
package io.tidemark.server.api.mapping;
