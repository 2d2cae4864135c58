/** Batches that are sent from their file, for the modules of a broker. Not part of the API. */
package io.tidemark.core.buffer.internal;
