/** Finds out what a link would carry over, before it exists. It changes nothing, here or at the source. */
package io.tidemark.mirror.check;
