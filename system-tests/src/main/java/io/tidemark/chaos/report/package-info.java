/** Renders a run as one HTML page without scripts or outside resources, of a size that its length does not change. */
package io.tidemark.chaos.report;
