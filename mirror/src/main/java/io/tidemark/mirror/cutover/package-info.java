/** How a mirror comes to take writes: the fence at the source, the proof that nothing is left there, and the way back. */
package io.tidemark.mirror.cutover;
