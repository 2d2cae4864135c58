/** Copies the batches of the mirrors that a broker leads. */
package io.tidemark.mirror.copy;
