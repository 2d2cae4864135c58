/** Operations that wait for a number to be reached. */
package io.tidemark.core.purgatory;
