/**
 * Protobuf to JSON and back. Wire parses text; protobuf-java links descriptors and codes the bytes. Its JsonFormat is not used: it drops
 * unknown fields, converts wrong types silently, names no field in its errors, and does not bound its output.
 */
package io.tidemark.cli.schema.protobuf;
