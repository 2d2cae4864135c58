/** Producers and consumers of objects, on top of those of bytes; {@link io.tidemark.client.Tidemark#builder} opens them. */
package io.tidemark.client.typed;
