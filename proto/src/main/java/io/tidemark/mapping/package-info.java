/**
 * Between values and admin messages, where brokers and clients share the value: both directions stand side by side. Pure, but for the memory of {@link io.tidemark.mapping.BatchesMarshaller}. A
 * malformed message raises {@link IllegalArgumentException}.
 */
package io.tidemark.mapping;
