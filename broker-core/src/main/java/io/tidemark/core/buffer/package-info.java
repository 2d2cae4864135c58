/** Memory outside the heap that is used again. */
package io.tidemark.core.buffer;
