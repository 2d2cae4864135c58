/** The values that all parts of the chaos harness share, and the files of a run's folder. */
package io.tidemark.chaos.model;
