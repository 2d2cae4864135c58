/**
 * Between values and admin messages, where brokers and clients share the value: both directions stand side by side. Pure. A
 * malformed message raises {@link IllegalArgumentException}.
 */
package io.tidemark.mapping;
