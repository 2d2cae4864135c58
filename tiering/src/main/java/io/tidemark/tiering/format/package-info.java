/** The names and contents of the objects in a bucket. Pure. */
package io.tidemark.tiering.format;
